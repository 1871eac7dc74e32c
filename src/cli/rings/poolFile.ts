/** Reads and saves the file that `zkw ring edit` changes. */

import { realpath, stat } from 'node:fs/promises';
import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';
import { decodeConfigFile, encodeConfigFile } from '../../domain/capacity/config/common/fileBytes';
import { detectEncoding } from '../../domain/common/textFile';
import { withLockFile } from '../../services/files/lockFile';
import { writeAllOrNone } from '../../services/files/restoreOnFailure';
import { explainWriteError } from '../shared/fileError';
import { readText } from './placementArguments';

/** Reads a file without losing a byte, since proxies accept any bytes in a comment. */
export const readPoolFile = (file: string): Promise<string> =>
  readText(file, (bytes) => {
    if (detectEncoding(bytes).label === 'utf-8') return decodeConfigFile(bytes);
    throw new UserError(l10n.t('The file is encoded as UTF-16. Save it as UTF-8.'));
  });

/**
 * Saves an edit, unless the file has changed since it was read.
 * @param original the result of `readPoolFile`
 * @throws UserError if nothing was saved
 */
export async function savePoolFile(file: string, original: string, edited: string): Promise<void> {
  try {
    if (!(await stat(file)).isFile()) {
      throw new UserError(l10n.t('nothing was saved, because {0} is a pipe or a device', file));
    }

    await withLockFile(await realpath(file), describeBusy, async () => {
      if ((await readPoolFile(file)) !== original) {
        throw new UserError(
          l10n.t('nothing was saved, because {0} has changed since it was read; try again', file),
        );
      }

      await writeAllOrNone([{ path: file, text: encodeConfigFile(edited) }]);
    });
  } catch (error) {
    throw error instanceof UserError ? error : explainWriteError(file, error);
  }
}

const describeBusy = (lock = ''): string =>
  l10n.t(
    'nothing was saved, because another zkw is saving this file; try again, or delete {0} if none is running',
    lock,
  );
