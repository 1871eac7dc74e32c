/**
 * The claims decide whether an ensemble works, and logs explain why it doesn't. Only a fault that no
 * claim covers becomes a finding of its own. Without a live check, the end of each log decides.
 */

import * as l10n from '@vscode/l10n';
import { sumOf } from '../../common/arithmetic';
import { formatCount } from '../../common/numbers';
import { formatTime, HOUR_MS, MINUTE_MS } from '../../common/time';
import type { Finding, LogQuote, NotChecked, Report } from '../../findings/finding';
import { mergeReports } from '../../findings/report';
import { mergeSteps } from '../../findings/rule';
import { CLAIM_MS, CRASH_LOOP_STARTS, EVENT_MS } from '../../findings/thresholds';
import { displayName } from '../../znodes/displayName';
import { quoteLine } from './logLine';
import { type LogMessage, MESSAGE_KINDS, remedyOf } from './logMessage';
import type { EntryGroup, ProgramLog, RawLine, ScannedLog } from './logScanner';
import { LOG_MESSAGES } from './messageTable';

/** A check of the running servers. */
export interface LiveReport {
  readonly report: Report;
  /** When it ended, in milliseconds since the epoch. */
  readonly now: number;
}

interface Sighting extends EntryGroup {
  readonly log: ProgramLog;
}

/** A known message, in the logs that have it. */
interface Case {
  readonly message: LogMessage;
  readonly sightings: readonly Sighting[];
}

const SYSTEM = 'log';
const ECHO_LINES = 60;
const RANKED = MESSAGE_KINDS.flatMap((kind) => LOG_MESSAGES.filter((one) => one.kind === kind));

/** Judges the last run in each log. With `live`, the result also has that report, explained. */
export function reportLogs(scanned: readonly ScannedLog[], live?: LiveReport): Report {
  const logs = scanned.flatMap(({ programs }) => programs);
  const all = RANKED.map((message) => ({
    message,
    sightings: logs.flatMap((log) => withLog(log.known.get(message), log)),
  })).filter(({ sightings }) => sightings.length > 0);
  const current = narrow(all, (sighting, message) => isCurrent(sighting, message, live));
  const down = logs.filter((log) => !works(log, live));

  const liveFindings = live?.report.findings ?? [];
  const reasons = liveFindings.map((finding) => findReason(finding, current));
  const explained = liveFindings.map((finding, index) => explain(finding, reasons[index], down));
  const hasOutage = liveFindings.some(isOutage);
  // If no claim reports that a server is down, its log does.
  const root =
    hasOutage || down.length === 0
      ? undefined
      : (current.find(explainsOutage) ?? current.find(({ message }) => endsOnRecovery(message)));
  const own = narrow(
    current.filter(
      (one) =>
        !reasons.includes(one) &&
        !liveFindings.some((finding) => isSameFault(finding, one.message)),
    ),
    ({ log }, message) => {
      if (message.defersToLive && live?.report.passed.some(({ rule }) => rule === message.rule))
        return false;
      if (message === root?.message || !endsOnRecovery(message)) return true;
      if (log.markers.server) return message.kind === 'fatal' && down.includes(log);
      return !(hasOutage && message.kind === 'symptom');
    },
  );
  const faults = [
    ...own.map((one) => describeCase(one, down)),
    ...logs.flatMap((log) => describeCrashLoop(log, live)),
  ];
  const isExplained = hasOutage || faults.length > 0;
  const errors = isExplained ? [] : describeLastError(logs, down, live);
  const shown = [...own, ...reasons].map((one) => one?.message);
  const others = all.filter(({ message }) => !shown.includes(message));
  const report = {
    findings: [...faults, ...errors, ...describeOthers(others, logs, errors.length === 0)],
    notChecked: [
      ...scanned.flatMap(describeProblem),
      ...(live || isExplained ? [] : down.map(describeUnproven)),
    ],
    passed: logs.length > 0 ? [{ system: SYSTEM, rule: 'messages' }] : [],
  };
  return live
    ? mergeReports({ ...live.report, findings: explained }, report)
    : mergeReports(report);
}

const withLog = (group: EntryGroup | undefined, log: ProgramLog): Sighting[] =>
  group ? [{ ...group, log }] : [];

const narrow = (
  cases: readonly Case[],
  keep: (sighting: Sighting, message: LogMessage) => boolean,
): Case[] =>
  cases.flatMap(({ message, sightings }) => {
    const kept = sightings.filter((sighting) => keep(sighting, message));
    return kept.length > 0 ? [{ message, sightings: kept }] : [];
  });

