import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { refreshingError, RESTORED, SELECTION } from '../znodes/znodeSelection';
import { findDroppedRow, type Menus } from './droppedRows';
import { isTreeRefreshing, readFocusedRow } from './treeFocus';

const REFRESH_TIMEOUT_MS = 5_000;
const POLL_MS = 50;

/**
 * Puts back the row that VS Code dropped from a command's arguments, once the refresh has finished.
 * It is the row that has the focus by then, so `RESTORED` follows it. See `droppedRows.ts`. Other arguments are returned unchanged.
 * @throws `UserError` if the row can't be identified. The command must not fall back to the
 * selection, which may be another znode.
 */
export async function restoreRow(command: string, args: unknown[]): Promise<unknown[]> {
  const [first, selected] = args;
  if (Array.isArray(first)) {
    if (first[0] !== SELECTION) return args;
    return [[SELECTION, await waitForFocusedRow(), RESTORED]];
  }

  const row = findDroppedRow(readMenus(command), command);
  if (row === 'none') return args;
  if (row === 'unknown' || Array.isArray(selected)) throw refreshingError();
  return [await waitForFocusedRow(), undefined, RESTORED];
}

function readMenus(command: string): Menus {
  interface Manifest {
    readonly contributes?: { readonly menus?: Menus; readonly commands?: unknown };
  }
  const own = vscode.extensions.all
    .map(({ packageJSON }) => (packageJSON as Manifest).contributes)
    .find((contributes) => JSON.stringify(contributes?.commands ?? []).includes(`"${command}"`));
  return own?.menus ?? {};
}

async function waitForFocusedRow(): Promise<unknown> {
  for (const end = Date.now() + REFRESH_TIMEOUT_MS; Date.now() < end; await sleep(POLL_MS)) {
    const wasRefreshing = isTreeRefreshing();
    const row = await readFocusedRow();
    if (row) return row;
    // The row is gone. Waiting longer would pick up whichever row the user clicks next.
    if (!wasRefreshing && !isTreeRefreshing()) break;
  }

  throw refreshingError();
}
