import * as l10n from '../../base/l10n';
import { printError } from './output';

/**
 * Prints the last line of every preview, so that nobody takes it for the real thing. It goes to
 * stderr, also with `--json`.
 * @param nextStep a lowercase phrase that says how to go on or why not to, or undefined if there is
 *   nothing to do
 */
export function endPreview(nextStep: string | undefined): void {
  printError(
    l10n.t(
      'this was only a preview, so nothing was changed; {0}',
      nextStep ?? l10n.t('there is nothing to do'),
    ),
  );
}

/** Says how to go on after `--dry-run`, given the flags that the change still needs. */
export const describeRealRun = (flags = ''): string =>
  flags
    ? l10n.t('to make the change, replace --dry-run with {0}', flags)
    : l10n.t('to make the change, leave out --dry-run');
