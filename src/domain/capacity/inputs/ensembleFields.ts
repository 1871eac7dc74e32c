import { isObject } from '../../../base/json';
import * as l10n from '../../../base/l10n';
import {
  labeled,
  type NumberField,
  type NumberRange,
  text,
  underHeading,
} from '../../common/fields/fields';
import { GIB, MIB } from '../../common/numbers';
import {
  BYTES,
  BYTES_PER_SECOND,
  HOURS,
  MILLISECONDS,
  NETWORK_SPEED,
  SECONDS,
  SHARE,
} from '../../common/quantity';
import { MAX_VOTERS } from '../../common/quorum';
import { DEFAULT_MAX_BUFFER } from '../../znodes/maxBuffer';
import { DISKS } from './costs';
import { hosts } from './hosts';

/** A 1 Mbit/s network, in bytes per second, and less than any memory or disk. */
const MIN_SIZE = 125_000;
/** No disk or network is faster than 1 TB/s. */
const MAX_RATE = 1e12;

/** Defines a size that may be left open. A tiny one is a missing unit, such as 64 for 64 GB. */
const openSize = (label: string, help: string, range: NumberRange): NumberField => ({
  ...labeled.open(label, help, range),
  rule: {
    fits: (value) => value === 0 || Number(value) >= MIN_SIZE,
    expected: l10n.t('a number of bytes, at least {0}', MIN_SIZE),
  },
});

const hardware = underHeading(l10n.t('Hardware'), {
  cores: labeled.open(
    l10n.t('Cores per server'),
    l10n.t('Cores of each server. Default: as recommended.'),
    {
      max: 1024,
      typical: [2, 16],
    },
  ),
  memoryBytes: openSize(
    l10n.t('Memory per server'),
    l10n.t('Memory of each server. Default: as recommended.'),
    { unit: BYTES, typical: [2 * GIB, 32 * GIB] },
  ),
  heapBytes: openSize(
    l10n.t('Heap per server'),
    l10n.t('Heap (-Xmx) of each server. Default: as recommended, or the largest that fits.'),
    { unit: BYTES, typical: [GIB, 16 * GIB] },
  ),
  diskBytes: openSize(
    l10n.t('Disk space per server'),
    l10n.t('Disk space per server for logs and snapshots. Default: as recommended.'),
    { unit: BYTES, typical: [20 * GIB, 500 * GIB] },
  ),
  networkBytesPerSecond: openSize(
    l10n.t('Network bandwidth'),
    l10n.t('Network bandwidth of each server. Default: 1 Gbit/s, or more if the load needs it.'),
    { unit: NETWORK_SPEED, max: MAX_RATE, typical: [125e6, 1250e6] },
  ),
  logDevice: labeled.choice(
    l10n.t('Transaction log disk'),
    l10n.t('Device for the transaction log. Its sync speed limits writes.'),
    DISKS.map(({ id }) => id),
    'ssd',
  ),
  fsyncMs: labeled.open(
    l10n.t('Mean fsync time'),
    l10n.t('Measured mean fsync time. Default: from the device.'),
    { unit: MILLISECONDS, max: 10_000 },
  ),
  dedicatedLogDevice: labeled.flag(
    l10n.t('Separate disk for the log'),
    l10n.t('Whether the log has a dedicated device.'),
    true,
  ),
  serverRoundTripMs: labeled.number(
    l10n.t('Round trip between servers'),
    l10n.t('Round trip between servers.'),
    { unit: MILLISECONDS, max: 60_000, default: 1 },
  ),
  clientRoundTripMs: labeled.number(
    l10n.t('Round trip to clients'),
    l10n.t('Round trip between client and server.'),
    { unit: MILLISECONDS, max: 60_000, default: 1 },
  ),
  worstFsyncMs: labeled.number(
    l10n.t('Slowest fsync'),
    l10n.t('99.9th percentile of the fsync time.'),
    { unit: MILLISECONDS, max: 600_000, default: 100 },
  ),
  diskBytesPerSecond: openSize(
    l10n.t('Disk bandwidth'),
    l10n.t('Disk bandwidth of each server. Default: 200 MB/s is assumed.'),
    { unit: BYTES_PER_SECOND, max: MAX_RATE, typical: [125e6, 1e9] },
  ),
});

