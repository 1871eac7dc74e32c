// @ts-check
/**
 * Two local SSH servers and an `ssh` wrapper on the PATH that knows them as `bastion` and `inner`.
 * `inner` is reached through `bastion`.
 */

import { execFile, spawn } from 'node:child_process';
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { which } from './programs/find.mjs';
import { freePorts, listens } from './zookeeper/ports.mjs';

const run = promisify(execFile);

/** A local sshd process. */
class Sshd {
  /** @type {import('node:child_process').ChildProcess | undefined} */
  #child;

  /** @param {string} config @param {number} port */
  constructor(config, port) {
    this.config = config;
    this.port = port;
  }

  async start() {
    this.#child = spawn(which('sshd'), ['-D', '-e', '-f', this.config], { stdio: 'ignore' });
    while (!(await listens(this.port))) await sleep(20);
  }

  /**
   * Signals the sshd process. `SIGSTOP` blocks new logins until `SIGCONT`.
   * @param {NodeJS.Signals} signal
   */
  signal(signal) {
    this.#child?.kill(signal);
  }

  /** Kills sshd and the child processes that handle its connections. */
  async kill() {
    const pid = this.#child?.pid;
    const { stdout } = await run('ps', ['-eo', 'pid=,ppid=']);
    const pairs = stdout
      .trim()
      .split('\n')
      .map((line) => line.trim().split(/\s+/).map(Number));
    /** @param {number | undefined} parent @returns {number[]} */
    const below = (parent) =>
      pairs.flatMap(([child = 0, of]) => (of === parent ? [child, ...below(child)] : []));
    for (const target of [pid ?? 0, ...below(pid)]) {
      try {
        if (target > 0) process.kill(target, 'SIGKILL');
      } catch {
        continue; // it has already exited
      }
    }
  }
}

/**
 * Starts both servers. Until `stop` is called, `ssh` in this process and its children can reach
 * them by name.
 */
export async function startSshServers() {
  const folder = await mkdtemp(join(tmpdir(), 'zkw-ssh-'));
  /** @param {string} name */
  const file = (name) => join(folder, name);
  if (process.getuid?.() === 0) await mkdir('/run/sshd', { recursive: true });
  for (const key of ['host', 'user']) {
    await run('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', file(key)]);
  }
  const ports = await freePorts(2);
  const servers = await Promise.all(
    ports.map(async (port, index) => {
      const lines = [
        ...[`Port ${port}`, 'ListenAddress 127.0.0.1', `HostKey ${file('host')}`, 'PidFile none'],
        ...[`AuthorizedKeysFile ${file('user.pub')}`, 'StrictModes no', 'UsePAM no'],
      ];
      await writeFile(file(`sshd${index}`), `${lines.join('\n')}\n`);
      const server = new Sshd(file(`sshd${index}`), port);
      await server.start();
      return server;
    }),
  );
  const [bastion, inner] = servers;
  if (!bastion || !inner) throw new Error('two ports make two servers');
  const hostKey = (await readFile(file('host.pub'), 'utf8')).trim();
  const known = ports.map((port) => `[127.0.0.1]:${port} ${hostKey}`);
  await writeFile(file('known'), `${known.join('\n')}\n`);
  await writeFile(
    file('config'),
    `Host stranger
  Port ${bastion.port}
  UserKnownHostsFile /dev/null
Host *
  User ${userInfo().username}
  IdentityFile ${file('user')}
  UserKnownHostsFile ${file('known')}
  HostName 127.0.0.1
Host bastion 127.0.0.1
  Port ${bastion.port}
Host inner forwarding
  Port ${inner.port}
  ProxyJump bastion
Host forwarding
  LocalForward 127.0.0.1:${bastion.port} 127.0.0.1:1
`,
  );
  await mkdir(file('bin'));
  const { stdout } = await run('sh', ['-c', 'command -v ssh']);
  await writeFile(file('bin/ssh'), `#!/bin/sh\nexec ${stdout.trim()} -F ${file('config')} "$@"\n`);
  await chmod(file('bin/ssh'), 0o755);
  const path = process.env['PATH'];
  process.env['PATH'] = `${file('bin')}:${path}`;
  const stop = async () => {
    process.env['PATH'] = path;
    for (const server of servers) await server.kill();
    await rm(folder, { recursive: true, force: true });
  };
  return { bastion, inner, stop };
}
