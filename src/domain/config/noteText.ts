import * as l10n from '@vscode/l10n';
import { startsAnew } from './voterStep';
import type { WriteNote } from './writeResult';

/** What must be known before the files are applied. */
export function noteText(note: WriteNote): string {
  const { path } = note;
  if (note.kind === 'listKept') {
    return l10n.t('{0} has groups or weights: its server list is left unchanged.', path);
  }
  if (note.kind === 'listChanged') {
    return l10n.t(
      '{0} has different servers than before: change them one at a time, following the runbook in PLAN.md.',
      path,
    );
  }
  const { before, voters, planned } = note;
  const texts = [
    ...(startsAnew(note)
      ? [
          l10n.t(
            'Before applying {0}, stop the one server that has the data, so that both start with the two-server list.',
            path,
          ),
        ]
      : []),
    voters === planned
      ? l10n.t(
          '{0} goes from {1} to {2} voters: apply it only after the file with {1} has been applied and all servers are in sync.',
          ...[path, before, voters],
        )
      : l10n.t(
          '{0} has {1} voters as a step toward {2}, since changing two at once could elect two leaders: apply it, wait until all servers are in sync, then write the files again.',
          path,
          voters,
          planned,
        ),
    ...(voters < before
      ? [
          l10n.t(
            'The removed server keeps its volumes or claims; compose stops it with --remove-orphans.',
          ),
        ]
      : []),
  ];
  return texts.join(' ');
}