const KEPT_KEY = /^((group|weight)\.\d{1,15}|data(Log)?Dir|(secureC|c)lientPort)$/;
/** Backslashes and line breaks have a meaning in `zoo.cfg`. */
const KEPT_VALUE = /^[^\\\p{Cc}\u2028\u2029]+$/u;

/** Whether a `zoo.cfg` entry can be stored in `keptSettings`. */
export const isKeptSetting = (key: string, value: unknown): boolean =>
  KEPT_KEY.test(key) && typeof value === 'string' && KEPT_VALUE.test(value);

const HORIZON_YEARS = 3;

const load = underHeading(l10n.t('Load'), {
  growthPerYear: labeled.number(
    l10n.t('Growth per year'),
    l10n.t('Yearly growth of load and data. The machines are sized for it.'),
    { unit: SHARE, max: 100, default: 0, typical: [0.1, 1] },
    l10n.t('How much will load and data grow per year? The plan covers {0} years.', HORIZON_YEARS),
  ),
  horizonYears: labeled.integer(
    l10n.t('Years to plan for'),
    l10n.t('Years of growth that the machines and config files must last.'),
    { max: 10, default: HORIZON_YEARS, typical: [1, 5] },
  ),
});

const servers = underHeading(l10n.t('Servers and zones'), {
  runsOn: labeled.choice(
    l10n.t('Runs on'),
    l10n.t('Where ZooKeeper runs. Chooses the config files.'),
    ['machines', 'compose', 'kubernetes'],
    'machines',
  ),
  survives: labeled.choice(
    l10n.t('Survives'),
    l10n.t('One failure takes three voters. A failure during maintenance takes five.'),
    ['oneFailure', 'failureDuringMaintenance'],
    'oneFailure',
  ),
  voters: labeled.integer(
    l10n.t('Voting servers'),
    l10n.t('Voting servers. Default: 3, or 5 to survive a failure during maintenance.'),
    { max: MAX_VOTERS, default: 0, isOpen: true },
  ),
  observers: labeled.integer(
    l10n.t('Observers'),
    l10n.t('Servers that answer reads, but don’t vote.'),
    { max: 100, default: 0 },
  ),
  zones: labeled.integer(
    l10n.t('Zones or racks'),
    l10n.t(
      'Racks or data centers that fail independently, to spread the voters across. Default: 3 are assumed, but not required.',
    ),
    { max: 7, default: 0, typical: [1, 3], isOpen: true },
    l10n.t('How many zones (racks or data centers that fail independently) are available?'),
  ),
  hosts,
});

const settings = underHeading(l10n.t('ZooKeeper settings'), {
  keptSettings: labeled.map(
    l10n.t('Settings kept from the servers'),
    l10n.t("The running servers' folders, ports and groups, which a new zoo.cfg keeps."),
    text('', { max: 1000 }),
    {
      rule: {
        fits: (value) =>
          isObject(value) && Object.entries(value).every((entry) => isKeptSetting(...entry)),
        expected: l10n.t(
          'one-line values for group.N, weight.N, dataDir, dataLogDir, clientPort or secureClientPort',
        ),
      },
    },
  ),
  maxClientCnxns: labeled.integer(
    'maxClientCnxns',
    l10n.t(
      'Maximum connections per address and server. 0 means no limit, which is the default in Compose. The plan raises the default if the busiest address needs more, and any value that growth would exceed.',
    ),
    { max: 1e7, default: 60 },
  ),
  openFiles: labeled.count(
    l10n.t('Open file limit'),
    l10n.t('Open file limit of each server. The plan raises it if growth would exceed it.'),
    {
      max: 2 ** 31 - 1,
      default: 65_536,
    },
  ),
  maxBufferBytes: labeled.integer(
    'jute.maxbuffer',
    l10n.t('jute.maxbuffer: the largest request or reply.'),
    { unit: BYTES, min: 1024, max: 2 ** 31 - 1, default: DEFAULT_MAX_BUFFER },
  ),
  globalOutstandingLimit: labeled.integer(
    'globalOutstandingLimit',
    l10n.t(
      'Requests in progress across all servers. Default: 1,000, or more if the load needs it.',
    ),
    { max: 2 ** 31 - 1, default: 0, isOpen: true },
  ),
  snapCount: labeled.integer(
    'snapCount',
    l10n.t(
      'Maximum transactions between snapshots. Defaults to 100,000, or more for large snapshots.',
    ),
    { max: 2 ** 31 - 1, default: 0, isOpen: true },
  ),
  preAllocBytes: labeled.integer(
    'preAllocSize',
    l10n.t('preAllocSize: how much a log file grows at a time.'),
    { unit: BYTES, min: 1024, max: 2 ** 40, default: 64 * MIB },
  ),
  snapshotsKept: labeled.integer(
    l10n.t('Snapshots kept'),
    l10n.t('autopurge.snapRetainCount: number of snapshots to keep.'),
    { min: 3, max: 10_000, default: 3 },
  ),
  purgeIntervalHours: labeled.count(
    l10n.t('Time between purges'),
    l10n.t('autopurge.purgeInterval: time between cleanups.'),
    { unit: HOURS, max: 10_000, default: 1 },
  ),
});

