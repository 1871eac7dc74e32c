import type { HealthClaim, RemedyStep } from '../../findings/finding';
import { toSteps, type RuleStep } from '../../findings/rule';

/**
 * The category of a log message. Findings are ranked in this order.
 * - `fatal`: a cause that keeps a server or client from working, so it is over once that works again
 * - `error`, `warning`: a cause that can last while the server works
 * - `symptom`: it has several possible causes, so it never goes into a live finding's title
 * - `noise`: harmless
 */
export const MESSAGE_KINDS = ['fatal', 'error', 'warning', 'symptom', 'noise'] as const;

/** One cause, with the messages that reveal it. */
export interface LogMessage {
  /** The finding's rule. If a live rule has the same ID, this message explains its findings. */
  readonly rule: string;
  readonly kind: (typeof MESSAGE_KINDS)[number];
  /**
   * Alternatives, separated by `|` or line breaks. Each is a literal phrase, or several joined by
   * `&`, which must all occur in one entry, including its stack trace. Case is ignored. One
   * that starts with `?` means nothing without a sign of ZooKeeper in its entry, like a network error.
   * One that starts with `!` is a fault of any program, and gets this cause and remedy only in a
   * server's log. Don't list a phrase that only wraps other errors, unless the message is a `symptom`
   * or its title holds for all of them.
   */
  readonly phrases: string;
  readonly title: string;
  readonly cause: string;
  /** One harmless step, or several steps in order. Read it with {@link remedyOf}. */
  readonly remedy?: string | readonly RuleStep[];
  /**
   * Whether it is over once the server or client works again. By default, `fatal` and `symptom` are.
   * In a server's log, the claims cover such a message: it can explain an outage, but raises none.
   */
  readonly endsOnRecovery?: boolean;
  /** It is over as soon as the server reaches a leader, even if the sync then fails. */
  readonly endsOnReachingLeader?: boolean;
  /** It may have damaged the data, so it counts, however old, until the server restarts or syncs. */
  readonly isDamage?: boolean;
  /**
   * Only a request, a command or a part of an application failed. That can't break a connection, so
   * it hides no other message, and ranks below the symptoms.
   */
  readonly isIsolated?: boolean;
  /** This symptom says more than a live check can about why a running server is out. */
  readonly isSpecific?: boolean;
  /** No client or peer can cause it, only the settings of the program that logs it. */
  readonly isOwnFault?: boolean;
  /** Despite its threshold, one new entry stops a rollout, since a rejected client moves on. */
  readonly stopsRollout?: boolean;
  /** A claim whose violation it explains, although the servers are up. */
  readonly claim?: HealthClaim['id'];
  /** On a working server, it is routine until it is logged this often within this time. */
  readonly threshold?: { readonly count: number; readonly withinMs: number };
}

/** The steps that fix a message's cause. */
export const remedyOf = ({ remedy = [] }: LogMessage): readonly RemedyStep[] =>
  toSteps([remedy].flat());
