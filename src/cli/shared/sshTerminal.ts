import { messageOf } from '../../base/assert';
import * as l10n from '../../base/l10n';
import { sentences } from '../../domain/common/joinText';
import { SshLoginStopped } from '../../zk/api/setupError';
import { allowSshLogin, logInToSsh } from '../../zk/transport/ssh';
import { CodedError } from './failure';
import { ask } from './prompt';

/**
 * Logs in to an SSH host, and puts ssh's questions to the user. If nobody can be asked, the first
 * connection logs in instead.
 * @throws CodedError if the login fails
 */
export async function logInOnTerminal(host: string, canPrompt: boolean): Promise<void> {
  if (!canPrompt || !process.stderr.isTTY) return allowSshLogin(host);
  try {
    await logInToSsh(host, ({ lines, isSecret }) => {
      for (const line of lines.slice(0, -1)) process.stderr.write(`${line}\n`);
      return ask(`${lines.at(-1) ?? ''} `, { isSecret });
    });
  } catch (cause) {
    if (!(cause instanceof SshLoginStopped))
      throw new CodedError({ code: 'cannotConnect' }, messageOf(cause), { cause });
    const advice = l10n.t('The login is not retried until you connect again.');
    throw new CodedError({ code: 'authFailed' }, sentences(cause.message, advice), { cause });
  }
}
