import * as l10n from '../../base/l10n';
import { displayName } from './displayName';
import { childPath, findPathProblem, type ZPath } from './path';

/**
 * Validates a znode name under `parent` and returns an error message, if any. Slashes denote
 * intermediate znodes.
 */
export function validateZnodeName(name: string, parent: ZPath): string | undefined {
  return name === '' ? l10n.t('Enter a name.') : validateZnodePath(childPath(parent, name));
}

/** Quotes text that `parsePath` rejected, and says why it is invalid. */
export function describeInvalidPath(text: string): string {
  return l10n.t('“{0}” is not a valid path. {1}', displayName(text), validateZnodePath(text) ?? '');
}

/** Returns a sentence that says why a path is invalid, or undefined if it is valid. */
export function validateZnodePath(path: string): string | undefined {
  const problem = findPathProblem(path);
  switch (problem?.kind) {
    case undefined:
      return undefined;
    case 'notAbsolute':
      return l10n.t('A path must start with /.');
    case 'trailingSlash':
      return l10n.t('A name or path cannot end with /. Remove it.');
    case 'emptySegment':
      return l10n.t('There is no name between two slashes. Remove one.');
    case 'relativeSegment':
      return l10n.t('ZooKeeper does not allow the names . and ..');
    case 'character': {
      // ZooKeeper validates UTF-16 units, but report the whole code point: an emoji is a surrogate
      // pair.
      const code = path.codePointAt(problem.index) ?? problem.code;
      const name = `U+${code.toString(16).toUpperCase().padStart(4, '0')}`;
      return code < 0x20 || (code >= 0x7f && code <= 0x9f)
        ? l10n.t('ZooKeeper does not allow control characters in names. Remove {0}.', name)
        : l10n.t('ZooKeeper does not allow the character {0} in names. Remove it.', name);
    }
  }
}
