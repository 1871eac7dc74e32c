import * as l10n from '../../../../base/l10n';
import { readServerEntry, serverId } from '../../../common/serverLine';
import { isLoopbackHost, isOwnHost } from '../../../znodes/connection/loopback';
import { oneLine } from '../common/text';
import { type CfgRange, parseZooCfg } from '../common/zooCfgParse';
import {
  type ComposeService,
  readComposeServices,
  splitWords,
  type LocatedValue,
} from './composeServices';
import { error, type LintFinding, MAX_FINDINGS, TOP } from './finding';
import { lintZooCfg } from './lint';

/** What the entrypoint writes first. The findings about these aren't the user's doing. */
const IMAGE_LINES = ['dataDir=/data', 'dataLogDir=/datalog', 'initLimit=5', 'syncLimit=2'];
/** These lists work, and a resize passes through them. */
const ADVICE_ON_SIZE = ['twoVoters', 'evenVoters'];

type RangeFinder = (start: number, end: number) => CfgRange;

/**
 * Lints `ZOO_SERVERS` and `ZOO_MY_ID` in a Compose file, by the `zoo.cfg` that the official image
 * derives from them. It says nothing about a service whose settings may come from elsewhere.
 */
export function lintCompose(text: string): LintFinding[] {
  const services = readComposeServices(text);
  const rangeOf = createRangeFinder(text);
  // Containers share their `localhost` only through this key, and it may be on either of them.
  const areIsolated = !text.includes('network_mode');
  const findings = services.flatMap((service) => [
    ...lintServerList(service, text, rangeOf),
    ...(areIsolated ? lintLoopback(service, text, rangeOf) : []),
    ...lintMyId(service, services, rangeOf),
  ]);

  // Services often share a list through an anchor.
  const keyOf = ({ code, range }: LintFinding): string => `${code} ${range.line} ${range.column}`;
  const distinct = new Map(findings.map((finding) => [keyOf(finding), finding]));
  return [...distinct.values()].slice(0, MAX_FINDINGS);
}

function lintServerList(
  { servers, otherLines }: ComposeService,
  text: string,
  rangeOf: RangeFinder,
): LintFinding[] {
  const words = splitWords(servers.value);
  const written = text.slice(servers.start, servers.end);
  const whole = rangeOfValue(servers, text, rangeOf);
  let from = 0;
  const offsets = words.map((word) => {
    const at = written.indexOf(word, from);
    if (at >= 0) from = at + word.length;
    return at;
  });

  const cfg = [...IMAGE_LINES, ...words, ...otherLines].join('\n');
  return lintZooCfg(cfg, false).flatMap((finding): LintFinding | [] => {
    const { code, range } = finding;
    // The fixes edit a `zoo.cfg`.
    const moved = { ...finding, fix: undefined, range: whole };
    if (range === TOP) return code === 'missingClientPort' ? moved : [];

    const at = offsets[range.line - IMAGE_LINES.length];
    if (at === undefined || ADVICE_ON_SIZE.includes(code)) return [];
    // A single server has no peers to mislead.
    if (code === 'anyAddress' && words.length === 1) return [];
    // YAML's escapes can keep a word from being found.
    if (at < 0) return moved;

    const start = servers.start + at;
    return { ...moved, range: rangeOf(start + range.column, start + range.endColumn) };
  });
}

/** Flags a list that has only loopback addresses, so that each container calls itself. */
function lintLoopback(service: ComposeService, text: string, rangeOf: RangeFinder): LintFinding[] {
  const entries = listServers(service);
  const isAllLoopback = entries.every(({ key, value }) => {
    const entry = readServerEntry(key, value);
    return typeof entry === 'object' && isLoopbackHost(entry.line.host);
  });
  if (entries.length < 2 || !isAllLoopback) return [];

  const message = l10n.t(
    'In a container, localhost is only that container, so these servers can’t find each other. Use the services’ names.',
  );
  return [error('loopbackPeer', rangeOfValue(service.servers, text, rangeOf), message)];
}

/** Returns the range of a value without the whitespace around a block. */
function rangeOfValue({ start, end }: LocatedValue, text: string, rangeOf: RangeFinder): CfgRange {
  const written = text.slice(start, end);
  return rangeOf(end - written.trimStart().length, start + written.trimEnd().length);
}

/** Lists the `server.N` entries, of which `ZOO_CFG_EXTRA` can have some too. */
function listServers({ servers, otherLines }: ComposeService) {
  const { values } = parseZooCfg([...splitWords(servers.value), ...otherLines].join('\n'));
  return [...values.values()].filter(({ key }) => serverId(key) !== undefined);
}

/** Lists the addresses by which a service's ensemble differs from another one in the same file. */
const listPeerAddresses = (service: ComposeService): string[] =>
  listServers(service).flatMap(({ key, value }) => {
    const entry = readServerEntry(key, value);
    if (typeof entry !== 'object') return [];

    const { host, quorumPort } = entry.line;
    return isOwnHost(host) ? [] : `${host}:${quorumPort}`;
  });

function lintMyId(
  service: ComposeService,
  services: readonly ComposeService[],
  rangeOf: RangeFinder,
): LintFinding[] {
  const { myId, profiles } = service;
  const ids = listServers(service).map(({ key }) => serverId(key));
  // A standalone server ignores its ID.
  if (!myId || ids.length < 2) return [];

  const id = Number(myId.value);
  const range = rangeOf(myId.start, myId.end);
  if (!ids.includes(id)) {
    const message = l10n.t('ZOO_SERVERS has no server.{0}, so this server will not start.', id);
    return [error('unlistedId', range, message)];
  }

  const addresses = new Set(listPeerAddresses(service));
  const twin = services.find(
    (other) =>
      other !== service &&
      other.profiles === profiles &&
      Number(other.myId?.value) === id &&
      listPeerAddresses(other).some((address) => addresses.has(address)),
  );
  if (!twin) return [];

  const message = l10n.t(
    '{0} has the same ID, so only one of them can join. Use the N of this server’s own server.N line, also in /data/myid if it has run.',
    oneLine(twin.name),
  );
  return [error('repeatedId', range, message)];
}

function createRangeFinder(text: string): RangeFinder {
  const starts = [0, ...[...text.matchAll(/\n/g)].map(({ index }) => index + 1)];
  const lineOf = (offset: number): number => starts.findLastIndex((start) => start <= offset);
  return (start, end) => {
    const line = lineOf(start);
    const endLine = lineOf(end);
    const column = start - (starts[line] ?? 0);
    return { line, column, endLine, endColumn: end - (starts[endLine] ?? 0) };
  };
}
