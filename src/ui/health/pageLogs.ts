import * as l10n from '../../base/l10n';
import { formatTime, MINUTE_MS } from '../../domain/common/time';
import type { Report } from '../../domain/findings/finding';
import { LOG_SYSTEM } from '../../domain/health/logs/logFindings';
import { presenceOf } from '../../domain/health/monitoring/ensembleModel';
import type { EnsembleSample } from '../../domain/health/monitoring/ensembleSample';
import type { ServerObservations } from '../../domain/health/monitoring/observations';
import { reportServerLogs, type ServerLogs } from '../../services/health/check/serverLogs';

const MAX_AGE_MS = 15 * MINUTE_MS;
/** Samples lag behind the logs, so a server seen to rejoin this soon may have done so before the read. */
const REJOIN_MS = 15_000;

/** The logs that a Health page has read. They explain one incident, never the next. */
export class PageLogs {
  private readonly at = Date.now();
  private states: readonly string[] | undefined;

  constructor(
    private readonly logs: ServerLogs,
    sample: EnsembleSample | undefined,
  ) {
    this.states = sample && listStates(sample);
  }

  /** False if every attempt failed, or returned something other than a ZooKeeper log. */
  get wereRead(): boolean {
    return this.logs.logs.some(({ problem }) => problem === undefined);
  }

  /** Says when the logs were read and, if the page's report shows no problem in them, says that too. */
  summarize({ findings, notChecked }: Report): string {
    const time = formatTime(this.at, Date.now());
    // A message is left out of the report if another finding already covers its fault.
    const hasResult =
      [...findings, ...notChecked].some(({ system }) => system === LOG_SYSTEM) ||
      findings.some(({ severity, quotes = [] }) => severity !== 'info' || quotes.length > 0);
    return hasResult
      ? l10n.t('logs read at {0}', time)
      : l10n.t('no known problem in the logs read at {0}', time);
  }

  /** Whether the logs are recent, and the same servers are serving as when they were read. */
  describes(sample: EnsembleSample): boolean {
    const ageMs = Date.now() - this.at;
    const states = listStates(sample);
    this.states ??= states;
    if (ageMs < REJOIN_MS && this.states.every((state) => states.includes(state))) {
      this.states = states;
    }

    return this.states.join() === states.join() && ageMs < MAX_AGE_MS;
  }

  /** Adds the causes to the servers' report. Without one, it reports on the logs alone. */
  explain(
    live: Report | undefined,
    sample: EnsembleSample | undefined,
    plannedStops?: ServerObservations['plannedStops'],
  ): Report {
    const report = reportServerLogs(this.logs, live, this.at, sample, plannedStops);
    // A command that fails says nothing about the servers, so it must not change their verdict.
    const notChecked = report.notChecked.map((gap) =>
      live && !live.notChecked.includes(gap) ? { ...gap, isEssential: false } : gap,
    );
    return { ...report, notChecked, passed: live?.passed ?? [] };
  }
}

/** Lists only the servers that work: one that keeps restarting fails differently at each sample. */
const listStates = (sample: EnsembleSample): string[] =>
  sample.members.flatMap((member) => {
    const { state } = presenceOf(member, sample);
    return state === 'serving' || state === 'standalone' ? [`${member.address} ${state}`] : [];
  });
