import { type Disposable, DisposableStore } from '../../base/disposable';
import * as l10n from '../../base/l10n';
import { formatTime, HOUR_MS } from '../../domain/common/time';
import {
  chooseNextStep,
  describeProblemCounts,
  describeVerdict,
  findLeadingProblem,
  hasSaid,
} from '../../domain/findings/answer';
import type { Finding, RemedyStep, Report } from '../../domain/findings/finding';
import { distinctFindings, mergeReports, verdictOf } from '../../domain/findings/report';
import { groupGaps } from '../../domain/findings/reportText';
import type { Band } from '../../domain/health/charts/bands';
import { type ChartId, CHARTS, defineChart } from '../../domain/health/charts/charts';
import { formatRowsAsCsv } from '../../domain/health/charts/csv';
import { markersBetween, type ChartMarker } from '../../domain/health/charts/markers';
import { type ChartRow, packRows, Rows } from '../../domain/health/charts/rows';
import {
  needsOwnAddresses,
  isPartialView,
  remarkOnUnchecked,
} from '../../domain/health/monitoring/coverage';
import { modelEnsemble } from '../../domain/health/monitoring/ensembleModel';
import {
  hasContact,
  hasTurnedShared,
  isSimulated,
} from '../../domain/health/monitoring/ensembleSample';
import type { Reading } from '../../domain/health/monitoring/ensembleWindow';
import type { ServerObservations } from '../../domain/health/monitoring/observations';
import { missingVoters } from '../../domain/health/rules/claims/allPresent';
import { displayName } from '../../domain/znodes/displayName';
import type { Chart } from '../../protocol/charts';
import type { HealthState, HealthStatus, ToHealthPage } from '../../protocol/health';
import type { LiveCheck } from '../../services/health/check/liveCheck';
import type { ServerLogs } from '../../services/health/check/serverLogs';
import { PageLogs } from './pageLogs';
import { PageScan, type ScanTask } from './scan';
import { describeServers, listMembers, tabulatePercentiles } from './servers';
import { buildTiles } from './tiles';

/** An open connection's samples and live findings. */
export interface HealthSource {
  readonly sampler: { readonly readings: readonly Reading[] } & Pick<
    ServerObservations,
    'plannedStops'
  >;
  readonly check: Pick<LiveCheck, 'report' | 'observations' | 'hold' | 'onDidChange'>;
}

/** A plan file that the ensemble is compared with. */
export interface AttachedPlan {
  readonly uri: string;
  readonly file: string;
  readonly bands: readonly Band[];
  /** Why the plan is unusable, if it is. */
  readonly problem?: string;
  /** Runs the plan's rules. If the plan is unusable, the report says why. */
  readonly check: (observations: ServerObservations) => Report;
}

interface ConnectionDescription extends Pick<HealthStatus, 'connection' | 'hasServers'> {
  readonly name: string;
}

export interface HealthControllerContext {
  readonly connectionId: string;
  /** Returns the connection's current name and state. */
  readonly describeConnection: () => ConnectionDescription;
  readonly scan: ScanTask;
  /** The application findings that the tree keeps current. They show without a scan. */
  readonly treeFindings?: () => readonly Finding[];
  readonly getLimitReport?: () => Report | undefined;
  readonly getRollout?: () => HealthStatus['rollout'];
  /** Whether the user may be looking. If not, sampling pauses until `resume`. */
  readonly isInUse: () => boolean;
  readonly post: (message: ToHealthPage) => void;
  /** Gets every status, even while the page is hidden. */
  readonly onStatus?: (status: HealthStatus, isPaused: boolean) => void;
}

/** The result of all checks, as the page shows it. */
interface Assessment {
  readonly report: Report;
  /** Whether it is too early for a verdict, because a sample or a scan is still to come. */
  readonly isWaiting: boolean;
}

const MAX_MARKERS = 200;
/** A short visit to another window leaves no gap in the samples. */
const PAUSE_AFTER_MS = 30_000;

/**
 * The state of one Health page: an hour of samples and events, the findings, and the attached plan.
 * Sampling continues while the tab is hidden, but not while the window is in the background.
 */
export class HealthController implements Disposable {
  readonly scan: PageScan;
  private rows = new Rows();
  private markers: readonly ChartMarker[] = [];
  private source: HealthSource | undefined;
  private following = new DisposableStore();
  private latest: Reading | undefined;
  private lastContact: Reading | undefined;
  private plan: AttachedPlan | undefined;
  private logs: PageLogs | undefined;
  private isVisible = true;
  /** Undefined while paused. */
  private sampling: Disposable | undefined;
  private unusedSince: number | undefined;
  /** The time of the last sample before a pause. It proves nothing about the present. */
  private staleAt: number | undefined;
  private rolloutResult: 'notShown' | 'shown' | 'outdated' = 'notShown';

