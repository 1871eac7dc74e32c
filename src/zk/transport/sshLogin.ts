import * as l10n from '../../base/l10n';
import { displayName } from '../../domain/znodes/displayName';
import { escapeDeceptive } from '../../domain/znodes/visibleText';
import { SshLoginStopped } from '../api/setupError';
import { DEBUG_LINE } from './tunnel';

export interface SshQuestion {
  /** All of ssh's words, made safe to show. The last line is the question itself. */
  readonly lines: readonly string[];
  /** `hostKey` and `choice` take `yes` or `no`. A server's question is always a `secret`. */
  readonly kind: 'secret' | 'hostKey' | 'choice';
  /** The `(user@host)` that starts a server's question. */
  readonly serverMark: string | undefined;
}

/** Asks the user. It resolves with undefined if they cancel. */
export type SshAsker = (question: SshQuestion) => Promise<string | undefined>;

/** OpenSSH 8.5 and later put this before a server's text (`input_userauth_info_req`). */
const SERVER_MARK = /^\(.*?\)/;
const HOST_KEY = /\nAre you sure you want to continue connecting \(yes\/no[^)]*\)\? ?$/;
const YES_OR_NO = /\(yes\/no[^)]*\)[?:] ?$|^Please type 'yes'/;
const PASSWORD = /password: ?$/i;
/** The messages of ssh after which another attempt would fail too, and might lock the account. */
const DENIED =
  /Permission denied \(|Too many authentication failures|Authentication failed|Host key verification failed/;
const MAX_LINE_CHARS = 300;

/** Collapses padding, with which a server could push its mark out of sight. U+2800 is blank too. */
const toVisible = (line: string): string =>
  escapeDeceptive(line.replace(/[\s\u2800]+/g, ' ').trim());

/** Decides who answers the questions of an SSH host, and when to stop logging in to it. */
export class SshLogin {
  /** Set only while a user's action waits for the login. */
  asker: SshAsker | undefined;
  /** Gets the lines that ssh prints meanwhile, made safe to show. A server may have written them. */
  onMessage: ((line: string) => void) | undefined;
  /** Why no login may start until the user asks for one. */
  stopped: SshLoginStopped | undefined;
  /** When the user last answered, on the `performance` clock. Infinity while a prompt is open. */
  answeredAt: number | undefined;
  private readonly asked = new Set<string>();

  constructor(readonly host: string) {}

  /** Forgets the previous attempt. */
  begin(): void {
    this.asked.clear();
    this.answeredAt = undefined;
  }

  /** @throws SshLoginStopped if there is no answer */
  async answer(text: string, pid: string): Promise<string> {
    const { asker, host } = this;
    const serverMark = SERVER_MARK.exec(text)?.[0];
    const isSecret = serverMark !== undefined || !YES_OR_NO.test(text);
    if (!asker) {
      // Neither answer reaches the server, and ssh may have another key to try.
      if (!isSecret) return 'no';
      if (text.startsWith('Enter passphrase for ')) return '';
      throw this.stop(l10n.t('{0} asks for a password or a code.', host));
    }

    // A jump host's ssh doesn't get our options, so it would ask three times.
    if (PASSWORD.test(text) && this.asked.has(pid + text)) {
      throw this.stop(l10n.t('{0} rejected the password.', host));
    }

    this.asked.add(pid + text);
    const lines = text.split('\n').map(toVisible).filter(Boolean);
    const kind = isSecret ? 'secret' : HOST_KEY.test(text) ? 'hostKey' : 'choice';
    this.answeredAt = Infinity;
    const answer = await asker({
      lines,
      kind,
      serverMark: serverMark && toVisible(serverMark),
    }).finally(() => {
      this.answeredAt = performance.now();
    });
    if (answer === undefined) throw this.stop(l10n.t('The login to {0} was canceled.', host));
    return answer;
  }

  /** Reads a line of ssh's error output. A jump host's denial is not the last one. */
  readError(line: string): void {
    if (line.trim() === '' || DEBUG_LINE.test(line)) return;
    if (!DENIED.test(line)) return this.onMessage?.(toVisible(line));
    this.stop(
      l10n.t('{0}: {1}', l10n.t('SSH to {0}', this.host), displayName(line.trim(), MAX_LINE_CHARS)),
    );
  }

  private stop(reason: string): SshLoginStopped {
    return (this.stopped ??= new SshLoginStopped(reason));
  }
}
