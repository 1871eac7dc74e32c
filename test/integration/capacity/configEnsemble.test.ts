import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import type { ConfigFile, ConfigTarget } from '../../../src/domain/capacity/config/common/file';
import { merge } from '../../../src/domain/capacity/config/merge/merge';
import { ALIVE, READY } from '../../../src/domain/capacity/config/targets/kubernetesStatefulSet';
import type { LocalPorts } from '../../../src/domain/capacity/config/targets/local';
import type { EvaluatedPlan } from '../../../src/domain/capacity/report/plan';
import { isLong } from '../../tools/vitest/long';
import { longIt } from '../../tools/vitest/longIt';
import { classArchive } from '../../tools/zookeeper/classArchive.mjs';
import { fourLetterWord } from '../../tools/zookeeper/fourLetterWord.mjs';
import { ensureZooKeeper, NEWEST_RELEASE } from '../../tools/zookeeper/install.mjs';
import { freePorts } from '../../tools/zookeeper/ports.mjs';
import { QUICK_JVM, SERVER_LOGGING } from '../../tools/zookeeper/prepare.mjs';
import { ZkEnsemble } from '../../tools/zookeeper/zkEnsemble.mjs';
import { ZkServer } from '../../tools/zookeeper/zkServer.mjs';
import {
  findFile,
  generateFiles,
  PINNED_RELEASE,
  planScripts,
  evaluateSample,
} from '../../unit/domain/capacity/config/configSupport';
import { bytes, closeAll, connected, errorOf, newClient, path, text } from '../engineSupport';

const run = promisify(execFile);
const MAIN = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';

const portsFor = async (count: number): Promise<LocalPorts[]> =>
  Promise.all(
    Array.from({ length: count }, async () => {
      const [client = 0, quorum = 0, election = 0, admin = 0] = await freePorts(4);
      return { client, quorum, election, admin };
    }),
  );

/**
 * Returns the JVM options that `zkEnv.sh` would build from `java.env`. Disables SerialGC because
 * that file selects its own collector, and shrinks the heap, all of which is taken at the start.
 */
async function javaOptions(folder: string): Promise<string[]> {
  // The flags are unquoted, so that the shell splits them as it does in zkServer.sh.
  const script = '. ./java.env; echo -Xmx${ZK_SERVER_HEAP}m $SERVER_JVMFLAGS';
  const { stdout } = await run('/bin/sh', ['-euc', script], { cwd: folder });
  return ['-XX:-UseSerialGC', ...stdout.trim().split(' '), '-Xmx128m', '-XX:G1HeapRegionSize=1m'];
}