const goals = underHeading(l10n.t('Goals'), {
  restartGoalSeconds: labeled.open(
    l10n.t('Limit for restarting all clients'),
    l10n.t('Longest acceptable time for all clients to restart. Default: sized for 10 minutes.'),
    { unit: SECONDS, max: 86_400, typical: [600, 1800] },
  ),
  utilizationGoal: labeled.open(
    l10n.t('Utilization limit'),
    l10n.t('Highest acceptable utilization at the normal peak. Default: sized for 50%.'),
    { max: 0.99, typical: [0.5, 0.8] },
  ),
  writeGoalMs: labeled.open(
    l10n.t('Write latency limit'),
    l10n.t('Longest acceptable mean write latency. Not checked if omitted.'),
    { unit: MILLISECONDS, max: 1e6, typical: [20, 100] },
  ),
});

const failures = underHeading(l10n.t('Failures'), {
  serverMtbfHours: labeled.number(
    l10n.t('Time between failures of a server'),
    l10n.t("A server's mean time between failures."),
    { unit: HOURS, min: 1, max: 1e7, default: 4000 },
  ),
  serverMttrHours: labeled.number(
    l10n.t('Time to repair a server'),
    l10n.t('Mean time to repair a server.'),
    {
      unit: HOURS,
      min: 1e-4,
      max: 1e5,
      default: 4,
    },
  ),
  zoneDownShare: labeled.fraction(
    l10n.t('Downtime of a zone'),
    l10n.t('Share of time a zone is down.'),
    0.0001,
  ),
  commonCauseShare: labeled.fraction(
    l10n.t('Failures that hit all servers'),
    l10n.t('Share of server failures that hit all servers at once.'),
    0.01,
  ),
  gcPauseMs: labeled.number(
    l10n.t('Longest GC pause'),
    l10n.t('Longest garbage collection pause.'),
    {
      unit: MILLISECONDS,
      max: 600_000,
      default: 200,
    },
  ),
});

const clients = underHeading(l10n.t('Clients'), {
  tls: labeled.flag(
    l10n.t('TLS'),
    l10n.t('Whether clients and servers use TLS, which takes more memory.'),
    false,
  ),
  sessionTimeoutMs: labeled.open(
    l10n.t('Shortest session timeout'),
    l10n.t('Shortest session timeout that clients request. Default: from “uses”, or 10 s.'),
    { unit: MILLISECONDS, max: 86_400_000 },
  ),
  longestSessionTimeoutMs: labeled.open(
    l10n.t('Longest session timeout'),
    l10n.t('Longest session timeout that clients request. Default: from “uses”.'),
    { unit: MILLISECONDS, max: 86_400_000 },
  ),
  clientsPerAddress: labeled.integer(
    l10n.t('Clients behind one IP address'),
    l10n.t('Total connections from the busiest address, such as a NAT gateway.'),
    { max: 1e7, default: 20 },
  ),
});

export const ensemble = labeled.group(
  'ZooKeeper',
  l10n.t('The ZooKeeper ensemble and its hardware.'),
  { ...servers, ...load, ...settings, ...goals, ...failures, ...hardware, ...clients },
);
