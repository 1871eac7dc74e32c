import { messageOf } from '../../base/assert';
import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';

/** Node's message is matched because an error from a worker thread has lost its other fields. */
const FILE_ERROR = /^(ENOENT|ENOTDIR|EACCES|EPERM): [^,]+, \w+ '(.*?)'(?: -> '.*')?$/s;

/**
 * Describes an error. Common file errors name the file and the next step, instead of a system call.
 * @param file the name to show, if the error is about a temporary file that stands in for it
 */
export function describeFileError(error: unknown, file?: string): string {
  const [, code, path] = FILE_ERROR.exec(messageOf(error)) ?? [];
  if (path === undefined) return messageOf(error);
  return code === 'ENOENT' || code === 'ENOTDIR'
    ? l10n.t('{0}: no such file or folder. Check the path.', file ?? path)
    : l10n.t('{0}: permission denied. Check its owner and permissions.', file ?? path);
}

const isFileError = (error: unknown): boolean => FILE_ERROR.test(messageOf(error));

/** Describes a failure to read a file, and names the file exactly once. */
export function describeReadError(path: string, error: unknown): string {
  return isFileError(error)
    ? describeFileError(error)
    : l10n.t('cannot read {0}: {1}', path, messageOf(error));
}

/** Returns the error to throw for a failed write. It names `path` instead of a temporary file. */
export const explainWriteError = (path: string, cause: unknown): unknown =>
  isFileError(cause) ? new UserError(describeFileError(cause, path), { cause }) : cause;
