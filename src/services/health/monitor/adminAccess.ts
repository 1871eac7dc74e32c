import { messageOf } from '../../../base/assert';
import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { hasId } from '../../../domain/health/monitoring/serverNames';
import {
  readAdminCommand,
  type AdminCommand,
  type AdminServer,
} from '../../../zk/admin/adminServer';
import type { KnownServer } from '../../../zk/admin/dynamicConfig';
import { readMonitor, type ServerMetrics } from '../../../zk/admin/metrics';
import type { ServerCommandOptions } from '../../../zk/admin/serverExchange';
import {
  ServerCommandError,
  type ServerCommandErrorCode,
} from '../../../zk/api/serverCommandError';

/** The longest time between two attempts to reach an unusable AdminServer. */
const MAX_RETRY_MS = 60_000;
/** An AdminServer that has worked is expected back for this long, as after a restart. */
const EXPECTED_MS = 30_000;

/** These errors don't show that there is no AdminServer: it may be starting or struggling. */
const MISSED_REPLIES: readonly ServerCommandErrorCode[] = [
  'ConnectionFailed',
  'Timeout',
  'NoAnswer',
];

/**
 * These errors affect a single request. The AdminServer is still up, so it is queried again next
 * time.
 */
const TRANSIENT_ERRORS: readonly ServerCommandErrorCode[] = [
  'NotServing',
  'TooLarge',
  'Unsupported',
  'Refused',
];
/**
 * These commands return long lists on busy servers, so a timeout doesn't mean the AdminServer is
 * down.
 */
const SLOW_COMMANDS: readonly AdminCommand[] = ['connections', 'dump'];

const isTransient = (error: unknown, command: AdminCommand): boolean =>
  error instanceof ServerCommandError &&
  (TRANSIENT_ERRORS.includes(error.code) ||
    (error.code === 'Timeout' && SLOW_COMMANDS.includes(command)));

interface Access {
  readonly isUsable: boolean;
  readonly problem: string | undefined;
  /** The port that was tried. */
  readonly port: number;
  /** Whether the AdminServer uses HTTPS, which is independent of TLS on the client port. */
  readonly secure: boolean;
  /** If it is unusable, since when, and when to try again, on the clock of `now`. */
  readonly failingSince?: number;
  retryAt?: number;
  /** Whether the last attempt found no way in, or the wrong server, rather than a slow one. */
  readonly isRuledOut?: boolean;
}

/**
 * The key includes the server ID, so an ownership check that failed before the ID was known is
 * retried.
 */
const keyOf = ({ id, address }: KnownServer): string => [address, id].join();

/**
 * Tracks which servers in an ensemble have a usable AdminServer. Servers on the same host compete
 * for one admin port, and different ensembles reuse server IDs, so each AdminServer is first
 * matched to its server by both server ID and client port.
 */
export class AdminAccess {
  private readonly known = new Map<string, Access>();
  private readonly haveWorked = new Set<string>();

  /** @param now a monotonic clock, in milliseconds */
  constructor(
    private readonly port: () => number,
    private readonly now = () => performance.now(),
  ) {}

  /**
   * Runs `monitor` and returns the metrics, timestamped at the midpoint of that request. Returns
   * undefined if the server has no usable AdminServer.
   */
  async monitor(
    server: KnownServer,
    options: ServerCommandOptions,
    now: () => number,
  ): Promise<{ readonly metrics: ServerMetrics; readonly at: number } | undefined> {
    let start = now();
    const answer = await this.ask(server, 'monitor', options, () => (start = now()));
    return answer && { metrics: readMonitor(answer), at: (start + now()) / 2 };
  }

  /**
   * Runs a read-only command. Returns undefined if the server has no usable AdminServer or the
   * command fails.
   * @param onStart called after the ownership check, just before the command is sent
   */
  async ask(
    server: KnownServer,
    command: AdminCommand,
    options: ServerCommandOptions,
    onStart: () => void = () => {},
  ): Promise<Record<string, unknown> | undefined> {
    const port = this.port();
    const known = this.known.get(keyOf(server));
    const access = known?.port === port ? known : undefined;
    if (access && !access.isUsable) {
      if (this.now() >= (access.retryAt ?? Infinity)) void this.retry(server, access, options);
      return undefined;
    }

    let admin: AdminServer = { host: server.target.host, port, secure: access?.secure ?? false };
    let isOwn = access?.isUsable === true;
    try {
      if (!isOwn) admin = await this.verifyOwner(server, admin, options);
      isOwn = true;
      onStart();
      const answer = await readAdminCommand(admin, command, options);
      this.recordSuccess(server, admin);
      return answer;
    } catch (error) {
      options.signal?.throwIfAborted();
      // The AdminServer can't identify its server until that server is serving, so retry next time.
      if (!isOwn && ServerCommandError.is(error, 'NotServing')) return undefined;
      if (isOwn && isTransient(error, command)) this.recordSuccess(server, admin);
      else this.recordFailure(server, port, error);
      return undefined;
    }
  }

