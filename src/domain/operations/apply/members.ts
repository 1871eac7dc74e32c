import * as l10n from '@vscode/l10n';
import { countRoles, placeholderHost, planServers } from '../../capacity/config/common/servers';
import { listHosts } from '../../capacity/inputs/hosts';
import type { PlanFacts } from '../../capacity/report/plan';
import {
  addressesOf,
  formatServerLine,
  isWildcardAddress,
  readServerEntry,
  type ServerLine,
} from '../../common/serverLine';

/** Server lines by ID. */
export type ServerLines = ReadonlyMap<number, ServerLine>;

/** Returns the `server.N` entries among some settings. A real address beats a wildcard. */
export function collectLines(settings: Iterable<readonly [string, string]>): ServerLines {
  const lines = new Map<number, ServerLine>();
  for (const [key, value] of settings) {
    const entry = readServerEntry(key, value);
    if (typeof entry !== 'object') continue;
    if (isWildcardAddress(lines.get(entry.id)?.host ?? '::')) lines.set(entry.id, entry.line);
  }
  return new Map([...lines].sort(([a], [b]) => a - b));
}

/**
 * Returns the `server.N=…` lines for one server's file. A server that lists itself as `0.0.0.0` may
 * be unable to bind its own name, so that stays. A new server does the same if all members do.
 * @param wildcards the wildcard addresses that servers use for themselves, by ID
 */
export function formatOwnLines(
  id: number,
  list: ServerLines,
  wildcards: Readonly<Record<number, string>>,
  live: ServerLines,
): string[] {
  const used = [...live.keys()].map((member) => wildcards[member]);
  const own = live.has(id) || used.includes(undefined) ? wildcards[id] : used[0];
  return [...list].map(([member, line]) => {
    const host = (member === id ? own : undefined) ?? line.host;
    return `server.${member}=${formatServerLine({ ...line, host })}`;
  });
}

/**
 * Returns the plan's own hosts as a list, if they are exactly its members: running servers on the
 * same host, and new ones with a whole line. Otherwise the list is empty.
 */
export function listPlanMembers(facts: PlanFacts, live: ServerLines): ServerLines {
  const lines = new Map(
    listHosts(facts.input.ensemble).flatMap(({ id, host, line }) => {
      const chosen = live.get(id) ?? line;
      return chosen?.host === host ? [[id, chosen] as const] : [];
    }),
  );
  return hasPlannedCounts(facts, lines) ? lines : new Map();
}

/** Checks whether a list has the planned numbers of voters and observers. */
export function hasPlannedCounts({ computed }: PlanFacts, lines: ServerLines): boolean {
  const { voters, observers } = countRoles(toKnown(lines));
  return voters === computed.shape.shape.voters && observers === computed.shape.shape.observers;
}

const toKnown = (lines: Iterable<readonly [number, ServerLine]>) =>
  new Map([...lines].map(([id, line]) => [id, { line, text: '' }]));

/** The members to end with, and why they can't be rolled out. */
export interface ChosenMembers {
  readonly members: ServerLines;
  /** The new servers without an address. */
  readonly unnamed: readonly number[];
  readonly refusals: readonly string[];
}

/**
 * Chooses the planned members. If `listed` has the planned numbers of voters and observers,
 * those are the members. Otherwise the lowest IDs stay. The choice is the same at every point of a
 * rollout, and running servers always keep their lines.
 * @param live the servers in any running server's list
 * @param listed the wanted `server.N` lines, if any
 * @param hosts the hosts of new servers, in ID order. Those of running servers are skipped.
 *   The rest come from the plan.
 */
