// Upgrades to a release whose FIPS mode refuses DIGEST-MD5. Apache's Java client is the judge.

import { spawn } from 'node:child_process';
import { appendFile, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { REALM, startKerberos } from '../../tools/access/kerberos.mjs';
import { ensureZooKeeper, NEWEST_RELEASE } from '../../tools/zookeeper/install.mjs';
import { QUICK_JVM } from '../../tools/zookeeper/prepare.mjs';
import { startEnsemble } from '../../tools/zookeeper/server.mjs';
import { startRunCommand } from '../rolloutSupport';
import { zkwInProcess as zkw } from '../zkwProcess';

vi.setConfig({ testTimeout: 400_000 });

const READER = new URL('../../tools/applications/PrivateReader.java', import.meta.url);
const DIGEST = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
const SETTING = 'fips-mode=false';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'zkw-upgrade-'));
  return () => rm(folder, { recursive: true });
});

async function withJaas(server: string, client: string): Promise<string[]> {
  await writeFile(join(folder, 'jaas'), `Server { ${server}; }; Client { ${client}; };`);
  return [`-Djava.security.auth.login.config=${join(folder, 'jaas')}`];
}

const withDigest = () =>
  withJaas(`${DIGEST} user_app="test"`, `${DIGEST} username="app" password="test"`);

async function setUp(jvmFlags: string[], release = '3.9.5', config = {}) {
  const extraConfig = {
    'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
    syncLimit: 40,
    maxSessionTimeout: 60_000,
    ...config,
  };
  const ensemble = await startEnsemble(3, { release, jvmFlags, extraConfig, startLimitMs: 90_000 });
  onTestFinished(() => ensemble.stop());
  const { servers, connectString } = ensemble;
  const leader = await ensemble.leader();
  const order = [...servers.filter((one) => one !== leader), leader];
  for (const server of servers) {
    server.install(await ensureZooKeeper(NEWEST_RELEASE));
    await symlink(server.logFile, join(folder, `${server.id}`));
  }

  const command = await startRunCommand(async ({ id }) => servers[id - 1]?.restart('listening'));
  onTestFinished(() => command.close());

  // Newer clients refuse DIGEST-MD5 themselves.
  const { javaPath, classPathJars } = await ensureZooKeeper('3.8.6');
  const java = [...QUICK_JVM, ...jvmFlags, '-cp', classPathJars.join(delimiter)];
  const others = order.slice(1).map((one) => one.connectString);
  const reader = spawn(javaPath, [...java, fileURLToPath(READER), others.join()]);
  onTestFinished(() => void reader.kill());
  const answers = createInterface(reader.stdout)[Symbol.asyncIterator]();
  const read = async (server = ''): Promise<unknown> => {
    reader.stdin.write(`${server}\n`);
    return (await answers.next()).value;
  };

  expect(await read()).toBe('OK');

  const logs = ['--log-command', `cat '${folder}/{id}'`];
  const apply = ['--apply', '--run', command.run, '--stable-for', '1s'];
  return {
    ids: order.map(({ id }) => `${id}`),
    connectString,
    logs,
    /** Reads in the lasting session, and then on each server in the rollout's order. */
    judge: () => Promise.all(['', ...order.map((one) => one.connectString)].map(read)),
    configure: (line: string) =>
      Promise.all(
        servers.map(({ dataDir }) => appendFile(join(dirname(dataDir), 'zoo.cfg'), `\n${line}\n`)),
      ),
    restart: async (code: number, steps: number, ...args: string[]) => {
      const outcome = await zkw(['restart', connectString, ...args, ...apply]);
      const output = outcome.stdout + outcome.stderr;
      expect([outcome.code, command.requests.splice(0).length], output).toEqual([code, steps]);
      return output;
    },
    readLogs: async () =>
      (await Promise.all(servers.map(({ logFile }) => readFile(logFile, 'utf8')))).join(''),
  };
}

const ALL_READ = ['OK', 'OK', 'OK', 'OK'];
const FIRST_REFUSES = ['OK', 'AUTHFAILED', 'OK', 'OK'];

test('stops after one server, however it is rerun, until the advised setting is made', async () => {
  const { ids, connectString, logs, judge, configure, restart } = await setUp(await withDigest());
  const output = await restart(1, 1);
  expect(output).toContain(`Add ${SETTING} to every zoo.cfg, and restart server ${ids[0]} first.`);
  expect(output).toContain(`${connectString} ${ids.join(' ')} --apply`);
  expect(await restart(1, 1, ...logs)).toContain(SETTING);
  expect(await restart(1, 0, ...ids.slice(1))).toContain(SETTING);
  expect((await zkw(['restart', connectString, ...ids.slice(2)])).code).toBe(1);
  expect(await judge()).toEqual(FIRST_REFUSES);

  await configure(SETTING);
  await restart(0, 3, ...ids, ...logs);
  expect(await judge()).toEqual(ALL_READ);
});

test('stops on the log alone if the version stays, and again in a rerun', async () => {
  const { logs, judge, configure, restart } = await setUp(await withDigest(), NEWEST_RELEASE, {
    'fips-mode': false,
  });
  await configure('fips-mode=true');
  expect(await restart(1, 1, ...logs)).toContain('logged an error: FIPS mode blocks DIGEST-MD5');
  await restart(1, 1, ...logs);
  expect(await judge()).toEqual(FIRST_REFUSES);
});

test('does not wait for a server that refuses our own sign-in', async () => {
  const { ids, judge, restart } = await setUp(await withDigest());
  vi.stubEnv('ZKW_SASL', 'app:test');
  onTestFinished(() => void vi.unstubAllEnvs());
  const output = await restart(1, 1, '--step-timeout', '60min');
  expect(output).toContain(`Server ${ids[0]}: refuses sign-in.`);
  expect(output).toContain(SETTING);
  await restart(1, 0);
  expect(await judge()).toEqual(FIRST_REFUSES);
});

async function withKerberos(): Promise<string[]> {
  const { kadmin, file, stop } = await startKerberos();
  onTestFinished(stop);
  const login = async (name: string): Promise<string> => {
    await kadmin(`addprinc -randkey ${name}`, `ktadd -k ${file('keys')} ${name}`);
    return `com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="${file('keys')}" principal="${name}@${REALM}"`;
  };

  return [
    ...(await withJaas(await login('zookeeper/localhost'), await login('app'))),
    `-Djava.security.krb5.conf=${file('krb5.conf')}`,
    '-Dzookeeper.server.principal=zookeeper/localhost',
  ];
}

test.each([
  ['with Kerberos only', withKerberos, 'failed to SASL authenticate'],
  ['without SASL', () => Promise.resolve([]), 'saslServer is null'],
])('finishes %s, and the probe leaves no finding', async (_, prepare, trace) => {
  const { ids, connectString, logs, judge, restart, readLogs } = await setUp(await prepare());
  // A restart would clear the probed server's counters, and make its log lines history.
  await restart(0, 1, ...ids.slice(0, 1), ...logs);
  expect(await readLogs()).toContain(trace);
  const { stdout } = await zkw(['check', connectString, '--for', '0', '--json', ...logs]);
  const { findings } = JSON.parse(stdout) as { findings: { system: string }[] };
  expect(findings.filter(({ system }) => system === 'log')).toEqual([]);
  expect(JSON.stringify(findings)).not.toMatch(/authenticate|expired/i);

  await restart(0, 2, ...ids.slice(1), ...logs);
  expect(await judge()).toEqual(ALL_READ);
});
