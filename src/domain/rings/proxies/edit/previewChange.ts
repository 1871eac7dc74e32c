/**
 * Previews a what-if for the ring page and `zkw ring move`. For a pool in a proxy's file, the preview
 * is the edit itself, read back, so the two can't differ.
 */

import * as l10n from '../../../../base/l10n';
import { UserError } from '../../../../base/userError';
import { isProblems, type Result } from '../../../common/problem';
import { sharePercent } from '../../placement/loadLevel';
import { nameOf } from '../../placement/members';
import { computeMovement, findKeyChange } from '../../placement/movement';
import type { Placement } from '../../placement/placement';
import type { Server } from '../../placement/types';
import {
  applyWhatIf,
  EMPTY_WHAT_IF,
  isEmptyWhatIf,
  previewsFailure,
  tryWhatIf,
  type WhatIf,
} from '../../placement/whatIf';
import { describeMethod, draftEdit, type EditPreview, type EditSource } from './editPool';

export interface Preview {
  readonly placement: Placement;
  /** What the what-if calls each server of `placement`. */
  readonly names: readonly string[];
  /** Whether the what-if takes a live server down. */
  readonly hasFailed: boolean;
  /** For an edit, the pool that results from just deleting and appending lines instead. */
  readonly byHand?: Placement;
}

/**
 * Returns undefined if the what-if is empty. A change that we can't write is applied to the list of
 * servers, as a user would make it by hand.
 * @param source the file that `now` was read from, if any
 */
export function previewChange(
  now: Placement,
  whatIf: WhatIf,
  source: EditSource | undefined,
): Result<Preview | undefined> {
  const byHand = tryWhatIf(now, whatIf);
  if (!byHand || isProblems(byHand)) return byHand;

  const hasFailed = previewsFailure(now.servers, whatIf);
  const { failed = [], lostZones = [], ...change } = whatIf;
  const edit = source && !isEmptyWhatIf(change) ? tryEdit(now, change, source) : undefined;
  if (!edit) return { placement: byHand, names: byHand.servers.map(nameOf), hasFailed };

  // A failure isn't written. It happens to the edited pool.
  const written = listPreviewedServers(edit);
  const failure = { ...EMPTY_WHAT_IF, failed, lostZones };
  // This keeps the options that no file states, such as HAProxy's release.
  const placement = byHand.withServers(applyWhatIf(written, failure));
  if (isProblems(placement)) return placement;

  return {
    placement,
    names: edit.names,
    hasFailed: hasFailed || previewsFailure(written, failure),
    byHand,
  };
}

/** Returns undefined if the change can't be written, or if `now` isn't the file's pool as it stands. */
function tryEdit(now: Placement, change: WhatIf, source: EditSource): EditPreview | undefined {
  try {
    const edit = draftEdit(source, change).preview();
    const isFilesPool =
      describeMethod(edit.before) === describeMethod(now) &&
      edit.before.servers.length === now.servers.length;
    return isFilesPool ? edit : undefined;
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}

/** Unless names are hashed, a new server keeps the what-if's name, since the user has yet to choose one. */
const listPreviewedServers = ({ after, names }: EditPreview): readonly Server[] =>
  after.servers.map((server, i) => {
    const name = names[i] ?? nameOf(server);
    return after.preset.names === 'hashed' || name === nameOf(server)
      ? server
      : { ...server, name };
  });

/** A smaller difference isn't worth a sentence. */
const MIN_EXTRA_MOVEMENT = 0.01;

/** Warns if the same change moves more when it is made by hand. Otherwise, returns undefined. */
export function warnOfChangeByHand(
  before: Placement,
  { placement, byHand }: Preview,
): string | undefined {
  if (!byHand || before.preset.policy || byHand.preset.policy) return undefined;
  if (findKeyChange(before, byHand) === 'input') return undefined;

  const { moved } = computeMovement(before, byHand);
  return moved > computeMovement(before, placement).moved + MIN_EXTRA_MOVEMENT
    ? l10n.t(
        'This preview assumes that you edit the file from the ring page or with zkw ring edit, which keep the servers’ IDs, names and order. If you delete and append the lines by hand, {0} of the hash space moves.',
        sharePercent(moved),
      )
    : undefined;
}