  constructor(private readonly context: HealthControllerContext) {
    this.scan = new PageScan(context.scan, () => this.postStep(undefined));
  }

  get csv(): string {
    return formatRowsAsCsv(this.rows, this.markers);
  }

  get state(): HealthState {
    return { connectionId: this.context.connectionId, planUri: this.plan?.uri ?? '' };
  }

  /** Switches to another source. Every reconnect creates a new one; a past state has none. */
  follow(source: HealthSource | undefined): void {
    if (source?.sampler === this.source?.sampler) return this.resume();
    this.pause();
    this.following.dispose();
    this.following = new DisposableStore();
    this.source = source;
    if (source) {
      for (const reading of source.sampler.readings) this.record(reading);

      const onDidChange = (): void => {
        const reading = source.sampler.readings.at(-1);
        if (reading) this.pauseIfUnused(reading.sample.at);
        if (!reading || !hasTurnedShared(this.latest?.sample, reading.sample)) {
          return this.postStep(reading && this.record(reading));
        }

        // The charts so far have shown the numbers of several servers as those of one.
        this.rows = new Rows();
        this.record(reading);
        this.postSnapshot();
      };

      this.following.add(source.check.onDidChange(onDidChange));
      this.sampling = source.check.hold();
    }

    this.postSnapshot();
  }

  /** Drops the page's past, which must not show once its connection's ID means other servers. */
  forget(): void {
    this.rows = new Rows();
    this.markers = [];
    this.latest = undefined;
    this.lastContact = undefined;
    this.logs = undefined;
    this.postSnapshot();
  }

  /** Updates the page, and samples again at once if it is paused but needed. */
  resume(): void {
    if (this.isNeeded) {
      this.unusedSince = undefined;
      this.sampling ??= this.source?.check.hold();
    }

    this.postStep(undefined);
  }

  /** A hidden page gets no updates, so it needs the full state when it is shown again. */
  setVisible(isVisible: boolean): void {
    if (isVisible === this.isVisible) return;
    this.isVisible = isVisible;
    this.postSnapshot();
  }

  attach(plan: AttachedPlan | undefined): void {
    this.plan = plan;
    this.postSnapshot();
  }

  /** Adds what the logs say to the findings, for as long as they describe the servers. */
  explain(logs: ServerLogs): void {
    this.logs = new PageLogs(logs, this.source?.sampler.readings.at(-1)?.sample);
    this.resume();
  }

  /** Sends the full state, which a page needs whenever it has loaded. */
  postSnapshot(): void {
    const status = this.updateStatus();
    if (!this.isVisible) return;
    this.context.post({
      type: 'snapshot',
      state: this.state,
      charts: describeCharts(),
      rows: packRows(this.rows.all),
      bands: this.plan?.bands ?? [],
      status,
    });
  }

  dispose(): void {
    this.isVisible = false;
    this.pause();
    this.source = undefined;
    this.following.dispose();
    this.scan.dispose();
  }

  private get isPaused(): boolean {
    return this.source !== undefined && !this.sampling;
  }

  private get isNeeded(): boolean {
    const rollout = this.context.getRollout?.();
    return isRolling(rollout) || this.scan.state === 'running' || this.context.isInUse();
  }

  private pauseIfUnused(now: number): void {
    this.unusedSince = this.isNeeded ? undefined : (this.unusedSince ?? now);
    if (now - (this.unusedSince ?? now) < PAUSE_AFTER_MS) return;
    this.pause();
    this.staleAt = now;
  }

  private pause(): void {
    this.sampling?.dispose();
    this.sampling = undefined;
  }

  private postStep(row: ChartRow | undefined): void {
    this.scan.handOver(this.context.treeFindings?.() ?? []);
    const status = this.updateStatus();
    if (this.isVisible) this.context.post({ type: 'step', row, status });
  }

  private updateStatus(): HealthStatus {
    const status = this.buildStatus();
    this.context.onStatus?.(status, this.isPaused);
    return status;
  }

  /** Adds a reading to the charts. Returns undefined if it is not new. */
  private record(reading: Reading): ChartRow | undefined {
    const row = this.rows.add(reading);
    if (row === undefined) return undefined;

    const { plannedStops } = this.source?.sampler ?? {};
    const added = markersBetween(this.latest, reading, this.lastContact, plannedStops);
    this.markers = [...this.markers, ...added]
      .filter(({ at }) => at >= row.at - HOUR_MS)
      .slice(-MAX_MARKERS);
    this.latest = reading;
    if (hasContact(reading.sample)) this.lastContact = reading;
    if (!this.logs?.describes(reading.sample)) this.logs = undefined;
    return row;
  }

