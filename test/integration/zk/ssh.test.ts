import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, stat } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { sendFourLetterWord } from '../../../src/zk/admin/fourLetterWords';
import { connectThroughSsh } from '../../../src/zk/transport/ssh';
import { startSshServers } from '../../tools/access/ssh.mjs';
import { pretendToBeWindows } from '../../tools/vitest/pretendToBeWindows';
import { saveConnections } from '../../tools/zkw/savedConnections';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import {
  bytes,
  closeAll,
  connected,
  errorOf,
  expectDistance,
  newClient,
  path,
} from '../engineSupport';
import { zkw } from '../zkwProcess';

const ZKW = join(import.meta.dirname, '../../../dist/cli.js');

let server: ZkServer;
let ssh: Awaited<ReturnType<typeof startSshServers>>;
beforeAll(async () => {
  [server, ssh] = await Promise.all([emptyServer(), startSshServers()]);
});
afterAll(async () => {
  await closeAll();
  await ssh.stop();
});

const through = (host: string) => ({ addressMap: { '*': `ssh://${host}` } });

/** Lists the command lines of this test's SSH tunnels. */
async function tunnels(): Promise<string[]> {
  const { stdout } = await promisify(execFile)('ps', ['-eo', 'args=']);
  const [folder = ''] = (process.env['PATH'] ?? '').split('/bin:');
  return stdout.split('\n').filter((line) => line.includes(folder) && line.includes(' -S none '));
}

/** Waits for a tunnel that is not among `known`, and returns the argument of its `-D`. */
async function newListener(known: readonly string[]): Promise<string> {
  const added = async () => (await tunnels()).filter((line) => !known.includes(line));
  await expect.poll(added).toHaveLength(1);
  return / -D (\S+)/.exec((await added()).join())?.[1] ?? '';
}

/** Starts `zkw watch` through the tunnel, and waits until it is connected. */
async function startWatch(env: NodeJS.ProcessEnv = {}) {
  const known = await tunnels();
  const args = [ZKW, 'watch', server.connectString, '/', '--ssh', 'inner'];
  const child = spawn(process.execPath, args, {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, ...env },
  });
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  return { child, socket: await newListener(known) };
}

it('shares one tunnel through a jump host for sessions and four-letter words', async () => {
  const { client } = await connected(server.connectString, through('inner'));
  await client.create(path('/through'), bytes('ssh'));
  const port = Number(server.connectString.split(':')[1]);
  const answer = await sendFourLetterWord('127.0.0.1', port, 'srvr', through('inner'));
  expect(answer).toContain('Mode: standalone');
  expect(await tunnels()).toHaveLength(1);
});

it('measures the distance through the tunnel', async () => {
  const proxy = await startProxy(server);
  onTestFinished(() => proxy.stop());
  proxy.latency(40);
  await expectDistance((await connected(proxy.connectString, through('inner'))).client, 80);
});

it.each([
  ['restart', [], "--run 'ssh -J bastion {host} sudo systemctl {action} zookeeper'"],
  ['check', ['--read-logs'], "--log-command 'ssh -J bastion {host} journalctl"],
])('suggests a command for zkw %s that takes the same route', async (name, flags, suggestion) => {
  const { stderr } = await zkw([name, server.connectString, '--ssh', 'bastion', ...flags]);
  expect(stderr).toContain(suggestion);
});

it('blames the server, not the tunnel, when the server is down', async () => {
  await expect(sendFourLetterWord('127.0.0.1', 2, 'srvr', through('inner'))).rejects.toThrow(
    '127.0.0.1:2 cannot be reached from the SSH host',
  );
});

it("uses a saved connection's tunnel", async () => {
  const { connectString } = server;
  saveConnections([
    { id: 'inner', connectString, ...through('inner') },
    { id: 'lost', connectString, ...through('no-such-host.invalid') },
  ]);
  expect(await zkw(['sizes', 'inner', '/'])).toMatchObject({ code: 0 });
  expect((await zkw(['sizes', 'lost', '/'])).stderr).toContain('no-such-host.invalid');
});

it('keeps the session when the tunnel is lost', async () => {
  const { client, states } = await connected(server.connectString, through('inner'));
  const before = client.state;
  states.length = 0;
  await ssh.bastion.kill();
  await ssh.bastion.start();
  await expect.poll(() => states.at(-1)).toEqual(before);
});

it.each(['SIGINT', 'SIGKILL'] as const)(
  'listens in a private folder, and leaves nothing behind after %s',
  async (signal) => {
    const { child, socket } = await startWatch();
    expect((await stat(socket)).isSocket()).toBe(true);
    expect((await stat(dirname(socket))).mode & 0o777).toBe(0o700);
    child.kill(signal);
    await expect.poll(async () => (await tunnels()).join()).not.toContain(socket);
    await expect.poll(() => existsSync(dirname(socket))).toBe(false);
  },
);

it.each(['long'.repeat(30), 'a:b ${c} %d'])('works with the temporary folder %s', async (name) => {
  const parent = await mkdtemp(join(tmpdir(), 'zkw-'));
  onTestFinished(() => rm(parent, { recursive: true }));
  await mkdir(join(parent, name));
  const { socket } = await startWatch({ TMPDIR: join(parent, name) });
  expect((await stat(socket)).isSocket()).toBe(true);
});

describe('with a shared port, as on Windows', () => {
  // An earlier client that is still reconnecting would start ssh processes of its own.
  beforeAll(closeAll);
  beforeEach(pretendToBeWindows);
  const { signal } = new AbortController();
  async function askServer(host: string): Promise<string> {
    const target = { host: '127.0.0.1', port: server.port };
    const socket = await connectThroughSsh(`ssh://${host}`, target, 10_000, signal);
    socket.write('srvr');
    return text(socket);
  }

  it('sends nothing to a program that takes the port while ssh logs in', async () => {
    const known = await tunnels();
    ssh.bastion.signal('SIGSTOP');
    onTestFinished(() => ssh.bastion.signal('SIGCONT'));
    const failure = errorOf(askServer('bastion'));
    const port = Number((await newListener(known)).split(':')[1]);
    let connections = 0;
    const squatter = createServer((socket) => {
      connections++;
      socket.destroy();
    });
    onTestFinished(() => void squatter.close());
    await once(squatter.listen(port, '127.0.0.1'), 'listening');
    ssh.bastion.signal('SIGCONT');
    expect(String(await failure)).toContain(`another program is using local port ${port}`);
    expect(await askServer('bastion')).toContain('Mode: standalone');
    expect(connections).toBe(0);
  });

  it('works through a jump host, even if a forwarding in the ssh config fails', async () => {
    expect(await askServer('forwarding')).toContain('Mode: standalone');
  });

  it("reports ssh's error rather than its debug output", async () => {
    await expect(askServer('nobody@stranger')).rejects.toThrow(/Host key verification failed/);
  });
});

it.each([
  ['stranger', /SSH to ssh:\/\/stranger: Host key verification failed/],
  ['-oProxyCommand=x', /./],
])("reports ssh's error for %s", async (host, reason) => {
  const { client } = newClient(server.connectString, through(host));
  expect(String(await errorOf(client.connect()))).toMatch(reason);
});