describe.each<readonly [string, string | undefined]>([
  ['the installed release', undefined],
  ...(isLong ? [PINNED_RELEASE, NEWEST_RELEASE] : []).map(
    (name) => [`Apache’s ${name}`, name] as const,
  ),
])('an ensemble started from generated files on %s', (_title, release) => {
  let install: Awaited<ReturnType<typeof ensureZooKeeper>>;
  let archive = '';
  let root = '';
  let ensemble: ZkEnsemble | undefined;
  /**
   * Runs a test only in the long suite. `voterSteps.test.ts` covers the steps; these tests verify
   * them on real servers.
   */
  const long = (name: string, test: () => Promise<void>): unknown => isLong && it(name, test);

  beforeAll(async () => {
    install = await ensureZooKeeper(release);
    archive = await classArchive(install);
  });
  afterEach(async () => {
    await ensemble?.stop();
    await rm(root, { recursive: true, force: true });
  });

  async function put(folder: string, files: readonly ConfigFile[]): Promise<void> {
    for (const file of files) {
      const path = join(folder, file.path);
      await mkdir(dirname(path), { recursive: true });
      const now = await readFile(path, 'utf8').catch(() => undefined);
      await writeFile(path, merge(now, file) ?? '');
    }
  }

  const shell = (commands: string) => run('bash', ['--norc', '-euc', commands], { cwd: root });

  /** Returns the JVM option that resolves these names to loopback. */
  async function resolveLocally(hosts: readonly string[]): Promise<string> {
    await writeFile(join(root, 'hosts'), `127.0.0.1 ${hosts.join(' ')} localhost ${hostname()}\n`);
    return `-Djdk.net.hosts.file=${join(root, 'hosts')}`;
  }

  /** Creates a server that runs from a folder containing `zoo.cfg`. */
  function server(
    folder: string,
    id: number,
    ports: LocalPorts,
    options: readonly string[] = ['-Xmx128m'],
    securePort = 0,
  ) {
    const java = [install.javaPath, ...QUICK_JVM, archive, ...options];
    const command = [
      '/bin/sh',
      '-c',
      'cd "$0" && exec "$@"',
      folder,
      ...java,
      ...SERVER_LOGGING,
      '-cp',
      install.classPathJars.join(delimiter),
      MAIN,
      'zoo.cfg',
    ];
    const plan = {
      id,
      directory: folder,
      dataDir: join(folder, 'data'),
      port: ports.client,
      adminPort: ports.admin,
      quorumPort: ports.quorum,
      electionPort: ports.election,
    };
    return new ZkServer(plan, {
      command,
      logFile: join(folder, 'server.log'),
      startLimitMs: 60_000,
      securePort,
    });
  }

  async function start(servers: readonly ZkServer[]): Promise<ZkEnsemble> {
    ensemble = new ZkEnsemble(servers);
    await Promise.all(servers.map((member) => member.start('serving')));
    return ensemble;
  }

  async function write({ connectString }: ZkServer): Promise<void> {
    const { client } = await connected(connectString);
    await client.create(path('/precious'), bytes('as it was'));
    await client.close();
  }

  async function expectWritten({ connectString }: ZkServer): Promise<void> {
    const { client } = await connected(connectString);
    await client.sync(path('/precious'));
    expect(text((await client.getData(path('/precious'))).data)).toBe('as it was');
    await client.close();
  }

  /** Checks that a znode written on one server can be read on all servers. */
  async function expectToServe({ servers }: ZkEnsemble): Promise<void> {
    for (const member of servers.slice(0, 1)) await write(member);
    await Promise.all(servers.map(expectWritten));
  }

  longIt(
    'admits only clients and servers with the right certificate when installed according to PLAN.md',
    async () => {
      root = await mkdtemp(join(tmpdir(), 'zkw-ensemble-'));
      const ports = await portsFor(3);
      const securePorts = await freePorts(3);
      const targets = new Set<ConfigTarget>(['zoo', 'dynamic', 'myid', 'java']);
      const hosts = ['localhost', 'zk2', 'zk3'];
      const resolver = await resolveLocally(hosts);
      const files = generateFiles(evaluateSample('queue', { tls: true }), { targets, hosts });
      const [certificates = '', , check = ''] = planScripts(files);
      await expect(shell(certificates)).rejects.toThrow('ADDRESSES: ');
      await shell(`ADDRESSES=IP:127.0.0.1\n${certificates}sign elsewhere quorum-ca "$servers"`);
      const lines = ports.map(
        ({ client, quorum, election }, at) =>
          // The test needs a plaintext port to check whether the servers are ready.
          `server.${at + 1}=${hosts[at]}:${quorum}:${election};127.0.0.1:${client}\n`,
      );
      /** Rewrites a file's folders and ports for one local server. */
      const localized = (text: string, at: number): string =>
        text
          .replace(/^server\..*\n/gm, (line) =>
            line.startsWith('server.1=') ? lines.join('') : '',
          )
          .replace(/^quorumListenOnAllIPs.*/m, '')
          .replaceAll('/etc/zookeeper/tls', root)
          .replace(/\/(?:var\/lib\/zookeeper|etc\/zookeeper\/conf)\//g, './')
          .replace(/^secureClientPort=2281/m, `secureClientPort=${securePorts[at]}`)
          .replace(/^admin\.serverAddress.*/m, `$&\nadmin.serverPort=${ports[at]?.admin}`)
          .replace(/^serverCnxnFactory/m, 'secureClientPortAddress=127.0.0.1\n$&');
      const servers = await Promise.all(
        ports.map(async (serverPorts, at) => {
          const folder = join(root, `host${at + 1}`);
          await put(
            folder,
            files.map((file) => ({ ...file, text: localized(file.text, at) })),
          );
          await mkdir(join(folder, 'data'));
          await cp(join(folder, `myid/server.${at + 1}/myid`), join(folder, 'data/myid'));
          const options = [resolver, ...(await javaOptions(folder))];
          return server(folder, at + 1, serverPorts, options, securePorts[at]);
        }),
      );
      // Two of three are a quorum.
      const running = await start(servers.slice(0, 2));
      const leader = await running.leader();
      const conf = await fourLetterWord('127.0.0.1', leader.port, 'conf');
      expect(conf).toMatch(/^tickTime=2000$/m);
      expect(conf).toMatch(/^initLimit=10$/m);
      expect(conf).toMatch(/^maxClientCnxns=60$/m);
      await expect
        .poll(() => fourLetterWord('127.0.0.1', leader.port, 'mntr'))
        .toMatch(/^zk_synced_followers\t1$/m);
      await expectToServe(running);
      const { stdout } = await shell(
        check
          .split('\n')
          .slice(0, 2)
          .map((line, at) => line.replace(/\S+:2281/, `127.0.0.1:${securePorts[at]}`))
          .join('\n'),
      );
      const modes = ['follower', 'leader'].map((mode) => `Mode: ${mode}`);
      expect(stdout.trim().split('\n').sort()).toEqual(modes);
      const address = `localhost:${securePorts[0]}`;
      const caFile = join(root, 'ca.pem');
      const tls = { caFile, certFile: join(root, 'client.pem') };
      const { client } = await connected(address, { tls });
      expect(await client.whoAmI()).toContainEqual({ scheme: 'x509', user: 'CN=client' });
      const stranger = newClient(address, { tls: { caFile }, connectTimeoutMs: 2_000 });
      expect(await errorOf(stranger.client.connect())).toMatchObject({ code: 'ConnectionLoss' });
      await closeAll();

      // The third server is listed and has the right address, so only its certificate can keep it out.
      const [third] = servers.slice(2);
      if (third === undefined) throw new Error('no third server');
      ensemble = new ZkEnsemble(servers);
      const cfg = join(root, 'host3/zoo.cfg');
      const own = await readFile(cfg, 'utf8');
      // The third server rarely gets the TLS alert before the connection closes, so ask its peers.
      // They log the protocol of a failed handshake as NONE.
      const logs = () =>
        Promise.all([1, 2].map((id) => readFile(join(root, `host${id}/server.log`), 'utf8')));
      // One has the servers' names, from the clients' CA. The other lacks only their address, which
      // releases before 3.9.6 don't require.
      for (const wrong of release === NEWEST_RELEASE ? ['elsewhere', 'server'] : ['server']) {
        const before = await logs();
        await writeFile(cfg, own.replace('/quorum.pem', `/${wrong}.pem`));
        await third.start('listening');
        const isDecided = async (): Promise<boolean> =>
          (await third.mode()) !== undefined ||
          (await logs()).every((log, at) => log.includes(' - NONE - ', before[at]?.length));
        await expect.poll(isDecided, { timeout: 30_000 }).toBe(true);
        expect(await third.mode()).toBeUndefined();
        await third.kill();
      }

      await writeFile(cfg, own);
      await third.start('serving');
      await expectWritten(third);
    },
  );

  longIt('forms a quorum with the pods’ TLS settings, also after growing', async () => {
    root = await mkdtemp(join(tmpdir(), 'zkw-ensemble-'));
    const targets = new Set<ConfigTarget>(['kubernetes', 'summary']);
    const filesFor = (voters: number) =>
      generateFiles(evaluateSample('queue', { tls: true, voters }), { targets });
    await shell(planScripts(filesFor(3))[0] ?? '');
    const manifest = findFile(filesFor(5), 'kubernetes.yml').text.replaceAll('=/tls', `=${root}`);
    const settings = manifest.match(/(?<=^ +)ssl\S*=.*/gm) ?? [];
    expect(settings).toContain('sslQuorum=true');
    // These two pods didn't exist when the certificates were made.
    const hosts = manifest.match(/(?<=server\.[45]=)[^:]+/g) ?? [];
    expect(hosts).toHaveLength(2);
    const resolver = await resolveLocally(hosts);
    const ports = await portsFor(2);
    const list = ports.map(
      ({ quorum, election }, at) => `server.${at + 1}=${hosts[at]}:${quorum}:${election}`,
    );
    const servers = await Promise.all(
      ports.map(async (own, at) => {
        const folder = join(root, `pod${at}`);
        await mkdir(join(folder, 'data'), { recursive: true });
        await writeFile(join(folder, 'data/myid'), `${at + 1}\n`);
        const lines = [ownKeys(own), 'initLimit=10', 'syncLimit=5', ...settings, ...list];
        await writeFile(join(folder, 'zoo.cfg'), lines.join('\n'));
        return server(folder, at + 1, own, ['-Xmx128m', resolver]);
      }),
    );
    await expectToServe(await start(servers));
  });

  longIt(
    'serves with an observer, and passes the Kubernetes probes with leaderServes=no',
    async () => {
      root = await mkdtemp(join(tmpdir(), 'zkw-ensemble-'));
      const evaluated: EvaluatedPlan = evaluateSample('queue', { observers: 1 });
      const { voters, observers } = evaluated.computed.design.topology;
      expect([voters, observers]).toEqual([3, 1]);
      const ports = await portsFor(4);
      const none = { client: 0, quorum: 0, election: 0, admin: 0 };
      const localPorts = (at: number): LocalPorts => ports[at] ?? none;
      const files = generateFiles(evaluated, {
        targets: new Set<ConfigTarget>(['local']),
        localPorts,
      });
      // Users may add this setting, which silences the leader's four-letter words.
      const silenced = (text: string): string => text.replace(/^tickTime=/m, 'leaderServes=no\n$&');
      await put(
        root,
        files.map((file) => ({ ...file, text: silenced(file.text) })),
      );
      const all = ports.map((serverPorts, at) =>
        server(join(root, `local/server.${at + 1}`), at + 1, serverPorts),
      );
      const servers = all.slice(1); // two of three voters are a quorum
      ensemble = new ZkEnsemble(servers);
      await Promise.all(servers.map((member) => member.start('listening')));
      const modes = () => Promise.all(servers.map((member) => member.mode()));
      await expect
        .poll(async () => (await modes()).map((mode) => mode ?? 'silent').sort(), {
          timeout: 90_000,
        })
        .toEqual(['follower', 'observer', 'silent']);
      const leader = (await modes()).indexOf(undefined);
      const isReady = (port: number, check = READY): Promise<boolean> =>
        // The same timeout as the Kubernetes probe.
        run('bash', ['--norc', '-c', check.replace('8080', String(port))], { timeout: 5_000 }).then(
          () => true,
          () => false,
        );
      for (const { adminPort } of servers) await expect.poll(() => isReady(adminPort)).toBe(true);
      await expectToServe(new ZkEnsemble(servers.filter((_, at) => at !== leader)));
      await servers[0]?.kill();
      await expect.poll(() => isReady(servers[1]?.adminPort ?? 0)).toBe(false);
      await expect.poll(() => isReady(servers[1]?.adminPort ?? 0, ALIVE)).toBe(true);
      expect(await isReady(servers[0]?.adminPort ?? 0, ALIVE)).toBe(false);
    },
  );

  long(
    'adds a server by the runbook, restarting the leader last, and ends up in sync',
    async () => {
      root = await mkdtemp(join(tmpdir(), 'zkw-ensemble-'));
      const ports = await portsFor(5);
      const evaluated = evaluateSample('cache', { voters: 5 });
      const none = { client: 0, quorum: 0, election: 0, admin: 0 };
      const localPorts = (at: number): LocalPorts => ports[at] ?? none;
      const files = generateFiles(evaluated, {
        targets: new Set<ConfigTarget>(['local']),
        localPorts,
      });
      await put(root, files);
      const servers = ports.map((serverPorts, at) =>
        server(join(root, `local/server.${at + 1}`), at + 1, serverPorts),
      );
      /** Rewrites a server's list to contain only servers 1 through `last`. */
      const useList = async (id: number, last: number): Promise<void> => {
        const { text } = findFile(files, `local/server.${id}/zoo.cfg`);
        const later = new RegExp(`^server\\.[${last + 1}-9]=.*\\n`, 'gm');
        await writeFile(join(root, `local/server.${id}/zoo.cfg`), text.replace(later, ''));
      };

      for (const id of [1, 2, 3]) await useList(id, 3);

      const before = await start(servers.slice(0, 3));
      const [, , , added] = servers;
      if (added === undefined) throw new Error('no server to add');

      const after = (ensemble = new ZkEnsemble([...before.servers, added]));
      await useList(4, 4);
      await added.start('serving');
      expect(await added.mode()).toBe('follower');
      const leader = await before.leader();
      for (const member of [...before.servers.filter((other) => other !== leader), leader]) {
        await useList(member.id, 4);
        await member.restart('serving');
      }

      const { port } = await after.leader();
      await expect
        .poll(() => fourLetterWord('127.0.0.1', port, 'mntr'))
        .toMatch(/^zk_synced_followers\t3$/m);
      const counts = await fourLetterWord('127.0.0.1', port, 'mntr');
      expect(counts).toMatch(/^zk_quorum_size\t4$/m);
      expect(counts).toMatch(/^zk_synced_non_voting_followers\t0$/m);
      await expectToServe(after);
    },
  );

  /** Reads a server's zxid and znode count with `srvr`. */
  async function dataOf({ port }: ZkServer): Promise<{ zxid: bigint; znodes: string }> {
    // A server that has just started may still drop a connection, so wait for a full reply.
    const text = await vi.waitFor(async () => {
      const reply = await fourLetterWord('127.0.0.1', port, 'srvr');
      expect(reply).toContain('Node count');
      return reply;
    }, 30_000);
    const [, zxid = ''] = /^Zxid: (\w+)$/m.exec(text) ?? [];
    const [, znodes = ''] = /^Node count: (\d+)$/m.exec(text) ?? [];
    return { zxid: BigInt(zxid), znodes };
  }

  /** Machine-specific folders and ports, which plans don't define. */
  const ownKeys = ({ client, admin }: LocalPorts): string =>
    `dataDir=./data\nclientPort=${client}\nadmin.serverAddress=127.0.0.1\nadmin.serverPort=${admin}\n` +
    'clientPortAddress=127.0.0.1\n4lw.commands.whitelist=srvr,ruok\n';

  /** The folder of a stopped server with data, shared by the tests below. */
  let left = '';
  let data = { zxid: 0n, znodes: '' };
  beforeAll(async () => {
    left = await mkdtemp(join(tmpdir(), 'zkw-left-'));
    const [ports] = await portsFor(1);
    if (ports === undefined) throw new Error('no ports');
    await writeFile(join(left, 'zoo.cfg'), ownKeys(ports));
    const seed = server(left, 1, ports);
    await seed.start('serving');
    await write(seed);
    data = await dataOf(seed);
    await seed.kill('SIGTERM');
  });
  afterAll(() => rm(left, { recursive: true }));

  /** Creates a stopped server with its own copy of the seeded data. */
  async function stoppedWithData(ports: LocalPorts): Promise<{ folder: string; seeded: ZkServer }> {
    const folder = join(root, 'host1');
    await cp(join(left, 'data'), join(folder, 'data'), { recursive: true });
    await writeFile(join(folder, 'data/myid'), '1\n');
    const seeded = server(folder, 1, ports);
    ensemble = new ZkEnsemble([seeded]);
    return { folder, seeded };
  }

  it('keeps its data when growing from one server to two with the runbook’s first step', async () => {
    root = await mkdtemp(join(tmpdir(), 'zkw-ensemble-'));
    const ports = await portsFor(2);
    const [first, second] = ports;
    if (first === undefined || second === undefined) throw new Error('no ports');

    const existing = new Map([['zoo.cfg', ownKeys(first)]]);
    const { folder, seeded } = await stoppedWithData(first);
    const targets = new Set<ConfigTarget>(['zoo', 'summary']);
    const files = generateFiles(evaluateSample('queue'), { targets, existing });
    const [, list = ''] = findFile(files, 'PLAN.md').text.split('```properties');
    const lines = [
      ...(list.split('```')[0] ?? '').matchAll(/server\.(\d)=zk\d:2888:3888(.*)/g),
    ].map(([, id = '', rest = '']) => {
      const { quorum = 0, election = 0 } = ports[Number(id) - 1] ?? {};
      return `server.${id}=127.0.0.1:${quorum}:${election}${rest}\n`;
    });
    expect(lines).toHaveLength(2);
    /** Merges the generated file into a machine's own settings, with this step's server list. */
    const useFiles = async (at: string, own: LocalPorts): Promise<void> => {
      const text = merge(ownKeys(own), findFile(files, 'zoo.cfg')) ?? '';
      await writeFile(join(at, 'zoo.cfg'), text.replace(/^server\..*\n/gm, '') + lines.join(''));
    };

    const empty = join(root, 'host2');
    await mkdir(join(empty, 'data'), { recursive: true });
    await writeFile(join(empty, 'data/myid'), '2\n');
    await useFiles(folder, first);
    await useFiles(empty, second);
    const pair = await start([seeded, server(empty, 2, second)]);
    await pair.leader();
    for (const member of pair.servers) {
      const { zxid, znodes } = await dataOf(member);
      expect(znodes).toBe(data.znodes);
      expect(zxid >= data.zxid).toBe(true);
      await expectWritten(member);
    }
  });

  it('starts with its data after the transaction log is moved according to PLAN.md', async () => {
    root = await mkdtemp(join(tmpdir(), 'zkw-ensemble-'));
    const [ports] = await portsFor(1);
    if (ports === undefined) throw new Error('no ports');

    const cfg = ownKeys(ports);
    const { folder, seeded } = await stoppedWithData(ports);
    const existing = new Map([['zoo.cfg', cfg]]);
    const targets = new Set<ConfigTarget>(['summary']);
    const { text } = findFile(
      generateFiles(evaluateSample('queue'), { targets, existing }),
      'PLAN.md',
    );
    expect(text).toContain(
      'Move `version-2/log.*` from its `dataDir` to `version-2` in the new folder',
    );
    await mkdir(join(folder, 'log/version-2'), { recursive: true });
    await run('/bin/sh', ['-euc', 'mv data/version-2/log.* log/version-2/'], { cwd: folder });
    await writeFile(join(folder, 'zoo.cfg'), `${cfg}dataLogDir=./log\n`);
    await seeded.start('serving');
    expect((await dataOf(seeded)).znodes).toBe(data.znodes);
  });

  it('restarts with its data after a plan is written over a server list with groups', async () => {
    root = await mkdtemp(join(tmpdir(), 'zkw-ensemble-'));
    const [ports] = await portsFor(1);
    if (ports === undefined) throw new Error('no ports');

    const list = `server.1=127.0.0.1:${ports.quorum}:${ports.election}\ngroup.1=1\nweight.1=1\n`;
    const limits = 'initLimit=5\nsyncLimit=2\nstandaloneEnabled=false\n';
    const cfg = ownKeys(ports) + limits + list;
    const { folder, seeded } = await stoppedWithData(ports);
    const targets = new Set<ConfigTarget>(['zoo', 'dynamic']);
    const existing = new Map([['zoo.cfg', cfg]]);
    await writeFile(join(folder, 'zoo.cfg'), cfg);
    await put(folder, generateFiles(evaluateSample('queue', { voters: 5 }), { targets, existing }));
    expect(await readFile(join(folder, 'zoo.cfg'), 'utf8')).toContain('\nautopurge.purgeInterval=');
    await seeded.start('serving');
    expect(await seeded.mode()).toBe('leader');
    expect((await dataOf(seeded)).znodes).toBe(data.znodes);
  });

  long('keeps a write when docker-compose.yml grows and lagging servers start first', async () => {
    root = await mkdtemp(join(tmpdir(), 'zkw-ensemble-'));
    const ports = await portsFor(5);
    const targets = new Set<ConfigTarget>(['compose']);
    const composed = (voters: number, existing: ReadonlyMap<string, string> = new Map()): string =>
      findFile(
        generateFiles(evaluateSample('queue', { voters }), { targets, existing }),
        'docker-compose.yml',
      ).text;
    const before = composed(3);
    const after = composed(5, new Map([['docker-compose.yml', before]]));
    /** Returns a file's server list, rewritten to use local ports. */
    const listOf = (text: string): string[] =>
      [...text.matchAll(/server\.(\d)=zk\d:2888:3888;2181/g)].map(([, id = '']) => {
        const { quorum = 0, election = 0, client = 0 } = ports[Number(id) - 1] ?? {};
        return `server.${id}=127.0.0.1:${quorum}:${election};127.0.0.1:${client}`;
      });
    const member = async (id: number): Promise<ZkServer> => {
      const folder = join(root, `zk${id}`);
      await mkdir(join(folder, 'data'), { recursive: true });
      await writeFile(join(folder, 'data/myid'), `${id}\n`);
      const [own = { client: 0, quorum: 0, election: 0, admin: 0 }] = ports.slice(id - 1);
      return server(folder, id, own);
    };

    const useList = ({ id }: ZkServer, text: string): Promise<void> => {
      const keys = ownKeys(ports[id - 1] ?? { client: 0, quorum: 0, election: 0, admin: 0 });
      const limits = ['tickTime=500', 'initLimit=20', 'syncLimit=10', 'standaloneEnabled=false'];
      const lines = [keys.replace(/^clientPort.*\n/gm, ''), ...limits, ...listOf(text)];
      return writeFile(join(root, `zk${id}/zoo.cfg`), lines.join('\n'));
    };

    const members = await Promise.all([1, 2, 3, 4, 5].slice(0, listOf(after).length).map(member));
    const [first, second, ...late] = members;
    if (first === undefined || second === undefined) throw new Error('no servers');
    await Promise.all([first, second].map((peer) => useList(peer, before)));
    await start([first, second]);
    await write(first);
    await Promise.all([first, second].map((peer) => peer.kill('SIGTERM')));
    // Restart all servers with the new file, starting with those that missed the write.
    await Promise.all(members.map((peer) => useList(peer, after)));
    ensemble = new ZkEnsemble(members);
    await Promise.all(late.map((peer) => peer.start('listening')));
    await first.start('serving');
    await expectWritten(first);
  });
});
