import type { RingKeys, RingSnapshot } from '../../../src/protocol/ring';
import type { Distribution, ServerShare } from './distribution';
import { ACCENT } from './serverColors';

/** The page's questions: where a key lands, what a change moves, and which server gets too much. */
export type HighlightKind = 'key' | 'change' | 'load';

/** What the page currently emphasizes. It decides the headline and which arcs are highlighted. */
export interface RingHighlight {
  readonly kind: HighlightKind;
  /**
   * The highlighted server: the key's owner or the most loaded server. Undefined for a change,
   * which highlights the arcs that move.
   */
  readonly subject: ServerShare | undefined;
  /** The servers' shares. In a large pool, only `subject` has a color. */
  readonly distribution: Distribution;
}

/**
 * Highlights the `latest` action or, if that has nothing to show, the next kind that does.
 */
export function pickHighlight(
  latest: HighlightKind | undefined,
  { after }: RingSnapshot,
  distribution: Distribution,
  typed: RingKeys['typed'],
): RingHighlight {
  const content = { change: after, key: typed, load: distribution };
  const kind = ([latest, 'change', 'key'] as const).find((it) => it && content[it]) ?? 'load';
  const subjects = { key: typed?.movesTo ?? typed?.owner, load: distribution.mostLoaded?.index };
  const subject = kind === 'change' ? -1 : (subjects[kind] ?? -1);
  const byIndex = distribution.byIndex.map((part) =>
    part.index === subject ? { ...part, color: part.color ?? ACCENT } : part,
  );
  const all = distribution.all.map((part) => byIndex[part.index] ?? part);
  return { kind, subject: byIndex[subject], distribution: { ...distribution, all, byIndex } };
}
