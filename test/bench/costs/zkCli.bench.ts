// Times whole processes on loopback. `remote.bench.ts` compares them at a distance.

import { afterAll, expect, it } from 'vitest';
import { closeAll, connected, path } from '../../integration/engineSupport';
import { startStandalone } from '../../tools/zookeeper/server.mjs';
import { createZnodes, type Znode } from '../createZnodes';
import { inTurns, record, wallMs } from '../measure';
import { runProgram, runZkCli, runZkw } from '../programs';

const VALUE = 'x'.repeat(100);

const server = await startStandalone({ heap: '1g', tickTime: 2000 });
const { client } = await connected(server.connectString);
afterAll(() => closeAll().finally(() => server.stop()));

const zkw = (command: string, ...args: string[]) =>
  runZkw([command, server.connectString, ...args]);
const zkCli = (...args: string[]) => runZkCli(server.connectString, args);

it('reads one znode', async () => {
  await createZnodes(client, [['/config', VALUE]]);
  const timeGet = (program: typeof zkw) =>
    wallMs(async () => expect((await program('get', '/config')).stdout).toContain(VALUE));
  const { ours, theirs, node } = await inTurns(15, {
    ours: () => timeGet(zkw),
    theirs: () => timeGet(zkCli),
    node: () => wallMs(() => runProgram(process.execPath, ['-e', '0'])),
  });
  const get = { what: 'zkw get', unit: 'ms', ours };
  record({ ...get, against: 'zkCli get', theirs, target: 0.4 });
  record({ ...get, against: 'node -e 0', theirs: node, target: 5.3 });
});

function* subtree(): Generator<Znode> {
  yield ['/app'];
  for (let service = 0; service < 200; service++) {
    yield [`/app/service-${service}`, VALUE];
    for (let i = 1; i < 100; i++) yield [`/app/service-${service}/instance-${i}`, VALUE];
  }
}

it('deletes a subtree', async () => {
  const timeDelete = async (remove: () => Promise<unknown>): Promise<number> => {
    await createZnodes(client, subtree());
    const ms = await wallMs(remove);
    expect(await client.exists(path('/app'))).toBeUndefined();
    return ms / 1000;
  };

  const rm = ['-r', '/app', '--rate', 'unlimited'];
  const { withUndo, withoutUndo, theirs } = await inTurns(3, {
    withUndo: () => timeDelete(() => zkw('rm', ...rm)),
    withoutUndo: () => timeDelete(() => zkw('rm', ...rm, '--no-undo')),
    theirs: () => timeDelete(() => zkCli('deleteall', '/app')),
  });
  const peer = { unit: 's', against: 'zkCli deleteall', theirs, target: 1 };
  record({ ...peer, what: 'zkw rm -r, 20,000 znodes, no rate limit', ours: withUndo });
  record({ ...peer, what: 'the same with --no-undo', ours: withoutUndo });
});
