import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { access, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { merge } from '../../../src/domain/capacity/config/merge/merge';
import type { LocalPorts as ServerPorts } from '../../../src/domain/capacity/config/targets/local';
import { isProblems, joinMessages } from '../../../src/domain/common/problem';
import {
  findInstallations,
  installationFromScript,
} from '../../../src/services/capacity/local/programs';
import { queryLocalStatus } from '../../../src/services/capacity/local/serverStatus';
import type { LocalProcess } from '../../../src/ui/capacity/plan/local/choice';
import { currentServers, parseLocalServer } from '../../../src/ui/capacity/plan/local/setup';
import {
  localConnectString,
  newestZxid,
  startLocal,
} from '../../../src/ui/capacity/plan/local/startLocal';
import { type Answer, ScriptedUser } from '../../fakes/scriptedUser';
import { longIt } from '../../tools/vitest/longIt';
import { classArchive } from '../../tools/zookeeper/classArchive.mjs';
import { ensureZooKeeper } from '../../tools/zookeeper/install.mjs';
import { freePorts } from '../../tools/zookeeper/ports.mjs';
import { QUICK_JVM } from '../../tools/zookeeper/prepare.mjs';
import { generateFiles, evaluateSample } from '../../unit/domain/capacity/config/configSupport';
import { bytes, connected, path } from '../engineSupport';

/**
 * A stand-in for `zkServer.sh` that combines the jars and `CLASSPATH` as the real script and
 * `zkEnv.sh` do.
 */
const ZK_SERVER = (java: readonly string[], jars: string): string => `#!/bin/sh
exec ${java.join(' ')} -Xmx128m -cp "${jars}:$CLASSPATH" \\
  org.apache.zookeeper.server.quorum.QuorumPeerMain "$2"
`;

const DEBIAN_JAR = '/usr/share/java/zookeeper.jar';

describe('a local ensemble', () => {
  let root: string;
  let ports: ServerPorts[];
  let processes: Map<LocalProcess, ChildProcess>;
  const signal = new AbortController().signal;

  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'zkw-local-'));
    processes = new Map();
    const install = await ensureZooKeeper();
    const java = [install.javaPath, ...QUICK_JVM, await classArchive(install)];
    const script = ZK_SERVER(java, install.classPathJars.join(delimiter));
    await writeFile(join(root, 'zkServer.sh'), script, { mode: 0o755 });
    ports = [];
    for (let id = 1; id <= 3; id++) {
      const [client = 0, quorum = 0, election = 0, admin = 0] = await freePorts(4);
      ports.push({ client, quorum, election, admin });
    }

    ports.sort((a, b) => a.client - b.client);
  });
  afterEach(async () => {
    await Promise.all([...processes.values()].map(end));
    await rm(root, { recursive: true, force: true });
  });

  async function end(child: ChildProcess): Promise<void> {
    if (child.exitCode !== null || child.signalCode !== null) return;
    child.kill();
    await once(child, 'exit');
  }

  /** Writes the config files of the *local* target for a plan with the given number of voters. */
  async function write(voters: number): Promise<void> {
    const none = { client: 0, quorum: 0, election: 0, admin: 0 };
    const localPorts = (at: number): ServerPorts => ports[at] ?? none;
    const goals = {};
    const evaluated = evaluateSample('cache', { voters, ...goals });
    for (const file of generateFiles(evaluated, { targets: new Set(['local']), localPorts })) {
      const path = join(root, file.path);
      await mkdir(dirname(path), { recursive: true });
      const now = await readFile(path, 'utf8').catch(() => undefined);
      await writeFile(path, merge(now, file) ?? '');
    }
  }

  const folderOf = (id: number): string => join(root, `local/server.${id}`);

  /** Starts the servers from the written files, as *Start Local Ensemble* does. */
  async function start(voters: number, ...answers: Answer[]) {
    const folder = join(root, 'local');
    const servers = [];
    for (let id = 1; id <= voters; id++) {
      const text = await readFile(join(folderOf(id), 'zoo.cfg'), 'utf8');
      const server = parseLocalServer(text, folderOf(id), String(id));
      if (isProblems(server)) throw new Error(joinMessages(server));
      servers.push(server);
    }

    const ui = new ScriptedUser({ pick: `Servers in ${folder}` }, ...answers);
    const launches = await startLocal({
      ui,
      newestZxid,
      ask: queryLocalStatus,
      installationAt: installationFromScript,
      setups: [{ folder, servers: currentServers(servers) }],
      installations: [installationFromScript(join(root, 'zkServer.sh'))],
      shown: (path) => path,
      withProgress: (_, task) => task(signal, () => undefined),
      run: async (process) => {
        await othersAreReady(process);
        const { program, args, folder: cwd, env } = process;
        const child = spawn(program, args, { cwd, env: { PATH: '/bin', ...env }, stdio: 'ignore' });
        processes.set(process, child);
        const [code] = (await once(child, 'exit')) as [number | null];
        return code ?? undefined;
      },
      running: (ensemble) =>
        [...processes]
          .filter(([process, { exitCode }]) => process.ensemble === ensemble && exitCode === null)
          .map(([{ title, folder: own }, child]) => ({
            title,
            folder: own,
            end: () => end(child),
          })),
    });
    ui.finish();
    return localConnectString(launches.map(({ server }) => server));
  }

  /** Delays the first server, so the others elect a leader without it if they can. */
  async function othersAreReady({ title }: LocalProcess): Promise<void> {
    if (title !== 'Server 1') return;
    await setImmediate();
    const others = [...processes.keys()].filter((other) => other.title !== title);
    await expect
      .poll(async () => (await modes()).filter((mode) => mode !== undefined).length)
      .toBe(others.length > 1 ? others.length : 0);
  }

  async function modes(): Promise<(string | undefined)[]> {
    const statuses = await Promise.all(ports.map(({ client }) => queryLocalStatus(client)));
    return statuses.map((status) => status?.mode);
  }

  longIt('keeps its data when it grows from one running server to three', async () => {
    await write(1);
    const standalone = await start(1);
    const { client } = await connected(standalone);
    await client.create(path('/keep-me'), bytes('data'));
    await client.close();
    expect(await start(1)).toBe(standalone);
    expect(processes.size).toBe(1);

    await write(3);
    await expect(start(3, 'no')).rejects.toThrow('canceled');
    await expect.poll(modes).toEqual(['standalone', undefined, undefined]);
    const all = await start(3, 'yes');
    await expect
      .poll(async () => (await modes()).sort())
      .toEqual(['follower', 'follower', 'leader']);
    for (const connectString of all.split(',')) {
      const reader = await connected(connectString);
      expect(await reader.client.exists(path('/keep-me'))).toBeTruthy();
      await reader.client.close();
    }
  });

  longIt('logs to its terminal with Debian’s jars', async () => {
    await write(1);
    const found = await findInstallations(process.env);
    const command = found.find(({ name }) => name === DEBIAN_JAR)?.command('zoo.cfg');
    const child = spawn(command?.program ?? '', command?.args ?? [], { cwd: folderOf(1) });
    onTestFinished(() => end(child));
    let log = '';
    child.stderr.on('data', (chunk) => (log += String(chunk)));
    await expect.poll(() => log, { timeout: 30_000 }).toMatch(/INFO .*binding to port/);
    await expect.poll(modes, { timeout: 30_000 }).toContain('standalone');
    await end(child);
    expect(log).not.toContain('Processing srvr');
  });

  it("doesn't put the server's folder on the classpath", async () => {
    await write(1);
    const settings = [
      'rootLogger=INFO, F',
      'appender.F=org.apache.log4j.FileAppender',
      'appender.F.File=found',
    ];
    await writeFile(
      join(folderOf(1), 'log4j.properties'),
      settings.map((it) => `log4j.${it}\n`).join(''),
    );
    await start(1);
    await expect(access(join(folderOf(1), 'found'))).rejects.toThrow('ENOENT');
  });
});