  private buildStatus(): HealthStatus {
    const { name, connection, hasServers: isSaved } = this.context.describeConnection();
    const { source, scan, markers, latest } = this;
    const current = source?.sampler.readings.at(-1);
    // A saved connection can lead to a sandbox too, as in the sample.
    const hasServers = isSaved && !isSimulated(this.lastContact?.sample);

    const assessment = this.assess(connection, current);
    const { report } = assessment;
    const rollout = this.context.getRollout?.();
    const findings = isRolling(rollout) ? withoutRolloutEffects(report.findings) : report.findings;

    return {
      ...this.buildHeadline({ name, connection, hasServers }, assessment, current),
      isPartialView: isPartialView(current?.sample),
      needsAddresses: hasServers && !assessment.isWaiting && needsOwnAddresses(current?.sample),
      connection,
      hasServers,
      scan: scan.state,
      rollout: this.chooseRollout(rollout, current),
      tiles: buildTiles(source?.sampler.readings ?? [], findings),
      claims: report.claims ?? [],
      findings,
      notChecked: groupGaps(report.notChecked),
      servers: describeServers(this.rows.servers, latest?.sample),
      members: current ? listMembers(current) : [],
      markers,
      percentiles: tabulatePercentiles(latest?.sample),
    };
  }

  /** A complete rollout's green result fills the page, so a later outage takes its place for good. */
  private chooseRollout(rollout: HealthStatus['rollout'], current: Reading | undefined) {
    if (rollout?.ending !== 'done') {
      this.rolloutResult = 'notShown';
      return rollout;
    }

    const isOut = isVoterOut(current);
    if (this.rolloutResult === 'notShown' && !isOut) this.rolloutResult = 'shown';
    else if (this.rolloutResult === 'shown' && isOut) this.rolloutResult = 'outdated';
    return this.rolloutResult === 'shown' ? rollout : undefined;
  }

  /** Merges the reports on the servers and the znodes, and decides whether they allow a verdict. */
  private assess(connection: HealthStatus['connection'], current: Reading | undefined): Assessment {
    const serverReports = this.collectServerReports(current);
    const znodeReports = isOpen(connection) ? [this.buildZnodeReport()] : [];
    const merged = mergeReports(...serverReports, ...znodeReports);
    if (connection !== 'live') return { report: merged, isWaiting: this.scan.state === 'running' };

    // A clean scan says nothing about servers that can't be reached.
    const areServersUnknown = verdictOf(mergeReports(...serverReports)) === 'unknown';
    const report = areServersUnknown ? { ...merged, passed: [] } : merged;
    const isSettling =
      areServersUnknown &&
      verdictOf(report) === 'unknown' &&
      report.claims?.some(({ isPending }) => isPending) === true;
    const isStale = !current || current.sample.at === this.staleAt;
    return { report, isWaiting: isStale || isSettling };
  }

  /** Returns the reports of the live check with the logs, of the plan, and of the limits. */
  private collectServerReports(current: Reading | undefined): Report[] {
    const { source, logs, plan } = this;
    const reports = source && current ? [source.check.report] : [];
    if (logs) {
      const plannedStops = source?.check.observations.plannedStops;
      reports[0] = logs.explain(reports[0], current?.sample, plannedStops);
    }

    if (source && current && plan) reports.push(plan.check(source.check.observations));

    const limits = current && !isPartialView(current.sample) && this.context.getLimitReport?.();
    // The limits may be a few samples old, so they can't vouch for the servers.
    if (limits) reports.push({ ...limits, passed: [] });
    return reports;
  }

  /** Returns the scan's report, with the findings of the tree added. */
  private buildZnodeReport(): Report {
    const { report } = this.scan;
    const findings = distinctFindings([report.findings, this.context.treeFindings?.() ?? []]);
    return { ...report, findings };
  }

  /** Builds the top of the page: the verdict, the next step, and the facts behind them. */
  private buildHeadline(
    { name, connection, hasServers }: ConnectionDescription,
    assessment: Assessment,
    current: Reading | undefined,
  ): Pick<
    HealthStatus,
    'tone' | 'title' | 'isChecking' | 'isSample' | 'unchecked' | 'nextStep' | 'facts'
  > {
    const { report, isWaiting } = assessment;
    const hasVerdict = isOpen(connection) && !isWaiting;
    const verdict = isOpen(connection)
      ? this.describeAssessment(assessment)
      : l10n.t('not connected');
    // A connection is often named after its first host, which would read as the one at fault.
    const isAboutServers = hasVerdict && !!findLeadingProblem(report)?.servers?.length;
    const unchecked = isWaiting ? undefined : remarkOnUnchecked(current?.sample);
    const counts = isWaiting ? undefined : describeProblemCounts(report);

    return {
      tone: isWaiting ? 'unknown' : verdictOf(report),
      title: isAboutServers ? verdict : l10n.t('{0}: {1}', displayName(name), verdict),
      isChecking: isOpen(connection) && isWaiting && !this.isPaused,
      isSample: isSimulated(current?.sample),
      unchecked: unchecked && !hasSaid(verdict, unchecked) ? unchecked : undefined,
      nextStep: hasVerdict ? chooseNextStep(report, this.suggestLogs(hasServers)) : undefined,
      facts: isOpen(connection)
        ? [...(counts === undefined ? [] : [counts]), ...this.listFacts(current, report)]
        : [l10n.t('The data on this page is out of date.')],
    };
  }

