// Reads one program's log up to its ending: a cause, a last error, or a stop without either.

import * as l10n from '../../../base/l10n';
import { HOUR_MS, MINUTE_MS } from '../../common/time';
import type { LogQuote, Report } from '../../findings/finding';
import { CLAIM_MS, EVENT_MS } from '../../findings/thresholds';
import { splitAddress } from '../../znodes/connection/address';
import { displayName } from '../../znodes/displayName';
import { modelEnsemble, presenceOf } from '../monitoring/ensembleModel';
import type { EnsembleSample, MemberSample } from '../monitoring/ensembleSample';
import type { ServerObservations } from '../monitoring/observations';
import type { ServerPresence } from '../monitoring/presence';
import { quoteLine } from './logLine';
import { type LogMessage, MESSAGE_KINDS } from './logMessage';
import { findWriter, hasHost } from './logWriter';
import { SECURITY_MESSAGES } from './messages/security';
import { LOG_MESSAGES } from './messageTable';
import { type EntryGroup, isServerLog, type ProgramLog, type RawLine } from './programLog';

/** A check of the running servers. */
export interface LiveReport {
  readonly report: Report;
  /** When it ended, in milliseconds since the epoch. */
  readonly now: number;
  /** Its last sample, which ties each log to a server. */
  readonly sample?: EnsembleSample | undefined;
  readonly plannedStops?: ServerObservations['plannedStops'];
}

/** A known message in one log. */
export interface LogMatch extends EntryGroup {
  readonly log: ProgramLog;
  readonly message: LogMessage;
  /** Lower is the likelier cause. */
  readonly rank: number;
  /** Whether any program can log it, and nothing shows that this one is a ZooKeeper server. */
  readonly isForeign: boolean;
}

export interface LogEnding {
  readonly log: ProgramLog;
  /** The server that wrote it, if known. */
  readonly server: MemberSample | undefined;
  readonly isWorking: boolean;
  /** The messages that still hold, by rank. */
  readonly current: readonly LogMatch[];
  /** Why it doesn't work. */
  readonly cause: LogMatch | undefined;
  /** The last unrecognized error that it hasn't recovered from. */
  readonly lastError: EntryGroup | undefined;
  /** That error, and the line before its exit. Empty after a clean stop. */
  readonly lastWords: readonly LogQuote[];
}

/** A server logs these on its way out, whatever the cause. */
const EXIT_RULES = new Set(['server-stopped', 'jvm-exit']);
export const isExit = ({ rule }: LogMessage): boolean => EXIT_RULES.has(rule);
const isMinor = ({ kind, isIsolated = false }: LogMessage): boolean =>
  isIsolated || kind === 'noise';
export const RANKED = MESSAGE_KINDS.flatMap((kind) =>
  LOG_MESSAGES.filter((message) => message.kind === kind),
).toSorted((a, b) => Number(isMinor(a)) - Number(isMinor(b)));

export const isSerious = ({ kind }: LogMessage): boolean => kind === 'fatal' || kind === 'error';

export const isSymptom = ({ message }: LogMatch): boolean => message.kind === 'symptom';

export const endsOnRecovery = (message: LogMessage): boolean =>
  message.endsOnRecovery ?? (message.kind === 'fatal' || message.kind === 'symptom');

const lastStart = ({ starts }: ProgramLog): number => starts.at(-1)?.line ?? 0;

const lastSignOfLife = ({ markers: { ready = 0, working = 0 } }: ProgramLog): number =>
  Math.max(ready, working);

/** Whether a server fails some of its clients or its data while it serves: digests, disks, TLS and SASL. */
export const isLasting = (message: LogMessage): boolean =>
  message.isDamage ?? (message.kind === 'error' && SECURITY_MESSAGES.includes(message));

/** Any scanner can fail a handshake, and that neither stops nor freezes a process. */
export const mayCause = (message: LogMessage, { state, mayRun }: ServerPresence): boolean =>
  state !== 'down' ||
  mayRun ||
  !isLasting(message) ||
  (message.isDamage ?? message.isOwnFault ?? false);

