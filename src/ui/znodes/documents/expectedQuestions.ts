import type { ZPath } from '../../../domain/znodes/path';
import { isNewerVersion, type ValueVersion } from '../../../domain/znodes/stat';
import { findLeftoverMarker } from './conflictMarkers';

/** The facts about a save that are known before its first request. */
export interface SaveFacts {
  readonly path: ZPath;
  readonly text: string;
  /** The version that the save may replace, and its text. */
  readonly base: ValueVersion | undefined;
  readonly baseText: string | undefined;
  /** The last version that was seen on the server. It can be older than the base. */
  readonly seen: ValueVersion | 'deleted' | undefined;
}

/**
 * Predicts a conflict or broken syntax. This only decides whether the save starts with a busy quick
 * input.
 */
export async function expectsQuestion(facts: SaveFacts): Promise<boolean> {
  const { path, text, base, baseText = '', seen } = facts;
  if (!base || seen === 'deleted') return true;
  if (seen && isNewerVersion(seen, base)) return true;
  if (findLeftoverMarker(baseText, text) !== undefined) return true;

  const { findSyntaxRegression } = await import('../../../domain/znodes/values/syntax');
  return findSyntaxRegression(path, baseText, text) !== undefined;
}