export function chooseMembers(
  facts: PlanFacts,
  live: ServerLines,
  listed: ServerLines,
  hosts: readonly string[],
): ChosenMembers {
  const refusals = [...listed].flatMap(([id, line]) => findMove(id, live.get(id), line));
  const known = toKnown(hasPlannedCounts(facts, listed) ? listed : [...listed, ...live]);
  const lines = [...live.values()];
  const free = hosts.filter((host) => !lines.some((line) => line.host === host));
  const named = new Map(
    listHosts(facts.input.ensemble)
      .filter(({ id, host }) => host !== placeholderHost(id))
      .map(({ id, host }) => [id, host]),
  );
  const members = new Map<number, ServerLine>();
  const unnamed: number[] = [];
  for (const { id, line } of planServers(facts, known)) {
    const isUnnamed = !listed.has(id) || isWildcardAddress(line.host);
    const chosen =
      live.get(id) ?? (isUnnamed ? placeAt(line, free.shift() ?? named.get(id), lines[0]) : line);
    if (chosen === undefined || isWildcardAddress(chosen.host)) {
      unnamed.push(id);
      refusals.push(
        l10n.t('Server {0} has no address. Name its host, or give its whole line.', id),
      );
    } else if (!live.has(id) && [...lines, ...members.values()].some(sharesPort(chosen))) {
      refusals.push(l10n.t('Server {0} would have the address of another server.', id));
    }
    members.set(id, chosen ?? line);
  }
  return { members, unnamed, refusals };
}

/** Returns a new server's line. It listens on a single address if `like` does. */
function placeAt(line: ServerLine, host: string | undefined, like = line): ServerLine | undefined {
  if (host === undefined || like.others) return undefined;
  if (isWildcardAddress(like.clientHost ?? '::')) return { ...line, host };
  return like.clientHost === like.host ? { ...line, host, clientHost: host } : undefined;
}

const sharesPort = (a: ServerLine) => (b: ServerLine) =>
  a.host === b.host && (a.quorumPort === b.quorumPort || a.electionPort === b.electionPort);

/**
 * Refuses a server that runs at a new member's address, because the rollout would stop it and
 * change its list. An unfinished rollout may have started it.
 * @param conf what it reports, which is nothing until it serves clients
 */
export function refuseStranger(
  { id, host }: { id: number; host: string },
  conf: ReadonlyMap<string, string>,
  live: ServerLines,
  isUnfinished: boolean,
): string[] {
  const actual = Number(conf.get('serverId'));
  const member = live.get(actual);
  const listsMember = [...collectLines(conf)].some(([other, line]) => {
    const ours = live.get(other);
    return ours !== undefined && sharesPort(ours)(line);
  });
  if (listsMember && member && actual !== id) {
    return [
      l10n.t(
        '{0} is another name for server {1} ({2}). Name a new host for server {3}.',
        host,
        actual,
        member.host,
        id,
      ),
    ];
  }
  if (conf.size === 0 ? isUnfinished : listsMember) return [];
  return [
    l10n.t(
      'ZooKeeper is already running on {0}, outside this ensemble. Check the address. To make it server {1}, first stop it and move its version-2 folders aside.',
      host,
      id,
    ),
  ];
}

/** Refuses a line that gives a running server other addresses or ports, or another role. */
function findMove(id: number, live: ServerLine | undefined, listed: ServerLine): string[] {
  if (live === undefined) return [];
  const isAnywhere = [live, listed].some(({ host }) => isWildcardAddress(host));
  const [was, is] = [live, listed].map((line) =>
    addressesOf(line)
      .map((one) => [isAnywhere || one.host.toLowerCase(), one.quorumPort, one.electionPort])
      .sort()
      .join(),
  );
  const movesClients = (['clientPort', 'secureClientPort'] as const).some(
    (key) => live[key] !== undefined && (listed[key] ?? live[key]) !== live[key],
  );
  if (was === is && live.role === listed.role && !movesClients) return [];
  return [
    l10n.t(
      'Server {0} runs as {1}, but the wanted line is {2}. One rolling pass can’t change a server’s host, ports or role. Correct the line, or replace the server with one that has a new ID.',
      id,
      formatServerLine(live),
      formatServerLine(listed),
    ),
  ];
}
