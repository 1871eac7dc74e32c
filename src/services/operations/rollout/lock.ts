import { hostname, userInfo } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../base/assert';
import { isObject, tryParseJson } from '../../../base/json';
import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { sentences } from '../../../domain/common/joinText';
import { formatTime } from '../../../domain/common/time';
import { PERMISSIONS } from '../../../domain/znodes/acl';
import { displayName } from '../../../domain/znodes/displayName';
import { ROLLOUT_LOCK } from '../../../domain/znodes/path';
import { isEphemeral } from '../../../domain/znodes/stat';
import { knownServers } from '../../../zk/admin/dynamicConfig';
import type { ZkClient } from '../../../zk/api/client';
import { ZkError, type ZkErrorCode } from '../../../zk/api/errors';
import type { RolloutObserver } from './observer';
import type { RolloutOptions } from './options';

/** Long enough to move to another server, and short enough to wait out after a crash. */
const SESSION_MS = 15_000;
/** The limit for a request, and for dialing one server. */
const ATTEMPT_MS = 4_000;
const RETRY_MS = 200;
const READ_ACL = [{ scheme: 'world', id: 'anyone', permissions: PERMISSIONS.read }];

/** Errors that may go away on a retry. */
const TRANSIENT: ReadonlySet<ZkErrorCode> = new Set([
  'ConnectionLoss',
  'OperationTimeout',
  'RequestTimeout',
  'SessionExpired',
  'SessionMoved',
  'Throttled',
  'NodeExists',
] as const);

const isTransient = (error: unknown): boolean =>
  error instanceof ZkError && TRANSIENT.has(error.code);

const describeFailure = (error: unknown): string =>
  l10n.t('The lock {0} can’t be held ({1}).', ROLLOUT_LOCK, messageOf(error));

interface Holder {
  readonly sessionId: bigint;
  /** Localized sentences that say who it is. */
  readonly text: string;
}

/** Keeps other rollouts off an ensemble, with an ephemeral znode on a session of its own. */
export class RolloutLock {
  private client: ZkClient | undefined;
  private sessionId: bigint | undefined;
  private state: 'wanted' | 'held' | 'lost' | 'waived' = 'wanted';
  private waitingSince: number | undefined;

  /** @param timeoutMs how long `tryToHold` may keep returning false */
  constructor(
    private readonly options: RolloutOptions,
    private readonly observer: RolloutObserver,
    private readonly timeoutMs: number,
  ) {}

  /** Says why the rollout must stop, once the lock is known to be lost. */
  get loss(): string | undefined {
    return this.state === 'lost'
      ? l10n.t('This rollout lost its lock, so another one may be acting on the ensemble.')
      : undefined;
  }

  /**
   * Judges the lock for a preview, and writes nothing.
   * @returns undefined if it is free, and no verdict if a rollout would ask to go on without it
   */
  async inspect(): Promise<{ verdict?: 'unsafe' | 'unknown'; text: string } | undefined> {
    if (!this.observer.model.hasQuorum) return undefined;
    try {
      const holder = await this.read(SESSION_MS);
      return holder && { verdict: 'unsafe', text: holder.text };
    } catch (error) {
      this.options.signal?.throwIfAborted();
      if (!isTransient(error)) return { text: describeFailure(error) };

      const text = l10n.t('It is unknown whether another rollout is acting: {0}', messageOf(error));
      return { verdict: 'unknown', text };
    } finally {
      await this.release();
    }
  }

  /**
   * Takes the lock, or confirms that it is still ours. It needs a quorum.
   * @returns false while the session is disconnected. The caller keeps watching, and asks again
   * @throws UserError if another rollout holds it, it is lost, it can't be created and the user
   *   won't go on without it, or the wait takes too long
   */
  async tryToHold(): Promise<boolean> {
    const obstacle = await this.attempt().catch((error: unknown) => {
      if (!(error instanceof ZkError)) throw error;

      const text = describeFailure(error);
      return this.state === 'held' || isTransient(error) ? text : this.waive(text);
    });
    if (this.loss !== undefined) throw new UserError(this.loss);
    if (obstacle === undefined) {
      this.waitingSince = undefined;
      return true;
    }

    if (
      Date.now() - (this.waitingSince ??= Date.now()) >
      Math.max(this.timeoutMs, 3 * SESSION_MS)
    ) {
      throw new UserError(obstacle);
    }

    await sleep(RETRY_MS, undefined, { signal: this.options.signal });
    return false;
  }