const isOutage = ({ isOutage: is = false, severity }: Finding): boolean =>
  is && severity !== 'info';

const isSerious = ({ kind }: LogMessage): boolean => kind === 'fatal' || kind === 'error';

const explainsOutage = ({ message }: Case): boolean => message.explainsOutage ?? isSerious(message);

const endsOnRecovery = (message: LogMessage): boolean =>
  message.endsOnRecovery ?? (message.kind === 'fatal' || message.kind === 'symptom');

const lastStart = ({ starts }: ProgramLog): number => starts.at(-1)?.line ?? 0;

const lastSignOfLife = ({ markers: { ready = 0, working = 0 } }: ProgramLog): number =>
  Math.max(ready, working);

/** Whether the claims confirm that the servers work, or else the log ends that way. */
function works(log: ProgramLog, live: LiveReport | undefined): boolean {
  const statuses = (live?.report.claims ?? [])
    .filter(({ id }) => id === 'serving' || id === 'all-present')
    .map(({ status }) => status);
  if (log.markers.server && statuses.includes('confirmed') && !statuses.includes('violated'))
    return true;
  const fatal = [...log.known].map(([{ kind }, { line }]) => (kind === 'fatal' ? line : 0));
  return lastSignOfLife(log) > Math.max(lastStart(log), log.markers.stopped ?? 0, ...fatal);
}

/** Whether a time is just before `now`. Servers often log in UTC without saying so. */
function isRecent(at: number | undefined, now: number, withinMs = EVENT_MS): boolean {
  if (at === undefined) return false;
  const asUtc = at - new Date(at).getTimezoneOffset() * MINUTE_MS;
  return [at, asUtc].some((time) => Math.abs(now - time) < withinMs);
}

/** Whether a message describes the present, rather than routine or history. */
function isCurrent(sighting: Sighting, message: LogMessage, live: LiveReport | undefined): boolean {
  const { log } = sighting;
  const isUp = works(log, live);
  const last = message.threshold && isUp ? sighting.burst : { ...sighting, at: sighting.lastAt };
  if (!last || last.line < lastStart(log)) return false;
  if (message.kind === 'noise' || isEcho(sighting, message) || isAftermath(log, message))
    return false;
  const isOver = last.line < (log.markers.ready ?? 0);
  if (isOver && endsOnRecovery(message)) return false;
  if (message.isDamage && log.markers.server && !isOver) return true;
  // A working server doesn't log that its peer is back. It only stops complaining.
  const isAboutPeer = isUp && log.markers.server !== undefined && endsOnRecovery(message);
  if (live && isRecent(last.at, live.now, isAboutPeer ? CLAIM_MS : EVENT_MS)) return true;
  // A server that died long ago is still down for the reason at the end of its log.
  if (live && (isUp || isOver || (!log.markers.server && isConfirmed(live)))) return false;
  return (isSerious(message) && !isOver) || (log.endAt ?? 0) - (last.at ?? Infinity) < HOUR_MS;
}

const isConfirmed = ({ report: { claims = [] } }: LiveReport): boolean =>
  claims.some(({ status }) => status === 'confirmed') &&
  !claims.some(({ status }) => status === 'violated');

/** Whether a general message only repeats a specific cause that was logged next to it. */
function isEcho({ log, line }: Sighting, message: LogMessage): boolean {
  if (!message.isGeneral) return false;
  return LOG_MESSAGES.slice(0, LOG_MESSAGES.indexOf(message)).some((other) => {
    const at = log.known.get(other)?.line ?? -Infinity;
    return other.kind === 'fatal' && at >= lastStart(log) && Math.abs(at - line) < ECHO_LINES;
  });
}

/** Whether a server can't get back to work because its disk filled up or failed since it last did. */
function isAftermath(log: ProgramLog, message: LogMessage): boolean {
  if (!log.markers.server || message.kind !== 'fatal' || !endsOnRecovery(message)) return false;
  const since = Math.max(lastStart(log), log.markers.ready ?? 0);
  return [...log.known].some(
    ([{ kind, isDamage }, { line }]) => kind === 'fatal' && isDamage && line > since,
  );
}

const isSameFault = ({ rule, causeRules = [] }: Finding, message: LogMessage): boolean =>
  [rule, ...causeRules].includes(message.rule);

