import { groupBy } from '../../common/groupBy';
import { splitZxid } from '../../znodes/format';
import { isSameServer, selfReportOf, type MemberSample, roleOf, sampleOf } from './ensembleSample';
import { keyOfList } from './selfReport';

/**
 * Something that servers of one ensemble would agree on, but these don't:
 *
 * - `standalone`: a standalone server is among other servers
 * - `leaders`: several servers lead
 * - `ids`: several servers have the same ID
 * - `epochs`: they are in different epochs, although the latest one has a commit
 * - `lists`: their member lists differ
 */
export interface Disagreement {
  readonly kind: 'standalone' | 'leaders' | 'ids' | 'epochs' | 'lists';
  /** The servers that agree with each other, in groups. */
  readonly sides: readonly (readonly MemberSample[])[];
}

/** Returns the zxid of a server that takes part in an ensemble, or is standalone. */
export function zxidOf(member: MemberSample | undefined): bigint | undefined {
  const { zxid, role } = sampleOf(member) ?? {};
  return zxid === undefined || zxid < 0n || role === 'read-only' ? undefined : zxid;
}

/** Finds the disagreements in one sample, most severe first. An election can cause brief ones. */
export function findDisagreements(servers: readonly MemberSample[]): Disagreement[] {
  const answering = servers.filter(({ kind }) => kind === 'answered');
  const withRole = (role: string): MemberSample[] =>
    answering.filter((server) => roleOf(server) === role);
  const apart = (group: readonly MemberSample[]): MemberSample[][] =>
    group
      .filter((a) => group.some((b) => a !== b && isSameServer(a, b) === false))
      .map((server) => [server]);
  const split = (keyOf: (server: MemberSample) => unknown): MemberSample[][] => {
    const known = answering.filter((server) => keyOf(server) !== undefined);
    const sides = [...groupBy(known, keyOf).values()];
    return sides.length > 1 ? sides : [];
  };

  const alone = withRole('standalone').filter(
    (a) =>
      a.isShared === true ||
      servers.some((b) =>
        b.kind === 'answered'
          ? roleOf(b) !== 'standalone' || isSameServer(a, b) === false
          : b.kind === 'notServing',
      ),
  );
  const named = answering.filter(({ id }) => id !== undefined);
  const all: Disagreement[] = [
    { kind: 'standalone', sides: alone.map((server) => [server]) },
    { kind: 'leaders', sides: apart(withRole('leader')) },
    { kind: 'ids', sides: [...groupBy(named, ({ id }) => id).values()].flatMap(apart) },
    { kind: 'epochs', sides: hasCommitInEpoch(answering) ? split(epochOfServer) : [] },
    { kind: 'lists', sides: split(listKeyOf) },
  ];
  return all.filter(({ sides }) => sides.length > 0);
}

/** Whether several servers may each commit writes of their own. */
export const hasRivalLeaders = (disagreements: readonly Disagreement[]): boolean =>
  disagreements.some(({ kind }) => kind === 'leaders' || kind === 'standalone');

/** The first leader after `zkw restore` shows the folder's empty list, which contradicts no other. */
export const showsNoMembers = (server: MemberSample | undefined): boolean =>
  server !== undefined &&
  roleOf(server) === 'leader' &&
  selfReportOf(server)?.list?.members.length === 0;

function listKeyOf(server: MemberSample): string | undefined {
  const list = selfReportOf(server)?.list;
  return list && !showsNoMembers(server) ? keyOfList(list) : undefined;
}

/** Keeper's zxid has no epoch. */
export function epochOfServer(server: MemberSample): number | undefined {
  const zxid = zxidOf(server);
  return zxid === undefined || sampleOf(server)?.isKeeper ? undefined : splitZxid(zxid).epoch;
}

/** Returns the highest zxid of these servers, or -1. */
export const highestZxid = (servers: readonly MemberSample[]): bigint =>
  servers.map((server) => zxidOf(server) ?? -1n).reduce((a, b) => (a > b ? a : b), -1n);

/** Until an epoch's first commit, only the leader's zxid is in that epoch. */
export function hasCommitInEpoch(servers: readonly MemberSample[]): boolean {
  const zxid = highestZxid(servers);
  return zxid > 0n && splitZxid(zxid).counter > 0;
}
