import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import {
  identifyEnsemble,
  stayOnEnsemble,
} from '../../../../../src/services/znodes/identity/readIdentity';
import { Writer } from '../../../../../src/zk/api/writer';
import { bytes, closeAll, connected, path } from '../../../../integration/engineSupport';
import { startTestSandbox } from '../../../../integration/sandbox/sandboxSupport';
import { startProxy } from '../../../../tools/zookeeper/proxy.mjs';
import { acl } from '../changes/sandbox';

afterEach(closeAll);

async function start(...paths: string[]) {
  const sandbox = await startTestSandbox();
  onTestFinished(() => sandbox.stop());
  const { connectString } = sandbox;
  const { client } = await connected(connectString);
  for (const at of paths) await client.create(path(at), bytes(''));
  return { client, connectString, host: '127.0.0.1', port: Number(connectString.split(':')[1]) };
}

it('finds the oldest top-level znodes from below a chroot, or only its own if ACLs hide them', async () => {
  const { client, connectString } = await start('/z', '/app', '/app/sub');
  const readBelowChroot = async () =>
    identifyEnsemble((await connected(`${connectString}/app/sub`)).client);
  const czxidOf = async (at: string) => ({ czxid: String((await client.exists(path(at)))?.czxid) });
  const oldest = await czxidOf('/z');
  const own = await czxidOf('/app');
  expect(await readBelowChroot()).toMatchObject({ oldestZnodes: [oldest, own], isComplete: true });
  await client.setAcl(path('/'), acl('world:anyone:a'), -1);
  expect(await readBelowChroot()).toMatchObject({ oldestZnodes: [own], isComplete: false });
});

it('stops a change whose client has reconnected to another ensemble', async () => {
  // A server accepts a reconnecting client only if it has seen more transactions.
  const first = await start('/a');
  const second = await start('/a', '/b', '/c', '/d', '/e');
  const tunnel = await startProxy(first);
  onTestFinished(() => tunnel.stop());
  const { client } = await connected(tunnel.connectString);
  const writer = new Writer('zkw', client, () => true, stayOnEnsemble(client, tunnel));
  await writer.create(path('/a/one'), bytes(''));
  tunnel.forwardTo(second);
  await vi.waitFor(
    () => client.exists(path('/e')).then((stat) => expect(stat).toBeTruthy()),
    20_000,
  );
  await expect(writer.create(path('/a/two'), bytes(''))).rejects.toThrow('another ensemble');
});