/** Picks the one message that best explains a live finding. */
function findReason(finding: Finding, current: readonly Case[]): Case | undefined {
  if (finding.severity === 'info') return undefined;
  return (
    current.find(
      (one) =>
        (isOutage(finding) && explainsOutage(one)) ||
        (finding.claim !== undefined && finding.claim === one.message.claim),
    ) ?? current.find(({ message }) => isSameFault(finding, message))
  );
}

function explain(finding: Finding, reason: Case | undefined, down: readonly ProgramLog[]): Finding {
  const lastWords = isOutage(finding) ? down.flatMap(quoteLastWords) : [];
  const quotes = reason?.sightings.flatMap(quoteSighting) ?? [];
  if (!reason || isSameFault(finding, reason.message)) {
    const all = [...quotes, ...lastWords];
    return all.length > 0 ? { ...finding, quotes: all } : finding;
  }
  const { message } = reason;
  const steps = finding.remedy.filter(({ asksForLog }) => !asksForLog);
  // A finding that has measured more than an outage knows its own remedy best.
  const needsRemedy = isOutage(finding) || steps.length < finding.remedy.length;
  return {
    ...finding,
    cause: l10n.t('From the log: {0}. {1}', message.title, message.cause),
    remedy: mergeSteps(needsRemedy ? remedyOf(message) : [], steps),
    quotes: message.kind === 'symptom' ? [...quotes, ...lastWords] : quotes,
  };
}

function describeCase({ message, sightings }: Case, down: readonly ProgramLog[]): Finding {
  const { rule, kind, title, cause } = message;
  const isDown = sightings.some(({ log }) => down.includes(log));
  const unexplained = kind === 'symptom' ? down.filter(({ markers }) => markers.server) : [];
  return {
    ...{ system: SYSTEM, rule, title, cause, paths: [] },
    severity: kind === 'error' || (kind === 'fatal' && isDown) ? 'error' : 'warning',
    evidence: describeCount(sightings),
    remedy: remedyOf(message),
    at: timesOf(sightings).at(-1),
    quotes: distinct([...sightings.flatMap(quoteSighting), ...unexplained.flatMap(quoteLastWords)]),
  };
}

function describeCrashLoop(log: ProgramLog, live: LiveReport | undefined): Finding[] {
  const { at, before } = log.starts.at(-1) ?? {};
  if (at === undefined) return [];
  const starts = log.starts.filter((start) => Math.abs(at - (start.at ?? 0)) < EVENT_MS);
  const isOngoing = live ? isRecent(at, live.now) : (log.endAt ?? at) - at < EVENT_MS;
  if (starts.length < CRASH_LOOP_STARTS || !isOngoing) return [];
  const { line, at: since = at } = starts[0] ?? { line: 0 };
  const fatal = RANKED.find(
    (one) => one.kind === 'fatal' && (log.known.get(one)?.line ?? 0) > line,
  );
  return [
    {
      ...{ system: SYSTEM, rule: 'crash-loop', severity: 'warning', paths: [], at },
      title: l10n.t('A server restarted repeatedly'),
      evidence: l10n.t(
        'It started {0} times from {1} to {2}.',
        starts.length,
        formatTime(since),
        formatTime(at, since),
      ),
      cause: fatal && l10n.t('From the log: {0}. {1}', fatal.title, fatal.cause),
      remedy: fatal
        ? remedyOf(fatal)
        : [
            {
              text: l10n.t(
                'If this was unplanned, check dmesg, the pod’s events and any hs_err_pid file.',
              ),
            },
          ],
      quotes: quote(log, (fatal && log.known.get(fatal)?.lines) ?? [before]),
    },
  ];
}

/** Shows the errors that no message matches, if they came after the last sign of life. */
function describeLastError(
  logs: readonly ProgramLog[],
  down: readonly ProgramLog[],
  live: LiveReport | undefined,
): Finding[] {
  const errors = logs
    .flatMap((log) => withLog(lastError(log), log))
    .filter(({ lastAt }) => !live || isRecent(lastAt, live.now));
  if (errors.length === 0) return [];
  return [
    {
      ...{ system: SYSTEM, rule: 'unrecognized-errors', remedy: [], paths: [] },
      severity: errors.some(({ log }) => down.includes(log)) ? 'warning' : 'info',
      title: l10n.t('Unrecognized errors'),
      evidence: describeCount(errors),
      quotes: errors.flatMap(({ log }) => quoteLastWords(log)),
    },
  ];
}

