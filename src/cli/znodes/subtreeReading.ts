import * as l10n from '../../base/l10n';
import type { ZPath } from '../../domain/znodes/path';
import { countSubtree } from '../../services/znodes/subtree/countSubtree';
import type { ZkReader } from '../../zk/api/client';
import type { ZkError } from '../../zk/api/errors';
import { EXIT, type ExitCode } from '../shared/command';
import { adviseOnPermission, type ErrorContext } from '../shared/errorText';
import { printError, reported } from '../shared/output';
import { progress } from '../shared/progress';

/** Reports znodes whose children can't be listed, which leaves the output incomplete. */
export class UnreadableReporter {
  code: ExitCode = EXIT.ok;

  /** Returns the `onClosed` callback for a read of this ensemble. */
  readonly listen =
    (ensemble: ErrorContext) =>
    (path: ZPath, { code }: ZkError): void => {
      printError(l10n.t('{0}: not allowed to list its children ({1})', path, code));
      if (this.code === EXIT.ok) printError(adviseOnPermission(ensemble));
      this.code = EXIT.failed;
      reported.failure = { code: 'incomplete' };
    };
}

/** Starts a progress bar for reading a subtree. The caller adds each znode that it reads. */
export async function startReading(client: ZkReader, top: ZPath): Promise<void> {
  const total = progress.isEnabled ? await countSubtree(client, top) : undefined;
  progress.start(l10n.t('Reading znodes'), total);
}