/** @param logs all logs of the check, including this one */
export function readEnding(
  log: ProgramLog,
  logs: readonly ProgramLog[],
  live?: LiveReport,
): LogEnding {
  const server = live?.sample && findWriter(log, logs, live.sample);
  const presence = presenceOf(server, live?.sample);
  const { state } = presence;
  const isWorking =
    state === 'unknown' ? endsWorking(log, live) : state === 'serving' || state === 'standalone';

  const holding = listLogMatches(log)
    .filter((match) => isCurrent(match, isWorking, live))
    .filter(({ message, burst }) => mayCause(message, presence) || !message.threshold || burst)
    .map((match) => blameStoppedPeer(blameMyid(match, logs), server, live?.sample));

  const start = Math.max(isWorking ? lastStart(log) : lastDecidedStart(log), lastSignOfLife(log));
  const exits = listLogMatches(log).filter(
    ({ message, line }) => EXIT_RULES.has(message.rule) && line > start,
  );
  const isCause = ({ message, line, lines }: LogMatch): boolean =>
    mayCause(message, presence) &&
    // A member of an ensemble only warns about its AdminServer, and goes on.
    !(message.rule === 'admin-port' && lines.some(({ text }) => text.includes('WARN'))) &&
    // Other threads go on for a moment after a fatal error.
    (message.kind === 'fatal'
      ? line >= (log.markers.ready ?? 0)
      : isSerious(message) && line > start);

  const { error } = log.unknown;
  // A client's new session says nothing about its other errors.
  const lastError = error && (error.line > start || !log.markers.server) ? error : undefined;
  const lines = [lastError?.lines, ...exits.flatMap((exit) => [exit.before, exit.lines])].flat();
  const lastWords = quoteLog(log, lines).toSorted((a, b) => a.line - b.line);

  const cause = isWorking ? undefined : holding.find(isCause);
  const current = holding.filter(
    (match) => match === (cause ?? holding[0]) || !isConsequence(match),
  );
  return { log, server, isWorking, current, cause, lastError, lastWords };
}

/** Lists a log's known messages by rank. */
export const listLogMatches = (log: ProgramLog): LogMatch[] =>
  RANKED.flatMap((message, rank) => {
    const group = log.known.get(message);
    if (!group) return [];

    const { stopped, serverPart } = log.markers;
    const isForeign = group.isCommon && !isServerLog(log) && !stopped && !serverPart;
    return { ...group, log, message: isForeign ? toForeign(message) : message, rank, isForeign };
  });

/** Keeps a message's title, but not the cause and the steps, which are about a server's own files. */
const toForeign = (message: LogMessage): LogMessage => ({
  ...message,
  cause: l10n.t('Nothing shows that a ZooKeeper server wrote this log.'),
  remedy: l10n.t(
    'Look for the fault in the program that wrote it. If that is a ZooKeeper server, include more of its log.',
  ),
});

/** Returns the matches of the highest-ranking message. */
export const selectLikeliest = (matches: readonly LogMatch[]): LogMatch[] =>
  matches.filter(({ rank }) => matches.every((other) => other.rank >= rank));

/** Whether a line is about a server, by its ID or its host. */
export function namesServer({ lines }: LogMatch, server: MemberSample): boolean {
  const text = lines.map((line) => quoteLine(line.text)).join(' ');
  const id = /(?:channel to|(?<!my )\bs?id)[:= ]+(\d+)\b(?!\.\d)/i.exec(text)?.[1];
  return id === undefined || server.id === undefined
    ? hasHost(text, splitAddress(server.address).host)
    : id === `${server.id}`;
}

/** Whether the claims confirm that the servers work, or else the log ends that way. */
function endsWorking(log: ProgramLog, live: LiveReport | undefined): boolean {
  const statuses = (live?.report.claims ?? [])
    .filter(({ id }) => id === 'serving' || id === 'all-present')
    .map(({ status }) => status);
  if (log.markers.server && statuses.includes('confirmed') && !statuses.includes('violated')) {
    return true;
  }

  const fatal = [...log.known].map(([{ kind }, { line }]) => (kind === 'fatal' ? line : 0));
  return lastSignOfLife(log) > Math.max(lastStart(log), log.markers.stopped ?? 0, ...fatal);
}