/** Counts everything else. Its quotes have the last line of each message, most serious first. */
function describeOthers(
  cases: readonly Case[],
  logs: readonly ProgramLog[],
  withErrors: boolean,
): Finding[] {
  const unknown = (level: 'error' | 'warning', title: string) =>
    logs.flatMap((log) => withLog(log.unknown[level], log)).map((one) => ({ ...one, title }));
  const sightings = [
    ...cases.flatMap(({ message: { title }, sightings: all }) =>
      all.map((one) => ({ ...one, title })),
    ),
    ...(withErrors ? unknown('error', l10n.t('Unrecognized errors')) : []),
    ...unknown('warning', l10n.t('Unrecognized warnings')),
  ];
  if (sightings.length === 0) return [];
  const count = formatCount(sumOf(sightings, (one) => one.count));
  // Whoever reads a log after a restart wants to know why, and whoever pastes a line, what it means.
  const { message } =
    cases.find((one) => one.message.kind === 'fatal' || sightings.length === 1) ?? {};
  return [
    {
      ...{ system: SYSTEM, rule: 'harmless-messages', severity: 'info', remedy: [], paths: [] },
      title:
        message?.kind === 'fatal'
          ? l10n.t('Other log messages: {0}, including “{1}”', count, message.title)
          : l10n.t('Other log messages: {0}', count),
      evidence: l10n.t('They are routine, over, side effects or unrecognized.'),
      cause: message?.cause,
      quotes: sightings.flatMap(({ log, lines, title }) =>
        quote(log, lines.slice(0, 1)).map((one) => ({ ...one, text: `[${title}] ${one.text}` })),
      ),
    },
  ];
}

const timesOf = (groups: readonly EntryGroup[]): number[] =>
  groups
    .flatMap(({ firstAt, lastAt }) => [firstAt ?? [], lastAt ?? []].flat())
    .toSorted((a, b) => a - b);

function describeCount(groups: readonly EntryGroup[]): string {
  const count = sumOf(groups, (group) => group.count);
  const times = timesOf(groups);
  const [first, last] = [times[0], times.at(-1)];
  if (first === undefined || last === undefined) {
    return count === 1 ? l10n.t('Logged once.') : l10n.t('Logged {0} times.', formatCount(count));
  }
  return count === 1
    ? l10n.t('Logged at {0}.', formatTime(first))
    : l10n.t(
        'Logged {0} times from {1} to {2}.',
        formatCount(count),
        formatTime(first),
        formatTime(last, first),
      );
}

const distinct = (quotes: readonly LogQuote[]): LogQuote[] => [
  ...new Map(quotes.map((one) => [`${one.line} ${one.file}`, one])).values(),
];

const quote = ({ file }: ProgramLog, lines: readonly (RawLine | undefined)[]): LogQuote[] =>
  distinct(
    lines.flatMap((one) => (one ? { file, line: one.line, text: quoteLine(one.text) } : [])),
  );

const quoteSighting = ({ log, lines }: Sighting): LogQuote[] => quote(log, lines).slice(0, 3);

function lastError(log: ProgramLog): EntryGroup | undefined {
  const { error } = log.unknown;
  return error && error.line > Math.max(lastStart(log), lastSignOfLife(log)) ? error : undefined;
}

/** Quotes the last run's last unrecognized error, and the line before its exit. */
function quoteLastWords(log: ProgramLog): LogQuote[] {
  const exits = [...log.known].filter(
    ([{ isGeneral, kind }, { line }]) => isGeneral && kind === 'symptom' && line > lastStart(log),
  );
  const lines = exits.flatMap(([, exit]) => [exit.before, ...exit.lines]);
  return quote(log, [...(lastError(log)?.lines ?? []), ...lines]).toSorted(
    (a, b) => a.line - b.line,
  );
}

const toGap = (file: string, reason: string): NotChecked => ({
  ...{ system: SYSTEM, rule: 'messages', subject: displayName(file) },
  ...{ reason, isEssential: true },
});

const describeUnproven = ({ file }: ProgramLog): NotChecked =>
  toGap(file, l10n.t('It doesn’t end with a server serving or a client connected.'));

function describeProblem({ file, problem }: ScannedLog): NotChecked[] {
  if (problem === undefined) return [];
  const reason = {
    empty: l10n.t('It is empty. After a restart, look in the previous log.'),
    binary: l10n.t(
      'It is binary, not a text log. For snapshots and transaction logs, use zkw check --data.',
    ),
    unrecognized: l10n.t('It has no known message, and doesn’t look like a ZooKeeper log.'),
  }[problem];
  return [toGap(file, reason)];
}
