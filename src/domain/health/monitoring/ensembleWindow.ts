import { splitZxid } from '../../znodes/format';
import {
  distinctMembers,
  type EnsembleSample,
  findLeader,
  memberAt,
  roleOf,
  sampleOf,
} from './ensembleSample';
import { sumKnown, maxKnown } from './known';
import { haveOneSource } from './oneSource';
import { type ServerSample, reportedEpoch } from './sample';
import { serverWindow, type ServerWindow } from './serverWindow';

/** An ensemble's activity between two samples. Rates are per second. */
export interface EnsembleWindow {
  readonly from: number;
  readonly to: number;
  /** Keyed by address. Includes only servers that responded in both samples. */
  readonly servers: ReadonlyMap<string, ServerWindow>;
  /**
   * Exact ensemble-wide transaction rate from the zxid, including session creation and closing.
   * Undefined if the epoch changed, because the counter restarts with each epoch.
   */
  readonly writes: number | undefined;
  readonly writeCount: number | undefined;
  /** Total read rate of the responding servers, excluding pings. Undefined unless all count them. */
  readonly reads: number | undefined;
  /** Whether a different server is now the leader. */
  readonly leaderChanged: boolean;
  /** Whether a new epoch began, possibly with the same leader. */
  readonly epochChanged: boolean;
}

/** A sample and the activity since the previous one, or an earlier one if that is too recent. */
export interface Reading {
  readonly sample: EnsembleSample;
  /** Undefined for the first sample after a pause. */
  readonly window: EnsembleWindow | undefined;
}

/** Returns the number of pings per second that a server's sessions send. */
export type PingRate = (address: string, sample: ServerSample) => number;

/** Computes the ensemble's activity between two samples. */
export function ensembleWindow(
  before: EnsembleSample,
  after: EnsembleSample,
  pings: PingRate = () => 0,
): EnsembleWindow {
  const servers = new Map<string, ServerWindow>();
  for (const member of distinctMembers(after.members)) {
    const earlier = memberAt(before, member.address);
    const was = sampleOf(earlier);
    const is = sampleOf(member);
    if (was && is && is.at > was.at) {
      const isOneSource = haveOneSource(earlier, member);
      servers.set(member.address, serverWindow(was, is, pings(member.address, is), isOneSource));
    }
  }

  const first = findLeader(before);
  const second = findLeader(after);
  const transactions = transactionsBetween(before, after);
  const hasUncountedReads = after.members.some((member) => {
    const own = sampleOf(member);
    return own !== undefined && own.totals.reads === undefined;
  });

  return {
    from: before.at,
    to: after.at,
    servers,
    writes: transactions === undefined ? undefined : transactions.count / transactions.seconds,
    writeCount: transactions?.count,
    reads: hasUncountedReads
      ? undefined
      : sumKnown([...servers.values()].map(({ reads }) => reads)),
    leaderChanged: first !== undefined && second !== undefined && first !== second,
    epochChanged: epochChanged(before, after),
  };
}

/** Returns the highest epoch that any server has seen. */
export function latestEpoch(sample: EnsembleSample): number | undefined {
  return maxKnown(sample.members.map((member) => reportedEpoch(sampleOf(member))));
}

function epochChanged(before: EnsembleSample, after: EnsembleSample): boolean {
  const was = latestEpoch(before);
  const is = latestEpoch(after);
  // Ignore decreases: the only server with the latest epoch may have missed a sample.
  return was !== undefined && is !== undefined && was < is;
}

/** Counts transactions using the most up-to-date server that appears in both samples. */
function transactionsBetween(
  before: EnsembleSample,
  after: EnsembleSample,
): { count: number; seconds: number } | undefined {
  let best: { count: number; seconds: number; zxid: bigint } | undefined;
  for (const member of after.members) {
    const was = sampleOf(memberAt(before, member.address));
    const is = sampleOf(member);
    if (was?.zxid === undefined || is?.zxid === undefined || is.zxid < 0n) continue;

    const seconds = (is.zxidAt - was.zxidAt) / 1000;
    const first = splitZxid(was.zxid);
    const last = splitZxid(is.zxid);
    if (seconds <= 0 || first.epoch !== last.epoch) continue;
    if (best !== undefined && is.zxid <= best.zxid) continue;

    const count = last.counter - first.counter;
    if (count >= 0) best = { count, seconds, zxid: is.zxid };
  }

  return epochChanged(before, after) ? undefined : best;
}

/** Allowance for random variation, in standard deviations of a Poisson count. */
const NOISE_SIGMAS = 3;

/**
 * Returns each server's lag, by address: the number of transactions in the latest epoch that it
 * trails the most up-to-date server. A follower keeps the old epoch's last zxid until the first
 * write of the new epoch. Read-only servers are omitted, and the leader's lag is always 0.
 * @param writes transactions per second, used to discount writes that happened between the queries
 *   to different servers
 */
export function computeLags(sample: EnsembleSample, writes = 0): ReadonlyMap<string, number> {
  const reported = sample.members.flatMap((member) => {
    const { zxid, zxidAt = 0 } = sampleOf(member) ?? {};
    const role = roleOf(member);
    return zxid === undefined || zxid < 0n || role === 'read-only'
      ? []
      : [{ address: member.address, role, zxidAt, ...splitZxid(zxid) }];
  });
  const [farthest] = [...reported].sort((a, b) => b.epoch - a.epoch || b.counter - a.counter);
  return new Map(
    reported.map(({ address, role, zxidAt, epoch, counter }) => {
      if (farthest === undefined || role === 'leader') return [address, 0];

      const meanwhile = (writes * Math.max(0, farthest.zxidAt - zxidAt)) / 1000;
      const behind = farthest.counter - (epoch === farthest.epoch ? counter : 0);
      return [
        address,
        Math.max(0, Math.floor(behind - meanwhile - NOISE_SIGMAS * Math.sqrt(meanwhile))),
      ];
    }),
  );
}
