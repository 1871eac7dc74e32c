import type { EnsembleModel } from '../../health/monitoring/ensembleModel';
import { readEpoch } from './liveState';
import type { RolloutEvidence } from './progress';

/** Sums up what a series of samples shows about the leaders. */
export class LeaderLog {
  evidence: RolloutEvidence = { durationMs: 0, leaderChanges: 0, longestLeaderlessMs: 0 };
  private startedAt: number | undefined;
  private ledAt: number | undefined;
  private hadQuorum = true;
  private epoch: number | undefined;

  /** @param at when the sample was taken, in milliseconds */
  add(at: number, model: EnsembleModel): void {
    const { leaderChanges, longestLeaderlessMs } = this.evidence;
    // Each leader begins an epoch, even if it also led the last one.
    const epoch = model.hasQuorum ? readEpoch(model) : undefined;
    const isNew = epoch !== undefined && epoch > (this.epoch ?? Infinity);
    // Time without a leader is measured between two samples that had one. A new epoch proves that
    // there was such a gap, even if no sample showed it.
    const isGap = isNew || !this.hadQuorum || !model.hasQuorum;
    this.evidence = {
      durationMs: at - (this.startedAt ??= at),
      leaderChanges: leaderChanges + Number(isNew),
      longestLeaderlessMs: Math.max(
        longestLeaderlessMs,
        isGap ? at - (this.ledAt ?? this.startedAt) : 0,
      ),
    };
    if (isNew || this.epoch === undefined) this.epoch = epoch;
    this.hadQuorum = model.hasQuorum;
    if (model.hasQuorum && model.leader) this.ledAt = at;
  }
}
