/** The real kubectl against a mock cluster: which ports it opens, and how its failures are reported. */

import { get } from 'node:http';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { sendFourLetterWord } from '../../../src/zk/admin/fourLetterWords';
import { type ContextKind, startMockCluster } from '../../tools/access/mockCluster';
import { listTunnelPorts } from '../../tools/access/tunnelPorts';
import { longIt } from '../../tools/vitest/longIt';
import { pretendToBeWindows } from '../../tools/vitest/pretendToBeWindows';
import { saveConnections } from '../../tools/zkw/savedConnections';
import { freePorts } from '../../tools/zookeeper/ports.mjs';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, connected, path } from '../engineSupport';
import { zkw } from '../zkwProcess';

const STOPPED = ['down-0', 'down-1', 'down-2'];

let cluster: Awaited<ReturnType<typeof startMockCluster>>;
beforeAll(async () => {
  const [{ port }, [closed = 0]] = await Promise.all([emptyServer(), freePorts(1)]);
  const stopped = Object.fromEntries(STOPPED.map((pod) => [pod, closed]));
  cluster = await startMockCluster({ 'zk-0': port, ...stopped });
});
afterEach(closeAll);
afterAll(() => cluster.stop());

function save(kind: ContextKind, pods = ['zk-0'], settings = {}): void {
  const connectString = pods.map((pod) => `${pod}.headless:2181`).join();
  saveConnections([{ id: 'k8s', connectString, ...cluster.routeTo(kind), ...settings }]);
}

const statusOf = (port: number, url: string) =>
  new Promise((resolve, reject) => {
    const request = get({ host: '127.0.0.1', port, path: url, agent: false }, (response) =>
      resolve(response.resume().statusCode),
    );
    request.on('error', reject);
  });

it('needs consent for a port behind a proxy, from the option or the connection', async () => {
  const route = cluster.routeTo('proxied');
  await expect(sendFourLetterWord('zk-0', 2181, 'srvr', route)).rejects.toThrow('shared port');
  expect(await listTunnelPorts(cluster.mark)).toEqual([]);

  save('proxied');
  const refused = await zkw(['ls', 'k8s', '/']);
  expect(refused.stderr).toMatch(/through a proxy.*Other users.*--allow-shared-port/s);
  expect(refused.code).toBe(2);
  const listed = { code: 0, stdout: expect.stringContaining('zookeeper') as string };
  expect(await zkw(['ls', 'k8s', '/', '--allow-shared-port'])).toMatchObject(listed);
  save('proxied', ['zk-0'], { allowSharedPort: true });
  expect(await zkw(['ls', 'k8s', '/'])).toMatchObject(listed);
  await expect.poll(() => listTunnelPorts(cluster.mark)).toEqual([]);
});

it('serves nothing on Windows to a user who lacks the secret path', async () => {
  pretendToBeWindows();
  const route = cluster.routeTo('direct');
  const { client } = await connected('zk-0.headless:2181', route);
  await client.create(path('/edited'), bytes('through kubectl'));
  expect((await client.getChildren(path('/'))).names).toContain('edited');
  expect(await sendFourLetterWord('zk-0', 2181, 'srvr', route)).toContain('Mode: standalone');

  const [port = 0, ...others] = await listTunnelPorts(cluster.mark);
  expect(others).toEqual([]);
  // The mock cluster would answer each of these with 200.
  for (const url of ['/api', '/api/v1/namespaces/data/pods/zk-0/portforward']) {
    expect(await statusOf(port, url)).toBe(404);
  }
});

it('reports stopped pods like stopped servers', async () => {
  save('direct', STOPPED);
  expect((await zkw(['ls', 'k8s', '/'])).stderr).toMatch(/Nothing is listening at down-\d/);
  expect((await zkw(['check', 'k8s', '--json'])).stdout).toContain('"quorum-lost"');
});

it('shows any other error of a pod’s node', async () => {
  save('direct', ['broken-0']);
  expect((await zkw(['ls', 'k8s', '/'])).stderr).toContain('network namespace is closed');
});

it('shows why a credential plugin failed, and does not run it for every attempt', async () => {
  save('expired', STOPPED);
  const { code, stderr } = await zkw(['ls', 'k8s', '/', '--timeout', '5s']);
  expect(stderr).toMatch(/Token has expired.*Run kubectl in a terminal/s);
  expect(code).toBe(3);
  // The three pods are asked for their roles at once, before the first failure is known.
  expect(await cluster.countSignIns()).toBeLessThanOrEqual(STOPPED.length + 1);
});

longIt(
  'gives up once for all pods if a credential plugin waits, and shows its question',
  async () => {
    save('waiting', STOPPED);
    const startedAt = performance.now();
    const { code, stderr } = await zkw(['ls', 'k8s', '/']);
    expect(stderr).toMatch(/no connection within 30 seconds.*Enter the code ABCD-1234/s);
    expect(code).toBe(3);
    expect(performance.now() - startedAt).toBeLessThan(2 * 30_000);
  },
);
