/** Tracks the edits that a ring page can make to its pool's file, and those that are unsaved. */

import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { decodeTextFileLeniently } from '../../domain/common/textFile';
import { isEmptyWhatIf } from '../../domain/rings/placement/whatIf';
import { resolvePreset } from '../../domain/rings/presetChoice';
import { findEditObstacle } from '../../domain/rings/proxies/edit/openPool';
import { describeOtherPools } from '../../domain/rings/proxies/edit/otherPools';
import type { PoolRing } from '../../domain/rings/proxies/pool';
import { readPools } from '../../domain/rings/proxies/readPools';
import { listWarnings } from '../../domain/rings/proxies/reasons';
import { contradictsSource } from '../../domain/rings/ringState';
import type { RingSettings } from '../../domain/rings/settings';
import type { NearbyFiles } from '../../services/rings/nginxContext';
import type { RingFolder } from './folder';
import type { MembershipState } from './memberWatcher';

/** Whether the page offers to write its preview to the pool's file. */
export function canEditFile(settings: RingSettings, membership: MembershipState): boolean {
  const { editLimits, message, next, program } = membership;
  const pool = next ?? program;
  if (!editLimits || !pool || message !== '' || isEmptyWhatIf(settings.whatIf)) return false;

  // The file wouldn't get an algorithm that the user has chosen on the page, outside the preview.
  const shown = resolvePreset(settings, membership);
  if ((shown.next ?? shown).preset !== pool.preset) return false;
  if (contradictsSource(membership, settings)) return false;
  return findEditObstacle(editLimits, pool, settings.whatIf) === undefined;
}

/**
 * Returns the saved version of a pool, with the warnings and the log of the edited one. Returns
 * undefined if they place keys alike, or can't be compared.
 */
export function findSavedPool(
  edited: PoolRing,
  texts: { readonly saved: string; readonly edited: string },
  file: string,
  name: string,
): PoolRing | undefined {
  const saved = readPools(texts.saved, file).find((pool) => pool.name === name);
  if (!saved || 'reason' in saved) return undefined;
  // Without a hash on both sides, there are no keys to follow.
  if ((saved.hashingAlternative ?? edited.hashingAlternative) && saved.preset !== edited.preset) {
    return undefined;
  }

  const placementOf = ({ preset, options, servers }: PoolRing) => ({ preset, options, servers });
  if (isDeepStrictEqual(placementOf(saved), placementOf(edited))) return undefined;

  const otherPools = describeOtherPools(saved, edited, readPools(texts.edited, file));
  return { ...saved, warnings: [...edited.warnings, ...listWarnings(otherPools)], log: edited.log };
}

/** Gives access to the files around a pool's file, as far as they are in the ring's folder. */
export function openFilesAround(
  folder: Pick<RingFolder, 'read' | 'list'>,
  file: string,
): NearbyFiles {
  const locate = (path: string): string => posix.join(posix.dirname(file), path);
  return {
    read: async (path) => decodeTextFileLeniently(await folder.read(locate(path))),
    list: (path) => folder.list(locate(path)),
  };
}
