import { constants, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { codeOf } from '../../base/assert';
import { UserError } from '../../base/userError';
import { createPrivateFile, readIfSmall } from './smallFiles';

/** The lock files that this process holds. */
const heldLocks = new Set<string>();

/**
 * Runs a task while no other one has the lock of this file, as Git's lock files do.
 * @throws UserError with the text of `describeBusy`, which gets the lock file's path unless this
 *   process has the lock
 */
export async function withLockFile<T>(
  path: string,
  describeBusy: (lock?: string) => string,
  task: () => Promise<T>,
): Promise<T> {
  // No `include` with a wildcard matches a name that starts with a dot.
  const lock = join(dirname(path), `.${basename(path)}.lock`);
  if (heldLocks.has(lock)) throw new UserError(describeBusy());

  heldLocks.add(lock);
  try {
    if (await isAbandoned(lock)) await rm(lock, { force: true });
    await createPrivateFile(lock, Buffer.from(`${process.pid}`));
  } catch (error) {
    heldLocks.delete(lock);
    const code = String(codeOf(error));
    if (code === 'EEXIST') throw new UserError(describeBusy(lock));
    // The task may still be possible in a folder that takes no new file.
    if (['EACCES', 'EPERM', 'EROFS', 'ENOENT'].includes(code)) return task();

    // A full disk leaves an empty file.
    await rm(lock, { force: true });
    throw error;
  }

  try {
    return await task();
  } finally {
    await rm(lock, { force: true }).finally(() => heldLocks.delete(lock));
  }
}

/** Whether a lock's process has ended. In a new container, this process can have the same ID. */
async function isAbandoned(lock: string): Promise<boolean> {
  const pid = Number(await readIfSmall(lock, constants.O_RDONLY));
  try {
    return pid > 0 && (pid === process.pid || !process.kill(pid, 0));
  } catch (error) {
    return codeOf(error) === 'ESRCH';
  }
}
