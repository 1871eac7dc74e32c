import { type Disposable, toDisposable } from '../../../base/disposable';
import { Emitter } from '../../../base/event';
import { isProblems } from '../../../domain/common/problem';
import type { Report } from '../../../domain/findings/finding';
import { advanceBaseline, type Baseline } from '../../../domain/health/monitoring/baseline';
import { findDepartures } from '../../../domain/health/monitoring/details';
import { memberAt, sampleOf } from '../../../domain/health/monitoring/ensembleSample';
import {
  type Departure,
  knownValue,
  type ServerDetails,
  type ServerObservations,
} from '../../../domain/health/monitoring/observations';
import type { Episode } from '../../../domain/health/rules/episodes';
import { hasStartedRejecting } from '../../../domain/health/rules/server/connections';
import { checkServers } from '../../../domain/health/rules/serverRules';
import { gatewayOf } from '../../../domain/znodes/connection/addressMap';
import { ROOT } from '../../../domain/znodes/path';
import { parseConnectString } from '../../../zk/api/connectString';
import { ZkError } from '../../../zk/api/errors';
import { isAllLocal, isForwardable } from '../../../zk/api/sharesServer';
import { readDetails } from '../monitor/details';
import type { EnsembleSampler } from '../monitor/sampler';
import type { SelfReportScope } from '../monitor/selfReports';
import { noteServerClock } from '../monitor/serverClock';
import { whileWaiting } from './whileWaiting';

/** How often the details of a server are reread while the check is held. */
export const DETAILS_INTERVAL_MS = 30_000;

const MAX_DEPARTURES = 1_000;
const MAX_SCANS = 20;

const checks = new WeakMap<EnsembleSampler, LiveCheck>();

/** The server rules' findings for one connection, shared by everything that shows them. */
export class LiveCheck {
  private readonly changed = new Emitter<Report>();
  private readonly details = new Map<string, ServerDetails>();
  private departures: readonly Departure[] = [];
  private rootAcl: ServerObservations['rootAcl'];
  private scans: readonly { from: number; to: number }[] = [];
  private scannedReplyBytes = 0;
  private baseline: Baseline | undefined;
  private episodes: readonly Episode[] = [];
  private readonly runs = new Set<{ readonly from: number }>();
  private hasRecalled = false;
  private cached: Report | undefined;
  private inFlight: Promise<boolean> | undefined;
  private holders = 0;

  /** Fires after every sample, and after the details were reread. */
  readonly onDidChange = this.changed.event;

  /** Returns the sampler's check, which lives as long as the sampler. */
  static of(sampler: EnsembleSampler): LiveCheck {
    const check = checks.get(sampler) ?? new LiveCheck(sampler);
    checks.set(sampler, check);
    return check;
  }

  private constructor(private readonly sampler: EnsembleSampler) {
    sampler.onDidSample(({ sample }) => {
      this.baseline = advanceBaseline(this.baseline, sample);
      this.update();
      // It rejects only when the sampler is disposed.
      if (this.holders > 0 && !this.inFlight) {
        this.refreshDetails(DETAILS_INTERVAL_MS, 'due').catch(() => {});
      }
    });
  }

  get observations(): ServerObservations {
    const { readings, ownSession, ownExpirations } = this.sampler;
    return {
      samples: readings.map(({ sample }) => sample),
      details: new Map(this.details),
      ownSession,
      ownExpirations,
      departures: this.departures,
      rootAcl: this.rootAcl,
      scans: this.scans,
      maxBuffer: this.sampler.client.maxBuffer,
      scannedReplyBytes: this.scannedReplyBytes,
      baseline: this.baseline,
      plannedStops: this.sampler.plannedStops,
      isForwardable: isForwardable(this.sampler.route),
      isAllLocal: isAllLocal(this.sampler.route),
      isTunneled: gatewayOf(this.sampler.route.addressMap) !== undefined,
    };
  }

  /** The findings as of the latest sample. Before the first sample, nothing is checked. */
  get report(): Report {
    if (this.cached) return this.cached;

    const keepSince = Math.min(...[...this.runs].map(({ from }) => from));
    const { episodes, ...report } = checkServers(this.observations, {
      episodes: this.episodes,
      keepSince,
    });
    this.episodes = episodes;
    return (this.cached = report);
  }

  /** Forgets no episode from now until the returned object is disposed, however long that takes. */
  keepEpisodes(): Disposable {
    const run = { from: this.sampler.readOptions.now() };
    this.runs.add(run);
    return toDisposable(() => this.runs.delete(run));
  }

  /** Compares the next sample with what an earlier check saved. Only the first call counts. */
  recall(saved: Baseline | undefined): void {
    if (!this.hasRecalled) this.baseline = saved ?? this.baseline;
    this.hasRecalled = true;
  }

