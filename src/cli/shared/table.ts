/** Tables that people read in a terminal, and that scripts read from a pipe. */

import { formatTable } from '../../domain/common/columns';
import { formatName } from './output';

/** A cell whose text for people, such as `26%`, differs from that for scripts, such as `0.255858`. */
export interface DualCell {
  readonly terminal: string;
  readonly pipe: string;
}

/** An undefined cell is blank in a terminal, and is left out in a pipe. */
export type OutputCell = string | number | DualCell | undefined;

const textFor = (target: keyof DualCell, cell: NonNullable<OutputCell>): string =>
  typeof cell === 'object' ? cell[target] : String(cell);

/** Aligns the columns if standard output is a terminal. Otherwise, it separates them with tabs. */
export function formatRows(rows: readonly (readonly OutputCell[])[]): string {
  if (process.stdout.isTTY) {
    return formatTable(
      rows.map((row) => row.map((cell = '') => formatName(textFor('terminal', cell)))),
    );
  }

  const formatRow = (row: readonly OutputCell[]): string =>
    row.flatMap((cell) => (cell === undefined ? [] : textFor('pipe', cell))).join('\t');
  return rows.map((row) => `${formatRow(row)}\n`).join('');
}
