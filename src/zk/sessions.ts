import type { Disposable } from '../base/disposable';
import { Emitter } from '../base/event';
import type { Logger } from '../base/logger';
import type { ClientFactory, ZkClient, ZkReader } from './api/client';
import type { ClientOptions, Credential } from './api/clientOptions';
import { Writer, type WriteEntry } from './api/writer';
import type { ZnodeChange } from './cache/cacheEntries';
import { ZnodeCache } from './cache/znodeCache';

/** A batch of changes to the cached znodes of one connection. */
export interface SessionChanges {
  readonly connectionId: string;
  readonly changes: readonly ZnodeChange[];
}

export type ConnectionRoute = Pick<
  ClientOptions,
  'connectString' | 'tls' | 'addressMap' | 'allowSharedPort'
>;

/** One connection that the user opened in this window. */
export interface Session {
  readonly id: string;
  /** Read-only. Use `writer` for writes. */
  readonly client: ZkReader;
  readonly writer: Writer;
  readonly cache: ZnodeCache;
  /** The signed-in identity to show in messages, such as `digest:bob`. Undefined if anonymous. */
  readonly identity: string | undefined;
  /** Its digest logins, in the order in which it signed in. */
  readonly credentials: readonly Credential[];
  /** The latest write that the server has denied since the last sign-in. */
  readonly deniedWrite?: WriteEntry | undefined;
  /** The address and transport settings, without login credentials. */
  readonly options: ConnectionRoute;
  /**
   * Creates an extra client with the same identity, for other servers in this ensemble. The caller
   * must close it.
   * @param withPasswords false leaves out the credentials that are sent as they are
   * @param overrides replace the connection's own options
   */
  readonly createExtraClient: (
    connectString: string,
    withPasswords?: boolean,
    overrides?: Partial<ClientOptions>,
  ) => ZkClient;
  /** Returns the options for creating such a client, including credentials. */
  readonly clientOptions: () => ClientOptions;
  /**
   * Whether the session has ever connected, in which case there is data to show even while it is
   * suspended.
   */
  readonly hasConnected: boolean;
}

/** The part of a session that bulk reads need. */
export type ReadSession = Pick<Session, 'client' | 'options'> & {
  readonly createExtraClient: (
    connectString: string,
    withPasswords: true,
    overrides: Pick<ClientOptions, 'firstServer'>,
  ) => ZkReader;
};

interface OpenSession extends Session {
  readonly client: ZkClient;
  readonly credentials: Credential[];
  identity: string | undefined;
  deniedWrite?: WriteEntry | undefined;
  hasConnected: boolean;
}

/**
 * This window's open connections, by id. The tree, editors and hash ring view share one session per
 * connection.
 */
export class Sessions implements Disposable {
  private readonly byId = new Map<string, OpenSession>();
  private readonly changes = new Emitter<string>();
  private readonly znodeChanges = new Emitter<SessionChanges>();
  private readonly writes = new Emitter<WriteEntry>();

  /** Fires with a connection's id when it opens, closes, pauses or changes state. */
  readonly onDidChange = this.changes.event;
  readonly onDidChangeZnodes = this.znodeChanges.event;
  /** Fires for every attempted write on any connection. */
  readonly onDidWrite = this.writes.event;

  constructor(
    private readonly createClient: ClientFactory,
    private readonly logger: Logger,
    /** Whether the user allows writes on a connection. Checked on every write. */
    private readonly isWritable: (id: string) => boolean,
    /** See `Writer.checkEnsemble`. */
    private readonly checkEnsemble?: (id: string) => Promise<void>,
  ) {}

  get(id: string): Session | undefined {
    return this.byId.get(id);
  }

  /**
   * Opens a session and starts connecting. The session is available immediately, in the
   * `connecting` state, and keeps retrying on its own. The promise reports only the outcome of the
   * initial attempt.
   */
  open(id: string, options: ClientOptions, identity: string | undefined): Promise<void> {
    if (this.byId.has(id)) throw new Error(`connection ${id} is already open`);

    const client = this.createClient(options);
    const cache = new ZnodeCache(client, this.logger);
    const check = this.checkEnsemble?.bind(undefined, id);
    const writer = new Writer(id, client, () => this.isWritable(id), check);
    const credentials = [...(options.credentials ?? [])];
    const session: OpenSession = {
      id,
      client,
      credentials,
      writer,
      cache,
      identity,
      options: toRoute(options),
      hasConnected: false,
      createExtraClient: (connectString, withPasswords = true, overrides = {}) =>
        this.createClient({
          ...session.clientOptions(),
          ...overrides,
          connectString,
          ...(!withPasswords && { credentials: [] }),
        }),
      clientOptions: () => ({ ...options, credentials }),
    };
    this.byId.set(id, session);
    client.onDidChangeState((state) => {
      if (this.byId.get(id) !== session) return;
      session.hasConnected ||= state.kind === 'connected';
      this.logger.info(`${id}: ${state.kind}`);
      this.changes.fire(id);
    });
    cache.onDidChange((changes) => this.znodeChanges.fire({ connectionId: id, changes }));
    writer.onDidWrite((entry) => {
      if (entry.result === 'NoAuth') session.deniedWrite = entry;
      this.writes.fire(entry);
    });
    cache.live.onDidChange(() => this.changes.fire(id));
    this.changes.fire(id);
    return client.connect();
  }

  /**
   * Adds credentials to an open connection, and fires `onDidChange` so views can retry reads that
   * were denied.
   */
  signIn(id: string, credentials: readonly Credential[], identity: string | undefined): void {
    const session = this.byId.get(id);
    if (!session) return;
    for (const credential of credentials) session.client.addCredential(credential);
    session.credentials.push(...credentials);
    session.identity = identity;
    session.deniedWrite = undefined;
    this.changes.fire(id);
  }

  /** Records that the password of a connection's latest sign-in has turned out to work. */
  markTested(id: string): void {
    const credentials = this.byId.get(id)?.credentials ?? [];
    const latest = credentials.pop();
    if (latest) credentials.push({ ...latest, isUntested: false });
  }

  /** Returns the open connections in the order they were opened. */
  all(): Session[] {
    return [...this.byId.values()];
  }

  /** Closes a session. It is removed immediately, before the server confirms. */
  async close(id: string): Promise<void> {
    const session = this.byId.get(id);
    if (!session) return;
    this.byId.delete(id);
    session.cache.dispose();
    this.changes.fire(id);
    await session.client.close();
  }

  dispose(): void {
    for (const id of [...this.byId.keys()]) {
      this.close(id).catch((error: unknown) => this.logger.error(`${id}: close`, error));
    }

    this.changes.dispose();
    this.znodeChanges.dispose();
    this.writes.dispose();
  }
}

function toRoute({
  connectString,
  tls,
  addressMap,
  allowSharedPort,
}: ClientOptions): ConnectionRoute {
  return {
    connectString,
    ...(tls ? { tls } : {}),
    ...(addressMap ? { addressMap } : {}),
    ...(allowSharedPort && { allowSharedPort }),
  };
}