  /** Keeps sampling, and rereading the details, until the returned object is disposed. */
  hold(): Disposable {
    const sampling = this.sampler.hold();
    this.holders++;
    return toDisposable(() => {
      this.holders--;
      sampling.dispose();
    });
  }

  /**
   * Rereads the details of the responding servers, after any read in flight.
   * @param maxAgeMs newer details are kept, unless a server has since begun to reject connections,
   *   or its AdminServer to answer
   * @param scope the servers to open a short session on afterward, if any
   * @returns whether any session was due
   */
  async refreshDetails(maxAgeMs = 0, scope?: SelfReportScope): Promise<boolean> {
    const { sampler } = this;
    while (this.inFlight) {
      // Probe results appear only in the next sample, so take it before the caller reads the report.
      if (await this.inFlight) await sampler.sampleNow();
    }

    // One after the other, so that we don't take two of a responsive server's connections.
    const reading = this.readAll(maxAgeMs).then(() => scope && sampler.readSelfReports(scope));
    this.inFlight = whileWaiting(reading, () => sampler.sampleNow())
      .then(async (hasProbed) => {
        // Wait for any sample in flight, because it may lack the probe results.
        if (hasProbed) await sampler.wake();
        return hasProbed === true;
      })
      .finally(() => (this.inFlight = undefined));
    return this.inFlight;
  }

  /** Takes a sample and runs the probes that it calls for, so that the report has their results. */
  async observe(): Promise<void> {
    await this.sampler.sampleNow();
    // A long check keeps its client lists recent enough to name the clients that expire.
    if (await this.refreshDetails(DETAILS_INTERVAL_MS, 'due')) await this.sampler.sampleNow();
  }

  /** Runs a scan and remembers when, so that its reads aren't taken for the ensemble's load. */
  async trackScan<T>(scan: () => Promise<T>): Promise<T> {
    const { now } = this.sampler.readOptions;
    const period = { from: now(), to: Infinity };
    this.scans = [...this.scans, period].slice(-MAX_SCANS);
    try {
      return await scan();
    } finally {
      period.to = now();
    }
  }

  /**
   * Records that a scan has found the cause of the large replies so far, or that it is gone. A
   * server remembers its largest reply until it restarts, and the scan's own replies count too.
   */
  async markScanned(): Promise<void> {
    const { members } = (await this.sampler.sampleNow()).sample;
    const sizes = members.map((member) => sampleOf(member)?.lifetime.maxReplyBytes ?? 0);
    this.scannedReplyBytes = Math.max(0, ...sizes);
    this.update();
  }

  /** Reads all servers together, so that their client lists and settings can be compared. */
  private async readAll(maxAgeMs: number): Promise<void> {
    const { servers, admin, readOptions, latest } = this.sampler;
    const answering = servers.flatMap((server) => {
      const sample = sampleOf(memberAt(latest?.sample, server.address));
      return sample ? [{ server, sample, previous: this.details.get(server.address) }] : [];
    });
    const now = readOptions.now();
    const { samples } = this.observations;
    // A client list from before the rejections can't name the host that causes them.
    const isDue = answering.some(
      ({ server, previous }) =>
        !previous ||
        now - previous.at >= maxAgeMs ||
        (admin.has(server) && previous.adminServer === undefined) ||
        hasStartedRejecting(samples, server.address, previous.at),
    );
    if (!isDue) return;

    const { client } = this.sampler;
    const { connectedAt } = client;
    const read = await Promise.all(
      answering.map(async ({ server, ...known }) => {
        return [server.address, await readDetails(server, admin, readOptions, known)] as const;
      }),
    );
    if (read.some(([, { adminServer }]) => adminServer)) this.rootAcl = await this.readRootAcl();

    const sessions = read.flatMap(([, { clients }]) => knownValue(clients) ?? []);
    noteServerClock(client, connectedAt, sessions);

    const before = new Map(this.details);
    for (const [address, details] of read) this.details.set(address, details);

    const departures = findDepartures(before, this.details);
    this.departures = [...this.departures, ...departures].slice(-MAX_DEPARTURES);
    this.update();
  }

  private async readRootAcl(): Promise<ServerObservations['rootAcl']> {
    const { client, route, readOptions } = this.sampler;
    const address = parseConnectString(route.connectString);
    if (isProblems(address)) return undefined;
    if (address.chroot !== '') return 'chroot';
    if (client.state.kind !== 'connected') return this.rootAcl;
    try {
      const signal = AbortSignal.timeout(readOptions.timeoutMs);
      return (await client.getAcl?.(ROOT, { signal }))?.acl;
    } catch (error) {
      // An ACL that hides itself from us grants `world:anyone` nothing that matters.
      return ZkError.is(error, 'NoAuth') ? [] : this.rootAcl;
    }
  }

  private update(): void {
    this.cached = undefined;
    this.changed.fire(this.report);
  }
}
