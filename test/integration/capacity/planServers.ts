// Runs a plan on real servers: its generated files, and the load that it describes.

import { copyFile, mkdir, mkdtemp, readdir, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { TLS_DIR } from '../../../src/domain/capacity/config/common/tls';
import { merge } from '../../../src/domain/capacity/config/merge/merge';
import { COMMIT_LOG_COUNT } from '../../../src/domain/capacity/ensemble/heap';
import type { EvaluatedPlan } from '../../../src/domain/capacity/report/plan';
import type { ZkClient } from '../../../src/zk/api/client';
import { ensureZooKeeper } from '../../tools/zookeeper/install.mjs';
import { freePorts } from '../../tools/zookeeper/ports.mjs';
import { QUIET_LOGBACK } from '../../tools/zookeeper/prepare.mjs';
import { ZkEnsemble } from '../../tools/zookeeper/zkEnsemble.mjs';
import { ZkServer } from '../../tools/zookeeper/zkServer.mjs';
import { findFile, generateFiles } from '../../unit/domain/capacity/config/configSupport';
import { makeTlsFiles } from '../tlsFiles';
import { fill, openClients, pathOf, repeat, rewrite, setDistinctAcls, watch } from './heapSupport';

export interface PlanServers {
  readonly ensemble: ZkEnsemble;
  /** Opens sessions on the leader: the model sizes every server for the leader with all clients. */
  readonly connect: (sessions: number) => Promise<ZkClient[]>;
}

/** Starts `count` voters from the generated files, changing only addresses and folders. */
export async function startPlan(
  evaluated: EvaluatedPlan,
  version: string,
  count: number,
): Promise<PlanServers> {
  const { tls } = evaluated.input.ensemble;
  const generated = generateFiles(evaluated, { targets: new Set(['zoo', 'java']) });
  const text = (name: string): string => merge(undefined, findFile(generated, name)) ?? '';
  const { javaPath, classPathJars } = await ensureZooKeeper(version);
  const keys = await makeTlsFiles();
  onTestFinished(() => keys.remove());
  // ZooKeeper tells a file's format by its extension.
  await copyFile(keys.file('ca.crt'), keys.file('ca.pem'));
  const ports = await Promise.all(Array.from({ length: count }, () => freePorts(5)));
  const members = ports.map(
    ([client, quorum, election], at) =>
      `server.${at + 1}=127.0.0.1:${quorum}:${election};127.0.0.1:${client}`,
  );
  const servers = await Promise.all(
    ports.map(async ([port = 0, quorumPort = 0, electionPort = 0, adminPort = 0, secure], at) => {
      const directory = await mkdtemp(join(tmpdir(), 'zkw-plan-'));
      const dataDir = join(directory, 'data');
      await mkdir(dataDir);
      await writeFile(join(dataDir, 'myid'), `${at + 1}`);
      await writeFile(join(directory, 'java.env'), text('java.env'));
      const cfg = text('zoo.cfg')
        .replace(/^(server\.\d|dynamicConfigFile|secureClientPort|quorumListenOnAllIPs)=.*/gm, '')
        .replaceAll('=/var/lib/zookeeper', `=${directory}`)
        .replace(new RegExp(`${TLS_DIR}/(.*)`, 'g'), (_, name: string) =>
          keys.file(name.endsWith('ca.pem') ? 'ca.pem' : 'server.pem'),
        );
      const listeners = tls
        ? [`secureClientPort=${secure}`, 'secureClientPortAddress=127.0.0.1']
        : [];
      const lines = [cfg, `admin.serverPort=${adminPort}`, ...listeners, ...members];
      await writeFile(join(directory, 'zoo.cfg'), lines.join('\n'));
      const script =
        'cd "$0" && . ./java.env && exec "$1" -Xmx${ZK_SERVER_HEAP}m $SERVER_JVMFLAGS -cp "$2" "$3" ' +
        'org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg';
      const command = [
        '/bin/sh',
        '-c',
        script,
        directory,
        javaPath,
        classPathJars.join(delimiter),
        QUIET_LOGBACK,
      ];
      const logFile = join(directory, 'server.log');
      return new ZkServer(
        { id: at + 1, directory, dataDir, port, adminPort, quorumPort, electionPort },
        { command, logFile, startLimitMs: 90_000, securePort: tls ? (secure ?? 0) : 0 },
      );
    }),
  );
  const ensemble = new ZkEnsemble(servers);
  onTestFinished(() => ensemble.stop());
  await Promise.all(servers.map((server) => server.start('serving')));
  const connect = async (sessions: number): Promise<ZkClient[]> => {
    const leader = await ensemble.leader();
    if (!tls) return openClients(leader, sessions);

    const connectString = `127.0.0.1:${ports[leader.id - 1]?.[4]}`;
    const identity = { caFile: keys.file('ca.crt'), certFile: keys.file('client.pem') };
    return openClients({ connectString }, sessions, { tls: identity });
  };

  return { ensemble, connect };
}

/** The znodes that get the writes. They have no watches, which a write would remove. */
const WRITTEN = 10;

/**
 * Applies a plan's own load, until every server has written a snapshot of it.
 * @param atMeanSize runs before the commit log fills with the largest transaction
 * @returns how often a client lost its connection or session
 */
export async function applyLoad(
  { computed: { load, resources } }: EvaluatedPlan,
  { ensemble, connect }: PlanServers,
  atMeanSize?: () => Promise<void>,
): Promise<number> {
  const clients = await connect(load.sessions);
  let losses = 0;
  for (const each of clients) each.onDidChangeState(() => losses++);

  const [client] = clients;
  const [group] = load.znodes;
  if (!client || !group) throw new Error('The plan has no load.');
  await fill(client, group, load.largestTransactionBytes);
  await setDistinctAcls(client, group, load.distinctAcls);
  await watch(clients, group, load);
  await repeat(Math.min(group.count, 1000), 4, (at) => client.getData(pathOf(group, at)));
  const filled = client.lastZxid;
  const data = new Uint8Array(group.dataBytes);
  // Keeps a quarter of a second's writes in flight.
  const writes = Math.max(2 * COMMIT_LOG_COUNT, resources.snapCount + 10);
  // A server skips a snapshot while it is still writing the one before, so the load has to go on.
  let hasSnapshots = false;
  while (!hasSnapshots) {
    await repeat(writes, Math.ceil(load.writes / 4), (at) =>
      client.setData(pathOf(group, group.count - 1 - (at % WRITTEN)), data, -1),
    );
    const running = ensemble.servers.filter(({ isRunning }) => isRunning);
    hasSnapshots = (await Promise.all(running.map((it) => hasSnapshotAfter(it, filled)))).every(
      Boolean,
    );
  }

  await atMeanSize?.();
  if (load.largestTransactionBytes > load.largestDataBytes) {
    await rewrite(client, group, load.largestTransactionBytes, COMMIT_LOG_COUNT + 100);
  }

  await Promise.all(clients.slice(0, load.reads).map((each) => each.getData(pathOf(group, 0))));
  return losses;
}

async function hasSnapshotAfter({ dataDir }: ZkServer, zxid: bigint): Promise<boolean> {
  const names = await readdir(join(dataDir, 'version-2'));
  return names.some((name) => name.startsWith('snapshot.') && BigInt(`0x${name.slice(9)}`) > zxid);
}

/** Returns the most memory that a server's process has had resident, in bytes. Linux only. */
export async function peakMemory({ pid }: ZkServer): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return 1024 * Number(/^VmHWM:\s+(\d+) kB/m.exec(status)?.[1]);
}