/** Whether a time is just before `now`. Servers often log in UTC without saying so. */
export function isRecent(at: number | undefined, now: number, withinMs = EVENT_MS): boolean {
  if (at === undefined) return false;

  const asUtc = at - new Date(at).getTimezoneOffset() * MINUTE_MS;
  return [at, asUtc].some((time) => Math.abs(now - time) < withinMs);
}

/** Assumed: the longest that a server's other threads go on after a fatal error. */
const DYING_MS = 5_000;

/** Whether a server worked on after a line that usually ends a run, so that only a request failed. */
const isOutlived = ({ message, log: { workingAt = 0 }, lastAt = Infinity }: LogMatch): boolean =>
  message.kind === 'fatal' && !EXIT_RULES.has(message.rule) && workingAt - lastAt > DYING_MS;

/** Assumed: the longest that a server takes to reach the error that ended its previous start. */
const STARTING_MS = MINUTE_MS;

/**
 * Returns the line from which errors count. In a crash loop, the log often ends during a start
 * that has no outcome yet, so the failure of the previous start still stands.
 */
function lastDecidedStart(log: ProgramLog): number {
  const { starts, markers, known, endAt = Infinity } = log;
  const { line = 0, at = 0, isRetry = false } = starts.at(-1) ?? {};
  const hasOutcome =
    Math.max(lastSignOfLife(log), markers.stopped ?? 0) > line ||
    [...known].some(([message, group]) => message.kind === 'fatal' && group.line > line);
  const isStarting = isRetry && !hasOutcome && endAt - at < STARTING_MS;
  return isStarting ? (starts.at(-2)?.line ?? line) : line;
}

/** The line and time at which a message last counted: its last entry, or its last burst. */
type Occurrence = NonNullable<EntryGroup['burst']>;

/** Whether a message describes the present, rather than routine or history. */
function isCurrent(match: LogMatch, isUp: boolean, live: LiveReport | undefined): boolean {
  const { log, message } = match;
  const last = message.threshold && isUp ? match.burst : { ...match, at: match.lastAt };
  const start = isUp || !isSerious(message) ? lastStart(log) : lastDecidedStart(log);
  if (!last || last.line < start || message.kind === 'noise') return false;

  if (isResolved(match, last)) return false;
  if (live && !isUp && isSymptomOfEarlierIncident(match, last)) return false;
  if (isUnrepaired(match, last)) return true;
  return isRecentEnough(match, last, isUp, live);
}

/** Whether the program became ready after a message. That fixes no failed request of a client. */
const hasRecoveredSince = ({ log, message }: LogMatch, last: Occurrence): boolean =>
  last.line < (log.markers.ready ?? 0) && !(message.isIsolated && !log.markers.server);

/** Whether later lines show that the fault behind a message has ended. */
function isResolved(match: LogMatch, last: Occurrence): boolean {
  const { log, message } = match;
  if (message.endsOnReachingLeader && last.line < (log.markers.reachedLeader ?? 0)) return true;
  return (hasRecoveredSince(match, last) || isOutlived(match)) && endsOnRecovery(message);
}

/** A symptom that the server worked past belongs to an earlier incident. */
function isSymptomOfEarlierIncident({ log, message }: LogMatch, last: Occurrence): boolean {
  const workedOnMs = (log.workingAt ?? 0) - (last.at ?? Infinity);
  return message.kind === 'symptom' && workedOnMs > CLAIM_MS;
}

/**
 * Whether a server still has a lasting fault, however old its message is. Syncing with the leader
 * repairs damaged data, but doesn't fix a wrong setting. A message with a threshold can come from
 * any scanner, and clients that still fail keep causing it, so only its age counts.
 */
function isUnrepaired(match: LogMatch, last: Occurrence): boolean {
  const { log, message } = match;
  if (!isLasting(message) || !log.markers.server || endsOnRecovery(message)) return false;
  if (message.threshold) return false;
  return !(message.isDamage && hasRecoveredSince(match, last));
}