  /** Ends the session, which deletes the znode. Never rejects. */
  async release(): Promise<void> {
    if (this.state === 'held' && this.observer.model.hasQuorum && !this.options.signal?.aborted) {
      // A session that is closed between two servers would linger until it expires, and hold up the
      // next rollout. So wait until a server answers on it.
      await this.read(SESSION_MS).catch(() => {});
    }

    const { client } = this;
    this.client = undefined;
    await client?.close();
  }

  private async attempt(): Promise<undefined> {
    const holder = await this.read(ATTEMPT_MS);
    const isOurs = holder !== undefined && holder.sessionId === this.sessionId;
    if (this.state === 'held' || this.state === 'lost') {
      if (!isOurs) this.state = 'lost';
    } else if (isOurs) {
      this.state = 'held';
    } else if (holder) {
      throw new UserError(holder.text);
    } else if (this.state === 'wanted') {
      const { resize, checkWritable } = this.options;
      const data = { user: readUser(), host: hostname(), operation: resize ? 'resize' : 'restart' };
      checkWritable?.();
      await this.connect().create(ROLLOUT_LOCK, Buffer.from(JSON.stringify(data)), {
        mode: 'ephemeral',
        acl: READ_ACL,
      });
      this.state = 'held';
    }

    return undefined;
  }

  private async waive(cause: string): Promise<undefined> {
    const risk = sentences(
      cause,
      l10n.t('Without it, nothing stops a second rollout from taking the quorum down.'),
    );
    if (this.state !== 'waived' && !(await this.options.askConsent?.('unlocked', risk))) {
      throw new UserError(risk);
    }

    this.state = 'waived';
    return undefined;
  }

  /** @param patienceMs how long to try again after a transient failure */
  private async read(patienceMs: number): Promise<Holder | undefined> {
    const { signal = new AbortController().signal } = this.options;
    const client = this.connect();
    for (const end = Date.now() + patienceMs; ;) {
      try {
        // A server that lags could still show a lock that has expired.
        await client.sync(ROLLOUT_LOCK, { signal });
        const { data, stat } = await client.getData(ROLLOUT_LOCK, { signal });
        // Anything but an ephemeral znode would block rollouts forever.
        if (!isEphemeral(stat)) {
          throw new ZkError('BadArguments', l10n.t('another znode is in its place'));
        }

        return toHolder(data, stat.ephemeralOwner, stat.ctime);
      } catch (error) {
        if (ZkError.is(error, 'NoNode')) return undefined;
        if (!isTransient(error) || Date.now() >= end) throw error;
        await sleep(RETRY_MS, undefined, { signal });
      }
    }
  }

  private connect(): ZkClient {
    if (this.client) return this.client;

    const { sampler } = this.options;
    // This leaves out the chroot.
    const named = knownServers(sampler.route.connectString, []).map(({ address }) => address);
    const client = sampler.createClient(named.join(), true, {
      sessionTimeoutMs: SESSION_MS,
      requestTimeoutMs: ATTEMPT_MS,
      connectTimeoutMs: ATTEMPT_MS,
      allowReadOnly: false,
      outlastsOutages: true,
      // A server that has answered is on a trusted host. Those that join count from then on.
      otherServers: () =>
        this.observer.servers.flatMap(({ address, target }) =>
          !named.includes(address) && this.observer.hasAnswered(address) ? target : [],
        ),
    });
    client.onDidChangeState((state) => {
      if (state.kind === 'connected') this.sessionId = state.sessionId;
      if (state.kind === 'expired' && this.state === 'held') this.state = 'lost';
    });
    client.connect().catch(() => {}); // it keeps trying, and each request reports a failure
    return (this.client = client);
  }
}

/** Anyone may have written the data. */
function toHolder(data: Uint8Array, sessionId: bigint, since: number): Holder {
  const parsed = tryParseJson(new TextDecoder().decode(data));
  const { user, host, operation } = isObject(parsed) ? parsed : {};
  const show = (value: unknown): string =>
    typeof value === 'string' ? displayName(value, 80) : '?';
  const text = l10n.t(
    'Another rollout is acting on this ensemble: {0}, started by {1} at {2}. If it was killed, its lock expires shortly.',
    show(operation),
    `${show(user)}@${show(host)}`,
    formatTime(since, Date.now()),
  );
  return { sessionId, text };
}

function readUser(): string {
  try {
    return userInfo().username;
  } catch {
    // A container's user may have no name.
    return `${process.getuid?.() ?? '?'}`;
  }
}
