import { randomBytes } from 'node:crypto';
import { lstat, rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { codeOf } from '../../base/assert';
import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';

/** Exports can hold secrets. `wx` fails on anything that exists, so it never follows a link. */
export const NEW_PRIVATE_FILE = { flag: 'wx', mode: 0o600 } as const;

/** The usual mode, for a file without secrets. The umask narrows it. */
export const SHARED_FILE_MODE = 0o666;

/** An unpredictable path next to `path`, to write to until the content is complete. */
export function temporaryPath(path: string): string {
  const name = `${basename(path).slice(0, 60)}.${randomBytes(6).toString('hex')}.part`;
  return join(dirname(path), name);
}

/** Creates or replaces a file atomically, by default readable only by its owner. Nothing is left behind if it rejects. */
export async function writeFileAtomically(
  file: string,
  text: AsyncIterable<string> | string | Uint8Array,
  mode: number = NEW_PRIVATE_FILE.mode,
): Promise<void> {
  const existing = await lstat(file).catch(() => undefined);
  if (existing && !existing.isFile()) {
    throw new UserError(
      l10n.t('{0} is a folder, a link or a device. Choose another file name.', file),
    );
  }

  const temporary = temporaryPath(file);
  try {
    await writeFile(temporary, text, { ...NEW_PRIVATE_FILE, mode, flush: true });
    await moveIntoPlace(temporary, file);
  } finally {
    await rm(temporary, { force: true });
  }
}

const RETRY_DELAYS_MS = [20, 100, 400, 1_500, 3_000];

/** Renames what was just written. On Windows, it waits up to 5 s for a virus scanner to close it. */
export async function moveIntoPlace(temporary: string, path: string): Promise<void> {
  for (const delayMs of process.platform === 'win32' ? RETRY_DELAYS_MS : []) {
    try {
      return await rename(temporary, path);
    } catch (error) {
      if (!['EPERM', 'EACCES', 'EBUSY'].includes(String(codeOf(error)))) throw error;
      await setTimeout(delayMs);
    }
  }

  await rename(temporary, path);
}
