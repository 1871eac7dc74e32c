import { isProblems } from '../../common/problem';
import { measureLoad } from './measureLoad';
import { isUp, nameOf } from './members';
import { findKeyChange } from './movement';
import type { Placement } from './placement';
import { findPreset } from './presets';
import type { KeyTraffic } from './traffic';
import type { Options } from './types';
import { EMPTY_WHAT_IF, tryWhatIf, type WhatIf } from './whatIf';

const JOINING_SERVER = '192.0.2.254:11211';
/** Caps keys × servers for rendezvous hashing, which scores every pair. */
const MAX_SCORES = 1e8;

/**
 * The results for one preset. Fractions are 0 to 1, and unset if they are unknown or if keys have no
 * fixed server.
 */
export interface Strategy {
  readonly preset: string;
  /** The placement's options, including defaults. */
  readonly options?: Options;
  /** The load of the busiest server over its fair share. For a policy, it is the long-run average. */
  readonly peak?: number;
  /** The fraction that gets another server after a switch from the current preset. */
  readonly switchMoves?: number | undefined;
  /** The same when a server of median weight joins, and when the last one that is up leaves. */
  readonly joinMoves?: number | undefined;
  readonly leaveMoves?: number | undefined;
  /** Why there are no figures: it refuses the servers or the keys, or would take too long. */
  readonly problem?: 'servers' | 'keys' | 'size';
}

/**
 * Evaluates each preset as a what-if of `current`, so that a preview shows the same figures. Each
 * result can take seconds, so don't call it in the extension host.
 */
export function* evaluateStrategies(
  current: Placement,
  presets: readonly string[],
  traffic?: KeyTraffic,
): Generator<Strategy, void> {
  for (const preset of presets) {
    yield {
      preset,
      ...(findPreset(preset)?.policy ? { peak: 1 } : evaluate(current, preset, traffic)),
    };
  }
}

function evaluate(
  current: Placement,
  preset: string,
  traffic?: KeyTraffic,
): Omit<Strategy, 'preset'> {
  const isCurrent = preset === current.preset.id;
  const tried = isCurrent ? current : change(current, { preset });
  if (!tried) return { problem: 'servers' };
  if (traffic && !acceptsAll(tried, traffic)) return { problem: 'keys' };

  const keys = traffic?.count ?? 0;
  const up = tried.servers.filter(isUp).map(nameOf);
  if (tried.lookup.kind === 'rendezvous' && keys * up.length > MAX_SCORES) {
    return { problem: 'size' };
  }

  const { peak, movedTo } = measureLoad(tried, traffic);
  const joined = change(tried, { added: [JOINING_SERVER] });
  const left = up.length > 1 ? change(tried, { removed: up.slice(-1) }) : undefined;
  const keyChange = findKeyChange(current, tried);
  const isKnown = keys > 0 ? keyChange !== 'input' : !keyChange;
  return {
    options: tried.options,
    peak,
    switchMoves: isKnown && !isCurrent ? measureLoad(current, traffic).movedTo(tried) : undefined,
    joinMoves: joined && movedTo(joined),
    leaveMoves: left && movedTo(left),
  };
}

function change(placement: Placement, whatIf: Partial<WhatIf>): Placement | undefined {
  const changed = tryWhatIf(placement, { ...EMPTY_WHAT_IF, ...whatIf });
  return isProblems(changed) ? undefined : changed;
}

function acceptsAll(placement: Placement, { count, bytesAt }: KeyTraffic): boolean {
  for (let i = 0; i < count; i++) if (!placement.accepts(bytesAt(i))) return false;
  return true;
}
