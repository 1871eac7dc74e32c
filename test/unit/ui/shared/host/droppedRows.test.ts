import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Commands } from '../../../../../src/ui/shared/host/contributions';
import { findDroppedRow, type Menus } from '../../../../../src/ui/shared/host/droppedRows';

const { contributes } = JSON.parse(readFileSync('package.json', 'utf8')) as {
  contributes: { menus: Menus };
};

it.each([
  [Commands.znodeDelete, 'focused'],
  [Commands.subtreeImport, 'focused'],
  [Commands.znodeCreate, 'focused'],
  [Commands.treeFilter, 'focused'],
  [Commands.ringShow, 'focused'],
  [Commands.ringShowPage, 'unknown'],
  [Commands.treeClearFilter, 'unknown'],
  [Commands.connectionDisconnect, 'unknown'],
  [Commands.historyShow, 'focused'],
  [Commands.treeRefreshAll, 'none'],
  [Commands.historyRestore, 'none'],
  [Commands.historyUndo, 'none'],
])('takes the dropped row of %s to be: %s', (command, row) => {
  expect(findDroppedRow(contributes.menus, command)).toBe(row);
});
