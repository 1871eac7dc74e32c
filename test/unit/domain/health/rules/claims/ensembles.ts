import type {
  EnsembleSample,
  MemberSample,
} from '../../../../../../src/domain/health/monitoring/ensembleSample';
import type { Role, ServerSample } from '../../../../../../src/domain/health/monitoring/sample';
import type {
  MemberList,
  OpenedSelfReport,
  SelfReport,
} from '../../../../../../src/domain/health/monitoring/selfReport';
import { checkServers } from '../../../../../../src/domain/health/rules/serverRules';
import { alarmsOf } from '../../../../../tools/recordings/recordedIncidents';
import { answered, listOf, unreachable, type Values } from '../../monitoring/samples';

/** How a server differs from a healthy one in the sample with this index. */
export interface Change {
  readonly member?: MemberSample;
  readonly role?: Role;
  readonly values?: Values;
  readonly sample?: Partial<ServerSample>;
  /** The voters in its own list. */
  readonly list?: number[];
  /** How its session differs from one that committed at time 0. */
  readonly session?: Partial<OpenedSelfReport>;
  /** Replaces the default self-report. */
  readonly selfReport?: SelfReport | undefined;
  readonly address?: Partial<Pick<MemberSample, 'id' | 'isShared' | 'isDiscovered'>>;
}
export type Script = (id: number, index: number) => Change | false;

export interface Setup {
  /** The number of voters, or else the member list. */
  readonly members?: number | MemberList;
  /** The servers that we have addresses of. By default, the members. */
  readonly asked?: readonly number[];
  /** When each sample was taken. */
  readonly seconds?: readonly number[];
}

export const ZXID = (2n << 32n) | 100n;

/** Returns samples of servers that allow only `srvr`. Server 1 leads. */
export function observe(script: Script, setup: Setup = {}): EnsembleSample[] {
  const { members = 3, seconds = [0, 2, 4, 6, 8] } = setup;
  const list =
    typeof members === 'number'
      ? listOf(...Array.from({ length: members }, (_, index) => index + 1))
      : members;
  const { asked = list.members.map(({ id }) => id) } = setup;
  const serverAt = (id: number, at: number, change: Change): MemberSample => {
    const isObserver = list.members.some((one) => one.id === id && !one.isVoter);
    const role = change.role ?? (id === 1 ? 'leader' : isObserver ? 'observer' : 'follower');
    const session = {
      ...({ kind: 'opened', at: 0, sessionId: BigInt(id) << 56n, hasCommitted: true } as const),
      list: change.list ? listOf(...change.list) : list,
      ...change.session,
    };
    const sample = { at, zxid: ZXID, znodesAtZxid: 500, ...change.sample };
    const own = {
      ...answered(`s${id}`, role, { values: change.values ?? {}, sample }),
      selfReport: 'selfReport' in change ? change.selfReport : session,
    };
    return { ...(change.member ?? own), ...change.address };
  };

  return seconds.map((second, index) => {
    const at = 1_000 * second;
    return { at, list, members: asked.map((id) => serverAt(id, at, script(id, index) || {})) };
  });
}

export const check = (samples: EnsembleSample[]) => checkServers({ samples, details: new Map() });

/** Returns one letter per claim: confirmed, violated or unknown. Then come the alarms. */
export function judge(samples: EnsembleSample[]): string[] {
  const report = check(samples);
  return [(report.claims ?? []).map(({ status }) => status[0]).join(''), ...alarmsOf(report)];
}

/** A session that could not be opened, after this many timeouts in a row. */
export const failed = (timeouts: number, at = 7_000): SelfReport => ({
  kind: 'failed',
  at,
  reason: 'No session.',
  timeouts,
});
export const rejected = { ...failed(0), isRejected: true };
export const keeper = { sample: { isKeeper: true, zxid: 100n } };
export const silent = {
  ...unreachable('s2'),
  failure: 'timeout',
  reason: 'Silent.',
} as MemberSample;
export const untrusted = {
  ...silent,
  failure: 'certificate',
  reason: 'Untrusted.',
} as MemberSample;

export const all =
  (change: Change): Script =>
  () =>
    change;
/** Changes one server, from the sample with this index on. */
export const only =
  (server: number, change: Change, from = 0): Script =>
  (id, index) =>
    id === server && index >= from && change;
export const down = (id: number): Change => ({
  member: { ...unreachable(`s${id}`), reason: 'Refused.' } as MemberSample,
});
export const standalone: Change = { role: 'standalone', list: [] };
export const OBSERVED: MemberList = {
  ...listOf(),
  members: [...listOf(1, 2, 3).members, { id: 4, isVoter: false }],
};