  /** Returns the server's own AdminServer, or undefined if it has no usable one. */
  async locate(
    server: KnownServer,
    options: ServerCommandOptions,
  ): Promise<AdminServer | undefined> {
    if (!(await this.ask(server, 'ruok', options))) return undefined;

    const access = this.known.get(keyOf(server));
    return access && { host: server.target.host, port: access.port, secure: access.secure };
  }

  /** Whether the server's AdminServer has responded before and is considered usable. */
  has(server: KnownServer): boolean {
    return this.known.get(keyOf(server))?.isUsable === true;
  }

  /** Whether the server's AdminServer is usable, or was until a moment ago. */
  isExpected(server: KnownServer): boolean {
    const { failingSince = this.now() } = this.known.get(keyOf(server)) ?? {};
    return this.haveWorked.has(keyOf(server)) && this.now() - failingSince < EXPECTED_MS;
  }

  /** Whether an attempt in the next seconds may work, because the AdminServer was only slow. */
  mayAnswerSoon(server: KnownServer): boolean {
    return this.isExpected(server) || this.known.get(keyOf(server))?.isRuledOut !== true;
  }

  /** Returns the reason the server's AdminServer is unusable. */
  getProblem(server: KnownServer): string | undefined {
    return this.known.get(keyOf(server))?.problem;
  }

  /** Repeats the ownership check on the next request. */
  recheckOwner(server: KnownServer): void {
    const access = this.known.get(keyOf(server));
    if (access?.isUsable) this.known.delete(keyOf(server));
  }

  /** Marks a server as having no AdminServer, as with ClickHouse Keeper, so it is never queried. */
  markAbsent(server: KnownServer): void {
    const none = { isUsable: false, problem: undefined, secure: false, isRuledOut: true };
    this.known.set(keyOf(server), { ...none, port: this.port() });
  }

  /** Nothing waits for this, because a firewall that drops the port would delay every sample. */
  private async retry(
    server: KnownServer,
    access: Access,
    options: ServerCommandOptions,
  ): Promise<void> {
    const { port } = access;
    access.retryAt = Infinity;
    try {
      const admin = await this.verifyOwner(server, { host: server.target.host, port }, options);
      this.recordSuccess(server, admin);
    } catch (error) {
      const isOpen = options.signal?.aborted === true || ServerCommandError.is(error, 'NotServing');
      if (isOpen) access.retryAt = this.now();
      else this.recordFailure(server, port, error);
    }
  }

  private recordSuccess(server: KnownServer, { port, secure = false }: AdminServer): void {
    this.haveWorked.add(keyOf(server));
    this.known.set(keyOf(server), { isUsable: true, problem: undefined, port, secure });
  }

  /** Retries get rarer the longer replies are missed. A wrong reply is unlikely to change soon. */
  private recordFailure(server: KnownServer, port: number, error: unknown): void {
    const now = this.now();
    const before = this.known.get(keyOf(server));
    const failingSince = (before?.port === port ? before.failingSince : undefined) ?? now;
    const isMissed = error instanceof ServerCommandError && MISSED_REPLIES.includes(error.code);
    const retryAt = now + Math.min(isMissed ? (now - failingSince) / 2 : Infinity, MAX_RETRY_MS);
    const access = { isUsable: false, problem: messageOf(error), port, secure: false };
    const isRuledOut = !isMissed || error.code === 'ConnectionFailed';
    this.known.set(keyOf(server), { ...access, failingSince, retryAt, isRuledOut });
  }

  /**
   * Detects whether the AdminServer uses HTTP or HTTPS, and rejects if it belongs to another
   * server.
   */
  private async verifyOwner(
    { id, isVoter, target, ownPort, address }: KnownServer,
    { host, port }: AdminServer,
    options: ServerCommandOptions,
  ): Promise<AdminServer> {
    let admin = { host, port, secure: false };
    const ask = () => readAdminCommand(admin, 'configuration', options);
    const answer = await ask().catch((error: unknown) => {
      if (!ServerCommandError.is(error, 'SpeaksTls')) throw error;
      admin = { ...admin, secure: true };
      return ask();
    });
    const isIdKnown = hasId({ id, isVoter });
    // `client_port` is the plaintext port only (-1 if there is none), so a TLS client may have to
    // match on the server ID alone.
    const plainPort = Number(answer['client_port']);
    const isHidden = options.tls !== undefined && ownPort === undefined;
    const isPort =
      plainPort === (ownPort ?? target.port) || (isHidden && (isIdKnown || plainPort === -1));
    if (isPort && (!isIdKnown || Number(answer['server_id']) === id)) return admin;
    throw new UserError(
      l10n.t('the AdminServer on port {0} does not belong to {1}', port, address),
    );
  }
}
