import { sumOf } from '../../src/domain/math/arithmetic';
import { fixedPercent, formatCount } from '../../src/domain/numbers';
import { imbalanceQuantile } from '../../src/domain/placement/balance';
import type { Warning } from '../../src/domain/placement/types';
import type { RingStrings } from '../../src/domain/ring/strings';
import type { RingSnapshot } from '../../src/protocol/ring';
import { fill } from '../shared/text';
import { times } from './numbers';
import type { Part, Parts } from './parts';
import type { KeySummary } from './placerMessages';

/** What the middle of the picture says, and the same as a sentence. */
export interface Answer {
  readonly title: string;
  readonly figure: string;
  readonly lines: readonly string[];
  readonly sentence: string;
}

/** Who has too much or, under a what-if, how much moves. */
export function answerOf(snapshot: RingSnapshot, parts: Parts): Answer | undefined {
  const { fullest } = parts;
  if (!fullest) return undefined;
  return snapshot.after
    ? moveAnswer(snapshot, parts, fullest)
    : partAnswer(snapshot.strings, parts, fullest);
}

/** What one server has. */
export function partAnswer(strings: RingStrings, { keys }: Parts, part: Part): Answer {
  const { after, fair, ratio, name: title } = part;
  const { label } = part.server;
  const what = keys > 0 ? fill(strings.ofKeys, formatCount(keys)) : strings.ofSpace;
  if (fair === 0) {
    const lines = [what, strings.takesNoKeys];
    return {
      title,
      figure: fixedPercent(after),
      lines,
      sentence: `${label}: ${strings.takesNoKeys}`,
    };
  }
  const verdict = strings[`verdict_${verdictOf(part)}`];
  const sentence = fill(strings.hasShare, label, times(ratio), what, verdict);
  return { title, figure: times(ratio), lines: [strings.itsFairShare, what, verdict], sentence };
}

function verdictOf({
  ratio,
  level,
}: Part): 'low' | 'even' | 'fairlyEven' | 'uneven' | 'veryUneven' {
  if (level === 'under') return 'low';
  if (level === 'fair') return 'even';
  if (ratio <= 1.25) return 'fairlyEven';
  return ratio <= 1.6 ? 'uneven' : 'veryUneven';
}

function moveAnswer(snapshot: RingSnapshot, { moved, keys, all }: Parts, fullest: Part): Answer {
  const { strings, after, preset, choices } = snapshot;
  const what = keys > 0 ? fill(strings.keysMove, formatCount(keys)) : strings.spaceMoves;
  const error = keys === 0 && after && after.error > 0 ? ` ± ${fixedPercent(after.error)}` : '';
  // Who gains and loses at once could have kept something.
  const swapped = sumOf(all, ({ gain, loss }) => Math.min(gain, loss));
  const isSame = (choices.whatIf.preset ?? preset) === preset;
  const needless = after?.needless
    ? [fill(strings.needlessly, fixedPercent(after.needless.share))]
    : isSame && moved > 0 && swapped < 0.001
      ? [strings.hadTo]
      : [];
  const then = fill(strings.fullestThen, fullest.name, times(fullest.ratio));
  return {
    title: '',
    figure: fixedPercent(moved),
    lines: [what, ...needless, then],
    sentence: [`${fixedPercent(moved)}${error} ${what}`, ...needless, then].join(' · '),
  };
}

const hashWarning = (warnings: readonly Warning[], start: string): string | undefined =>
  warnings.find(({ code }) => code.startsWith(start))?.message;

/** Below this many times of what chance explains, it does. */
const LEEWAY = 1.15;

/** Why the fullest server has so much, or why more moves than has to; '' when there is nothing to say. */
export function reasonOf(
  { strings, now, after, virtualNodes, warnings }: RingSnapshot,
  { fullest }: Parts,
  keys: KeySummary | undefined,
): string {
  if (after) return after.needless ? `${after.needless.cause} ${after.needless.cure}` : '';
  if (!now || fullest?.level !== 'over') return '';
  const { index, server, fair, ratio } = fullest;
  const space = server.share / fair;
  if (keys && keys.total > 0) {
    const counted = (keys.counts[index] ?? 0) / keys.total / fair;
    if (ratio > LEEWAY * counted) return strings.whyPopular;
    const expected = keys.total * fair;
    // Three standard deviations of a count.
    const chance = 1 + 3 / Math.sqrt(Math.max(1, expected));
    if (counted > LEEWAY * space) {
      return counted > LEEWAY * chance * space
        ? (hashWarning(warnings, 'hash.') ?? strings.whySimilar)
        : fill(strings.whyFew, Math.round(expected));
    }
  }
  const nodes = Math.round(now.virtualNodes * fair);
  if (nodes === 0) return '';
  const normal = imbalanceQuantile(Math.round(1 / fair), nodes);
  if (space > LEEWAY * normal) return hashWarning(warnings, 'hash.15bit') ?? '';
  const chance = fill(strings.whyChance, nodes, times(normal));
  return virtualNodes === '' ? chance : `${chance} ${fill(strings.moreNodes, virtualNodes)}`;
}