/** Judges a message by its age, when the log shows neither that its fault ended nor that it lasts. */
function isRecentEnough(
  match: LogMatch,
  last: Occurrence,
  isUp: boolean,
  live: LiveReport | undefined,
): boolean {
  const { log, message } = match;
  const hasRecovered = hasRecoveredSince(match, last);

  // A working server doesn't log that its peer is back. It only stops complaining.
  const isAboutPeer = isUp && log.markers.server !== undefined && endsOnRecovery(message);
  if (live && isRecent(last.at, live.now, isAboutPeer ? CLAIM_MS : EVENT_MS)) return true;

  // A server that died long ago is still down for the reason at the end of its log.
  if (live && (isUp || hasRecovered || (!log.markers.server && isConfirmed(live)))) return false;

  const lasts = isSerious(message) && !hasRecovered && !(isUp && message.threshold);
  return lasts || (log.endAt ?? 0) - (last.at ?? Infinity) < HOUR_MS;
}

/** Whether the report confirms at least one claim, and finds none violated. */
export const isConfirmed = ({ report: { claims = [] } }: LiveReport): boolean =>
  claims.some(({ status }) => status === 'confirmed') &&
  !claims.some(({ status }) => status === 'violated');

/** A run has one cause of failure, and a client's symptoms follow from any higher-ranking message. */
const isConsequence = ({ log, message: { kind, isDamage, isIsolated } }: LogMatch): boolean =>
  !isDamage && !isIsolated && (kind === 'fatal' || (kind === 'symptom' && !log.markers.server));

/** Blames a bind error on a duplicate ID, which makes a server try to listen on another's address. */
function blameMyid(match: LogMatch, logs: readonly ProgramLog[]): LogMatch {
  if (match.message.rule !== 'bind-address') return match;

  // Runs that don't overlap may be the same server's.
  const startsBeforeEnd = (a: ProgramLog, b: ProgramLog): boolean =>
    (a.starts.at(-1)?.at ?? Infinity) < (b.endAt ?? 0);
  const { file, source, myid } = match.log;
  const isTwin = (other: ProgramLog): boolean =>
    other.myid === myid &&
    !other.known.has(match.message) &&
    startsBeforeEnd(match.log, other) &&
    startsBeforeEnd(other, match.log);
  if (myid === undefined || !logs.some(isTwin)) return match;

  const message = {
    ...match.message,
    rule: 'duplicate-myid',
    title: l10n.t(
      'The server in {0} thinks that it is server {1}',
      displayName(source || file),
      myid,
    ),
    cause: l10n.t('Another server’s log has the same ID.'),
    remedy: l10n.t(
      'Put each server’s own N from its server.N line in dataDir/myid, then restart the corrected servers. In the official zookeeper image, ZOO_MY_ID counts only while /data/myid doesn’t exist.',
    ),
  };
  return { ...match, message };
}

/**
 * A container loses its name when it stops. So while another server is down, a name that doesn't
 * resolve is only a symptom of that, unless the line is about a server that isn't.
 */
function blameStoppedPeer(
  match: LogMatch,
  writer: MemberSample | undefined,
  sample: EnsembleSample | undefined,
): LogMatch {
  if (match.message.rule !== 'unknown-host' || !sample || !isServerLog(match.log)) return match;

  const { servers } = modelEnsemble(sample);
  const stopped = servers.filter(
    (server) => server !== writer && presenceOf(server, sample).state === 'down',
  );
  const named = servers.filter((server) => namesServer(match, server));
  const isAboutStopped = (named.length > 0 ? named : servers).some((server) =>
    stopped.includes(server),
  );
  return isAboutStopped ? { ...match, message: { ...match.message, kind: 'symptom' } } : match;
}

/** Keeps one quote for each file and line. */
export const distinctQuotes = (quotes: readonly LogQuote[]): LogQuote[] => [
  ...new Map(quotes.map((quote) => [`${quote.line} ${quote.file}`, quote])).values(),
];

export const quoteLog = (
  { file }: ProgramLog,
  lines: readonly (RawLine | undefined)[],
): LogQuote[] =>
  distinctQuotes(
    lines.flatMap((raw) =>
      raw ? { file: raw.file ?? file, line: raw.line, text: quoteLine(raw.text) } : [],
    ),
  );

export const quoteMatch = ({ log, lines }: LogMatch): LogQuote[] =>
  quoteLog(log, lines).slice(0, 3);
