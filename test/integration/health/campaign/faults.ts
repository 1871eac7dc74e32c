import { mkdir, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { deliberatePause } from '../../../tools/pause.mjs';
import type { ConfigLines } from '../../../tools/zookeeper/config.mjs';
import { type Lab, type Listing, run, runPython, type Setup, THREE, within } from './lab';

/** Something that happens to a running ensemble. Only the oracle says whether it does harm. */
export interface Fault {
  /** The setup that every server needs before its first start. */
  readonly settings?: ConfigLines;
  readonly listing?: Listing;
  /** Replaces the ordinary start of three servers. */
  readonly start?: (lab: Lab) => Promise<unknown>;
  /** Whether the round must have load, or must have none. By default, the seed decides. */
  readonly isBusy?: boolean;
  /** The findings that name this fault, which count even if the oracle can't see the cause. */
  readonly rule?: string | readonly string[];
  /** The part of the checks in which it happens. By default, it is applied before them, and stays. */
  readonly during?: 'start' | 'middle' | 'end';
  /** How long it lasts in that part, in milliseconds, if it has a `repair`. */
  readonly lastsMs?: number;
  /** Applies the fault to server `n`, and for some faults to `other` too. */
  apply(lab: Lab, n: number, other: number): unknown;
  /** Ends a passing fault, after the oracle has seen it. */
  readonly repair?: (lab: Lab, n: number, other: number) => Promise<unknown>;
}

const dataFile = (lab: Lab, n: number, name = '') => lab.file(n, `data/version-2/${name}`);

/** Lists a server's snapshots or transaction logs, oldest first. */
async function history(lab: Lab, n: number, kind: 'log' | 'snapshot'): Promise<string[]> {
  const zxid = (name: string) => parseInt(name.slice(kind.length + 1), 16);
  const names = (await readdir(dataFile(lab, n))).filter((name) => name.startsWith(kind));
  return names.sort((a, b) => zxid(a) - zxid(b)).map((name) => dataFile(lab, n, name));
}

/** Stops a server, changes its files, and starts it again. */
const damage =
  (change: (lab: Lab, n: number) => Promise<unknown>) => async (lab: Lab, n: number) => {
    await lab.kill(n);
    await change(lab, n);
    await lab.start(n);
  };

const empty = (lab: Lab, n: number) => rm(dataFile(lab, n), { recursive: true });

/** A server replays its history without one transaction log, and so misses creations or changes. */
const loseLog = (change: boolean): Fault => ({
  rule: 'digest-mismatch',
  // Each log then has 50 to 100 transactions. Purging would remove the first snapshot.
  settings: { snapCount: 100, 'autopurge.purgeInterval': 0 },
  async apply(lab, n) {
    await lab.write(250);
    if (change) await lab.write(250, { change });
    await lab.kill(n);
    const snapshots = await history(lab, n, 'snapshot');
    const logs = await history(lab, n, 'log');
    for (const file of [...snapshots.slice(1), ...logs.slice(-2, -1)]) await rm(file);
    await lab.start(n);
  },
});

/** Mounts a file system of 4 MB over the folder `$0`, for this process only. */
export const SMALL_DISK =
  'cp -a "$0" "$0.$$" && mount -t tmpfs -o size=4m none "$0" && cp -a "$0.$$/." "$0" && exec "$@"';

/** Starts servers with TLS on port 2281. As a trust store, only `ca.pem` has a certificate. */
export const startTls = (trustStore: string, days: number) => async (lab: Lab) => {
  const cwd = lab.file(1, '');
  await mkdir(cwd);
  const openssl = (line: string) => run('openssl', line.split(' '), { cwd });
  const names = `subjectAltName=${THREE.map((n) => `IP:${lab.host(n)}`).join()}`;
  await openssl(
    `req -x509 -newkey rsa:2048 -nodes -days ${days} -subj /CN=zk -addext ${names} -keyout key.pem -out ca.pem`,
  );
  await openssl('pkcs12 -export -in ca.pem -inkey key.pem -passout pass:secret -out key.p12');
  await lab.startThree((n): Setup => ({
    settings: {
      secureClientPort: 2281,
      secureClientPortAddress: lab.host(n),
      'ssl.clientAuth': 'none',
      serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
      'ssl.keyStore.location': join(cwd, 'key.p12'),
      'ssl.keyStore.password': 'secret',
      'ssl.trustStore.location': join(cwd, trustStore),
      'ssl.trustStore.password': 'secret',
    },
  }));
};

/** The faults, in the order in which they can be combined: those that need a quorum come first. */
export const FAULTS = {
  'lost log': loseLog(false),
  'lost changes': loseLog(true),
  'full disk': {
    rule: 'disk-full',
    async apply(lab, n) {
      const data = lab.file(n, 'data');
      await lab.start(n, { wrapper: ['unshare', '-rm', 'sh', '-c', SMALL_DISK, data] });
      await lab.settle();
      await writeFile(`/proc/${lab.pid(n)}/root${data}/ballast`, Buffer.alloc(4 << 20)).catch(
        (error: unknown) => {
          if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
        },
      );
      await lab.write(5, { size: 20_000, through: THREE.filter((id) => id !== n) });
    },
  },
  restart: { apply: (lab, n) => lab.start(n) },
  'other snapCount': { apply: (lab, n) => lab.start(n, { settings: { snapCount: 50_000 } }) },
  'other tickTime': { apply: (lab, n) => lab.start(n, { settings: { tickTime: 700 } }) },
  'emptied data': { apply: damage(empty) },
  'emptied majority': {
    rule: 'epoch-behind',
    async apply(lab, n, other) {
      // A second epoch keeps the last good server from joining the new ensemble.
      await lab.start((await lab.byRole())[0]);
      await lab.settle();
      await lab.write(5);
      await Promise.all(THREE.map((id) => lab.kill(id)));
      await Promise.all([n, other].map((id) => damage(empty)(lab, id)));
      await lab.settle();
      await lab.start(6 - n - other);
    },
  },
  'empty epoch file': {
    rule: 'epoch-file',
    apply: damage((lab, n) => truncate(dataFile(lab, n, 'currentEpoch'))),
  },
  'damaged snapshots': {
    rule: 'snapshot-missing',
    apply: damage(async (lab, n) => {
      for (const file of await history(lab, n, 'snapshot')) await truncate(file, 40);
    }),
  },
  'duplicate myid': {
    // If another fault takes that ID off the server's list, it won't start, and its log says why.
    // Otherwise it tries to open the ports of the server that has the ID.
    rule: ['myid', 'port-in-use'],
    apply: (lab, n, other) => lab.start(n, { myid: other }),
  },
  'four members listed': {
    rule: 'election-port',
    apply: (lab, n) => lab.start(n, { members: [1, 2, 3, 4] }),
  },
  'five members listed': {
    rule: 'election-port',
    apply: (lab, n) => lab.start(n, { members: [1, 2, 3, 4, 5] }),
  },
  'two members listed': { apply: (lab, n, other) => lab.start(n, { members: [n, other] }) },
  'no members listed': { apply: (lab, n) => lab.start(n, { members: [] }) },
  'second ensemble': {
    async apply(lab, n) {
      await lab.kill(n);
      await Promise.all([n, 4].map((id) => lab.start(id, { members: [n, 4, 5] })));
    },
  },
  'blocked election port': {
    rule: 'election-port',
    async apply(lab, n) {
      await lab.block(n, THREE, [3888]);
      await lab.start(n);
    },
  },
  'cut link': { rule: 'quorum-port', apply: (lab, n, other) => lab.block(n, [other]) },
  partition: { rule: 'election-port', apply: (lab, n) => lab.block(n, THREE) },
  'no file descriptors': {
    rule: 'file-limit',
    async apply(lab, n) {
      if (lab.pid(n)) await run('prlimit', [`--pid=${lab.pid(n)}`, '--nofile=8']);
    },
  },
  'hung disks': {
    async apply(lab, n, other) {
      for (const id of [n, other]) await writeFile(lab.file(id, 'fsync'), '1000000');
    },
  },
  pause: { apply: (lab, n) => lab.freeze(n) },
  kill: { apply: (lab, n) => lab.kill(n) },
} satisfies Record<string, Fault>;

const delayDisks = (ms: number) => (lab: Lab) =>
  Promise.all(THREE.map((n) => writeFile(lab.file(n, 'fsync'), String(ms))));

/** Faults that leave every server running, but make each write take half a second or more. */
export const SLOW = {
  'throttled leader': {
    async apply(lab) {
      const [leader] = await lab.byRole();
      // Like a CPU quota of 50 ms in every 900.
      lab.repeat(async () => {
        lab.signal(leader, 'SIGSTOP');
        await deliberatePause('fault', 850);
        lab.signal(leader, 'SIGCONT');
        await deliberatePause('fault', 50);
      });
    },
  },
  'slow disks': { apply: delayDisks(500) },
} satisfies Record<string, Fault>;

/** Blocks every disk for 15 seconds, with no election. */
const stall = (during: 'start' | 'middle' | 'end'): Fault => ({
  during,
  lastsMs: 15_000,
  isBusy: true,
  settings: { syncLimit: 240 },
  apply: delayDisks(1_000_000),
  repair: delayDisks(0),
});

/** Faults that last for only a part of the check, which must still report them. */
export const PASSING = {
  'passing outage': {
    during: 'middle',
    apply: (lab, ...two) => Promise.all(two.map((n) => lab.kill(n))),
    repair: (lab, ...two) => Promise.all(two.map((n) => lab.start(n))),
  },
  // A slow disk that nobody writes to does no harm, and leaves no trace.
  'passing slow disks': {
    during: 'middle',
    isBusy: true,
    apply: delayDisks(700),
    repair: delayDisks(0),
  },
  'stall at the start': stall('start'),
  'stall in the middle': stall('middle'),
  'stall at the end': stall('end'),
} satisfies Record<string, Fault>;

async function restartGently(lab: Lab, n: number): Promise<void> {
  await lab.kill(n, 'SIGTERM');
  await lab.start(n);
  await lab.settle(60_000);
}

/** Restarts each server as soon as the one before it serves again. */
async function restartInTurn(lab: Lab, ns: readonly number[]): Promise<void> {
  for (const n of ns) await restartGently(lab, n);
}

/** Runs Python statements in a process whose `zk` has a short session. */
const asClient = (hosts: string, statements: string) =>
  runPython(
    '-c',
    `import os; from kazoo.client import KazooClient
zk = KazooClient('${hosts}', timeout=4); zk.start(60); ${statements}; os._exit(0)`,
  );

/** Opens and closes a connection to each port of each server, every second, as a TCP probe does. */
const probe = (ports: readonly number[]) => (lab: Lab) =>
  lab.repeat(() => {
    for (const host of THREE.map(lab.host)) {
      for (const port of ports) {
        const socket = connect(port, host, () => socket.destroy()).on('error', () => {});
      }
    }

    return deliberatePause('pace', 1_000);
  });

/** Routine events, after which the ensemble must still be whole. */
export const ROUTINE = {
  // As a Kubernetes operator does it: the server starts as an observer, and is then promoted.
  join: {
    settings: { reconfigEnabled: true, standaloneEnabled: false, skipACL: 'yes' },
    listing: 'with client ports',
    async start(lab) {
      await Promise.all([1, 2].map((n) => lab.start(n, { members: [1, 2] })));
      await lab.settle(60_000);
    },
    async apply(lab) {
      const line = (role: string) => `${lab.host(3)}:2888:3888:${role};${lab.addresses([3])}`;
      await lab.start(3, { settings: { 'server.3': line('observer') } });
      await lab.settle(60_000);
      const promote = `zk.reconfig('server.3=${line('participant')}', None, None)`;
      await asClient(lab.addresses([1, 2]), `${promote}; zk.stop()`);
      await within(60_000, async () => (await lab.mode(3)) === 'follower');
    },
  },
  'rolling restart': {
    apply: async (lab) => restartInTurn(lab, (await lab.byRole()).toReversed()),
  },
  // As a StatefulSet does it: from the highest ID down, whoever leads, so there can be several elections.
  'rolling restart in mid-check': {
    during: 'middle',
    apply: (lab) => restartInTurn(lab, THREE.toReversed()),
  },
  'follower restart': { apply: async (lab) => restartGently(lab, (await lab.byRole())[1]) },
  election: { apply: async (lab) => restartGently(lab, (await lab.byRole())[0]) },
  'election in mid-check': {
    during: 'middle',
    isBusy: true,
    apply: async (lab) => lab.start((await lab.byRole())[0]),
  },
  // It may wake up with a proposal that no other server has, which the new leader logs as a warning.
  'paused leader': {
    async apply(lab) {
      const [leader, ...others] = await lab.byRole();
      const writing = lab.write(Infinity, { through: [leader] });
      await lab.write(5, { through: others });
      lab.signal(leader, 'SIGSTOP');
      // With `leaderServes=no`, the new leader doesn't say that it leads, but a write shows it.
      const isReplaced = () => lab.write(5, { through: others });
      if (!(await within(60_000, isReplaced))) throw new Error('The leader was not replaced');
      lab.signal(leader, 'SIGCONT');
      await within(60_000, async () => (await lab.mode(leader)) === 'follower');
      await writing;
    },
  },
  probes: { apply: probe([2181]) },
  'TLS probes': { start: startTls('ca.pem', 365), apply: probe([2281]) },
  'killed clients': {
    async apply(lab) {
      // Each exits without closing its session.
      const create = "zk.create('/client-', ephemeral=True, sequence=True)";
      await Promise.all([1, 2].map(() => asClient(lab.addresses(), create)));
      const isExpired = async () => {
        const logs = await Promise.all(THREE.map((n) => readFile(lab.log(n), 'utf8')));
        return logs.join('').split('Expiring session').length > 2;
      };

      if (!(await within(60_000, isExpired))) throw new Error('The sessions did not expire');
    },
  },
  // Longer than any of the servers' timeouts for each other.
  idle: { isBusy: false, apply: () => deliberatePause('fault', 15_000) },
} satisfies Record<string, Fault>;

export type FaultName = keyof (typeof FAULTS & typeof SLOW & typeof PASSING & typeof ROUTINE);

export const KINDS: Readonly<Record<FaultName, Fault>> = {
  ...ROUTINE,
  ...SLOW,
  ...PASSING,
  ...FAULTS,
};

/** The faults that an ensemble should recover from. */
export const MILD: readonly FaultName[] = [
  'restart',
  'other snapCount',
  'other tickTime',
  'emptied data',
];