  /** Returns the verdict, or the reason why there is none yet. */
  private describeAssessment({ report, isWaiting }: Assessment): string {
    if (!isWaiting) return describeVerdict(report);
    return this.isPaused
      ? l10n.t('paused while the window is in the background')
      : l10n.t('checking…');
  }

  /** Returns the step that reads the logs, unless there are none or they have been read. */
  private suggestLogs(hasServers: boolean): RemedyStep | undefined {
    if (!hasServers || this.logs?.wereRead) return undefined;
    return { text: l10n.t('Read Server Logs'), asksForLog: true };
  }

  private listFacts(current: Reading | undefined, report: Report): string[] {
    const { plan, scan } = this;
    const isStaged =
      isSimulated(current?.sample) && report.findings.some(({ system }) => system === 'solr');
    return [
      ...(isStaged ? [l10n.t('The sample’s Solr is broken on purpose')] : []),
      ...(current ? [l10n.t('Updated {0}', formatTime(current.sample.at, Date.now()))] : []),
      ...(scan.summary === undefined ? [] : [scan.summary]),
      ...(this.logs?.wereRead ? [this.logs.summarize(report)] : []),
      ...(plan ? [plan.problem ?? l10n.t('compared with {0}', plan.file)] : []),
    ];
  }
}

function isOpen(connection: HealthStatus['connection']): boolean {
  return connection === 'live' || connection === 'past';
}

function isRolling(rollout: HealthStatus['rollout']): boolean {
  return rollout !== undefined && rollout.ending === undefined;
}

function isVoterOut(current: Reading | undefined): boolean {
  const model = current && modelEnsemble(current.sample);
  return model !== undefined && (!model.hasQuorum || missingVoters(model).length > 0);
}

/** Drops the findings that a rollout is expected to cause, except for errors. */
function withoutRolloutEffects(findings: readonly Finding[]): Finding[] {
  return findings.filter(
    ({ isRolloutEffect, severity }) => severity === 'error' || !isRolloutEffect,
  );
}

/** Returns the chart definitions, with titles and hints about how the values are measured. */
function describeCharts(): Chart[] {
  const texts: Record<ChartId, readonly [title: string, hint: string]> = {
    writes: [l10n.t('Writes'), l10n.t('Writes per second, by server.')],
    reads: [l10n.t('Reads'), l10n.t('Reads per second, without pings.')],
    writeTime: [
      l10n.t('Mean write latency'),
      l10n.t(
        'The server measures this, so it leaves out the network to the client. Each point is the mean since the previous sample.',
      ),
    ],
    readTime: [
      l10n.t('Mean read latency'),
      l10n.t(
        'The server measures this, and counts pings as reads. Each point is the mean since the previous sample.',
      ),
    ],
    fsyncTime: [
      l10n.t('Mean fsync time'),
      l10n.t(
        'The time to flush the transaction log to disk. Each point is the mean since the previous sample.',
      ),
    ],
    batch: [
      l10n.t('Transactions per fsync'),
      l10n.t(
        'How many transactions share one flush to disk. Each point is the mean since the previous sample.',
      ),
    ],
    outstanding: [
      l10n.t('Outstanding requests'),
      l10n.t('The requests that were waiting for an answer at the time of each sample.'),
    ],
    connections: [l10n.t('Connections'), l10n.t('Includes this window’s connections.')],
    // `DataTree` stores the root under both "" and "/".
    znodes: [l10n.t('Znodes'), l10n.t('ZooKeeper counts the root twice.')],
    dataBytes: [l10n.t('Data'), l10n.t('Paths and data of all znodes. Heap usage is higher.')],
    elections: [
      l10n.t('Elections'),
      l10n.t('The elections that the server took part in since the previous sample.'),
    ],
  };
  return CHARTS.map((id) => {
    const [title, hint] = texts[id];
    const { unit, total } = defineChart(id);
    return { id, title, hint, unit, hasTotal: !!total, isRare: id === 'elections' };
  });
}
