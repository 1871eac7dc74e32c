import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { dirname } from 'node:path';
import { createServer, type Server } from 'node:tls';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { sendFourLetterWord } from '../../../src/zk/admin/fourLetterWords';
import { readContexts, readEnsembles, readPodLog } from '../../../src/zk/transport/kubernetes';
import { installKubectl } from '../../tools/access/kubectl.mjs';
import { saveConnections } from '../../tools/zkw/savedConnections';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { closeAll, connected, errorOf, newClient } from '../engineSupport';
import { makeTlsFiles, type TlsFiles } from '../tlsFiles';
import { zkwInProcess } from '../zkwProcess';

const REACH = { addressMap: { '*': 'kubernetes://test%40cluster/data' } };
const port = { name: 'client', containerPort: 2181 };

let server: ZkServer;
let tlsFiles: TlsFiles;
let echo: Server;
let kubectl: Awaited<ReturnType<typeof installKubectl>>;
beforeAll(async () => {
  server = await emptyServer();
  tlsFiles = await makeTlsFiles();
  const [key, cert] = ['server.key', 'server.crt'].map((name) => readFileSync(tlsFiles.file(name)));
  echo = createServer({ key, cert }, (socket) =>
    socket.once('data', (data: Buffer) => socket.end(data)),
  );
  await once(echo.listen(0, '127.0.0.1'), 'listening');
  const securePort = (echo.address() as AddressInfo).port;
  vi.stubEnv('HTTPS_PROXY', undefined);
  vi.stubEnv('https_proxy', undefined);
  const pods = { 'zk-0': server.port, 'gated-0': server.port, 'secure-0': securePort };
  const spec = { replicas: 2, serviceName: 'zk-headless' };
  kubectl = await installKubectl({
    pods,
    statefulSets: [
      {
        metadata: { name: 'zk', namespace: 'data' },
        spec: { ...spec, template: { spec: { containers: [{}, { ports: [port] }] } } },
      },
      {
        metadata: { name: 'secure', namespace: 'data' },
        spec: {
          replicas: 1,
          serviceName: 'tls',
          template: {
            spec: { containers: [{ ports: [{ name: 'client-tls', containerPort: 3181 }] }] },
          },
        },
      },
      {
        metadata: { name: 'db', namespace: 'data' },
        spec: {
          ...spec,
          template: { spec: { containers: [{ ports: [{ containerPort: 5432 }] }] } },
        },
      },
    ],
  });
});
afterAll(async () => {
  await closeAll();
  await kubectl.stop();
  echo.close();
  await tlsFiles.remove();
});

it("reads a pod's log after that of its previous container", async () => {
  const read = (pod: string) =>
    readPodLog({ context: 'test@cluster', namespace: 'data' }, pod, new AbortController().signal);
  expect(await read('zk-0')).toBe('previous\ncurrent\n');
  await expect(read('zk-9')).rejects.toThrow('not found');
});

/** Lists the pid and the command line of each `kubectl` process of this test. */
async function kubectls(): Promise<string[]> {
  const { stdout } = await promisify(execFile)('ps', ['-eo', 'pid=,args=']);
  const [folder = ''] = (process.env['PATH'] ?? '').split(':');
  return stdout.split('\n').filter((line) => line.includes(`${folder}/kubectl `));
}

const forwarders = async () => (await kubectls()).map((line) => Number.parseInt(line, 10));
const askPod = (pod: string) => sendFourLetterWord(pod, 2181, 'srvr', REACH);

it('uses a renewed token at the next attempt', async () => {
  await kubectl.setExpired(true);
  await expect(askPod('zk-0')).rejects.toThrow('Unauthorized');
  await kubectl.setExpired(false);
  expect(await askPod('zk-0')).toContain('Mode: standalone');
  await expect.poll(kubectls).toHaveLength(1);
});

it('reaches a pod through a private socket, and opens no port', async () => {
  expect(await askPod('zk-0')).toContain('Mode: standalone');
  const running = await kubectls();
  expect(running).toEqual([expect.stringMatching(/ proxy .*--unix-socket=/)]);
  const [, socket = ''] = /--unix-socket=(\S+)/.exec(running.join()) ?? [];
  expect((await stat(dirname(socket))).mode & 0o777).toBe(0o700);
});

it('speaks TLS to a pod', async () => {
  const tls = { caFile: tlsFiles.file('ca.crt'), verifyServerName: false };
  expect(await sendFourLetterWord('secure-0', 3181, 'srvr', { ...REACH, tls })).toBe('srvr');
});

it('finds ensembles and their pod host names', async () => {
  expect(await readContexts()).toEqual(['test@cluster', 'other']);
  expect(await readEnsembles('test@cluster')).toEqual([
    {
      context: 'test@cluster',
      namespace: 'data',
      name: 'zk',
      connectString:
        'zk-0.zk-headless.data.svc.cluster.local:2181,zk-1.zk-headless.data.svc.cluster.local:2181',
    },
    expect.objectContaining({ connectString: 'secure-0.tls.data.svc.cluster.local:3181' }),
  ]);
  await expect(readEnsembles('other')).rejects.toThrow('context does not exist');
});

it('connects to a pod and keeps the session when the port forward is lost', async () => {
  const { client, states } = await connected('zk-0.zk-headless:2181', REACH);
  const before = client.state;
  states.length = 0;
  const [pid = 0, ...others] = await forwarders();
  expect(others).toEqual([]);
  process.kill(pid);
  await expect.poll(() => states.at(-1)).toEqual(before);
});

it.each(['zk-headless.staging.svc.cluster.local', 'zk-headless.staging', 'staging.svc'])(
  'does not take zk-0.%s for the pod in its own namespace',
  async (domain) => {
    saveConnections([{ id: 'staging', connectString: `zk-0.${domain}:2181`, ...REACH }]);
    const { code, stderr } = await zkwInProcess(['ls', 'staging', '/']);
    expect(stderr).toContain('is not in the connection’s namespace, data.');
    expect(code).toBe(3);
  },
);

it('keeps port forwards out of the process group that a terminal interrupts', async () => {
  await connected('zk-0.zk-headless:2181', REACH);
  const pids = [process.pid, ...(await forwarders())];
  const { stdout } = await promisify(execFile)('ps', ['-o', 'pgid=', '-p', pids.join()]);
  expect(new Set(stdout.match(/\d+/g)).size).toBe(2);
});

it("reports kubectl's error", async () => {
  const { client } = newClient('zk-9.zk-headless:2181', REACH);
  expect(String(await errorOf(client.connect()))).toContain('pods "zk-9" not found');
});

it('forwards a port, with consent, if a gateway refuses the protocol of the private route', async () => {
  const { client } = newClient('gated-0.zk-headless:2181', REACH);
  expect(String(await errorOf(client.connect()))).toMatch(/Upgrade request required.*shared port/);
  expect(await kubectls()).not.toContainEqual(expect.stringContaining(' port-forward '));

  const allowed = { ...REACH, allowSharedPort: true };
  expect(await sendFourLetterWord('gated-0', 2181, 'srvr', allowed)).toContain('Mode: standalone');
  expect(await kubectls()).toContainEqual(expect.stringContaining(' port-forward '));
});
