import { formatServerLine, isWildcardAddress } from '../../../domain/common/serverLine';
import { memberAt, roleOf } from '../../../domain/health/monitoring/ensembleSample';
import { collectLines } from '../../../domain/operations/apply/members';
import type { ReportedSettings } from '../../../domain/operations/apply/settings';
import { formatHost, type HostPort } from '../../../zk/api/connectString';
import { readConf } from '../../health/monitor/conf';
import { readHeap } from '../../health/monitor/details';
import { readServer } from '../../health/monitor/readServer';
import type { EnsembleSampler } from '../../health/monitor/sampler';
import type { LiveServer } from './options';
import { listVersionOf } from './reconfig';

/** A summary of the running ensemble. It is saved in case the quorum is lost. */
export interface ReportSummary {
  /** The `server.N` entries of all servers' lists. */
  readonly lines: readonly [string, string][];
  /** The newest list's version, in hexadecimal. */
  readonly version: string;
  /** The wildcard addresses that servers use for themselves, by ID. */
  readonly wildcards: Readonly<Record<number, string>>;
  readonly tickTime: number;
  /** One member's client ports. They are not positive if it has none. */
  readonly clientPort: number;
  readonly secureClientPort: number;
}

/** Returns undefined unless the server answers `conf`. The AdminServer leaves out the list. */
export async function readReported({
  server,
  admin,
  readOptions,
}: Omit<LiveServer, 'id'>): Promise<ReportedSettings | undefined> {
  const conf = await readConf(server, admin, readOptions);
  if (conf.kind !== 'known' || !conf.value.has('dataDirSize')) return undefined;
  return { conf: conf.value, heapBytes: await readHeap(server, admin, readOptions) };
}

/** Reads the serving servers' settings by ID, newest list first. A standalone server has ID 0. */
export async function readAllReported(sampler: EnsembleSampler) {
  const first = await readAllOnce(sampler);
  // An election that begins after the sample silences `conf` too. A new sample shows it.
  return first.silent.length > 0 ? readAllOnce(sampler) : first;
}

async function readAllOnce(sampler: EnsembleSampler) {
  const { sample } = await sampler.sampleNow();
  const { admin, readOptions } = sampler;
  const all = await Promise.all(
    sampler.servers.map(async (server) => {
      const member = memberAt(sample, server.address);
      if (member?.kind !== 'answered') return [];
      const settings = await readReported({ server, admin, readOptions });
      const id = roleOf(member) === 'standalone' ? 0 : Number(settings?.conf.get('serverId'));
      return { id, address: server.address, settings, isLeader: roleOf(member) === 'leader' };
    }),
  );
  const reported = new Map(
    all
      .flat()
      // A new server may have an uncommitted list in a file that is named for the current version.
      .sort((a, b) => Number(b.isLeader) - Number(a.isLeader))
      .flatMap(({ id, settings }) => (settings ? [[id, settings] as const] : []))
      .sort(([, a], [, b]) => Number(listVersionOf(b.conf) - listVersionOf(a.conf))),
  );
  const silent = all.flat().flatMap(({ address, settings }) => (settings ? [] : address));
  return { sample, reported, silent, answering: all.flat() };
}

/** Returns the entries of `conf`, which are empty if it is refused, or undefined if nothing runs. */
export async function probeNewServer(
  { admin, readOptions: given }: EnsembleSampler,
  { id, client }: { id: number; client: HostPort },
): Promise<ReportedSettings['conf'] | undefined> {
  const address = formatHost(client);
  const server = { address, target: client, id, isVoter: undefined, ownPort: client.port };
  const readOptions = { ...given, isAllowed: () => true };
  const { kind } = await readServer(server, admin, readOptions);
  if (kind !== 'answered' && kind !== 'notServing') return undefined;
  return (await readReported({ server, admin, readOptions }))?.conf ?? new Map();
}

/**
 * Summarizes the servers' reports, which start with the newest list.
 * @param saved an earlier summary, for the servers that are down
 */
export function summarizeReports(
  reported: ReadonlyMap<number, ReportedSettings>,
  saved: ReportSummary | undefined,
  keepsSaved = false,
): ReportSummary | undefined {
  const reports = [...reported.values()];
  const [newest] = reports;
  if (!newest) return saved;
  const wildcards = [...reported].flatMap(([id, { conf }]) => {
    const { host = '' } = collectLines(conf).get(id) ?? {};
    return isWildcardAddress(host) ? [[id, host] as const] : [];
  });
  const kept = Object.entries(saved?.wildcards ?? {}).filter(([id]) => !reported.has(Number(id)));
  // On the way past a gone host, a new voter may be an observer or unlisted for a while.
  const earlier = keepsSaved ? (saved?.lines ?? []) : [];
  const lines = collectLines([...earlier, ...reports.flatMap(({ conf }) => [...conf])]);
  return {
    lines: [...lines].map(([id, line]) => [`server.${id}`, formatServerLine(line)]),
    version: listVersionOf(newest.conf).toString(16),
    tickTime: Number(newest.conf.get('tickTime')),
    wildcards: Object.fromEntries([...kept, ...wildcards]),
    clientPort: Number(newest.conf.get('clientPort')),
    secureClientPort: Number(newest.conf.get('secureClientPort')),
  };
}
