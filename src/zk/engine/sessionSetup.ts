import type { Credential, SignIn } from '../api/clientOptions';
import { ZkError } from '../api/errors';
import { OpCode } from '../wire/protocol';
import { Records, toJuteLong } from '../wire/requests';
import type { Capabilities } from './capabilities';
import { writeAuth } from './handshake';
import { atRoot, type Operation } from './operation';
import { exists, getData } from './operations';
import { CONFIG_PATH, saslStep } from './sessionOperations';
import type { PersistentMode, Watches } from './watches';

/**
 * The Java client's size limit for one SetWatches request (ZOOKEEPER-706), far below any server's
 * request limit.
 */
const CHUNK_BYTES = 128 * 1024;

/** The path lists of a SetWatches2 request, in wire order. */
const LISTS = ['data', 'exist', 'child', 'persistent', 'recursive'] as const;
type ListName = (typeof LISTS)[number];

interface RewatchArgs {
  /** One-shot watches fire immediately for znodes that changed after this zxid. */
  readonly lastZxid: bigint;
  readonly lists: Readonly<Record<ListName, readonly string[]>>;
}

export const auth: Operation<Credential, void> = {
  opCode: OpCode.auth,
  name: 'auth',
  write: writeAuth,
  read() {},
};

/** The inputs for setting up a new connection before it handles regular requests. */
export interface SessionSetupContext {
  readonly signIn: SignIn | undefined;
  readonly credentials: readonly Credential[];
  readonly watches: Watches;
  readonly lastZxid: bigint;
  readonly chroot: string;
  readonly capabilities: Capabilities;
  /** The server's address. */
  readonly address: string;
  /** Sends a request immediately, bypassing the queue. */
  readonly call: <A, R>(operation: Operation<A, R>, args: A) => Promise<R>;
  /**
   * Called with the persistent watches that could not be restored. One-shot watches may have been
   * dropped too.
   */
  onWatchesLost(lost: readonly { path: string; mode: PersistentMode }[]): void;
}

/**
 * Sets up a new connection. Authenticates first so no request runs unauthenticated, then detects
 * the server type and restores the watches that the server supports.
 * @throws {CredentialsRefused} if authentication fails
 */
export async function setUpSession(context: SessionSetupContext): Promise<void> {
  const { signIn, credentials, watches, capabilities, address, call } = context;
  await signIn?.((token) => call(saslStep, token)).catch(rethrowAuthError);
  await Promise.all(
    credentials.map((credential) => call(auth, credential).catch(rethrowAuthError)),
  );
  if (!capabilities.isIdentified(address)) {
    const [extras, isOld] = await Promise.all([detectKeeperOpCodes(call), lacksConfig(call)]);
    capabilities.identify(address, extras);
    // Trying it would drop the connection when the user collapses a row or closes a document.
    if (isOld) capabilities.recordReply(address, OpCode.removeWatches, true);
  }

  const lacksAll = capabilities.lacks(address, OpCode.setWatches);
  if (lacksAll || capabilities.lacks(address, OpCode.setWatches2)) {
    const hadOneShot = lacksAll && watches.dropOneShot();
    const lost = watches.dropPersistent();
    if (lost.length > 0 || hadOneShot) context.onWatchesLost(lost);
  }

  const requests = buildRewatchRequests(watches, context.lastZxid, context.chroot);
  await Promise.all(
    requests.map((args) => call(needsSetWatches2(args) ? setWatches2 : setWatches, args)),
  );
}

/** Marks rejected credentials as fatal, unlike a connection loss during authentication. */
export class CredentialsRefused extends Error {
  override readonly name = 'CredentialsRefused';
}

function rethrowAuthError(error: unknown): never {
  const isFinal =
    ZkError.is(error, 'AuthFailed') ||
    ZkError.is(error, 'NotSupported') ||
    ZkError.is(error, 'SessionClosedRequireSaslAuth');
  throw isFinal ? new CredentialsRefused(error.message, { cause: error }) : error;
}

/** Whether the configuration znode is missing. It came with ZooKeeper 3.5, like `removeWatches`. */
async function lacksConfig(call: SessionSetupContext['call']): Promise<boolean> {
  try {
    await call(atRoot(exists), { path: CONFIG_PATH });
    return false;
  } catch (error) {
    if (error instanceof ZkError && error.serverCode !== undefined) return error.code === 'NoNode';
    throw error;
  }
}

/** ClickHouse's `KeeperFeatureFlag::MULTI_READ` and `KeeperApiVersion::WITH_MULTI_READ`. */
const MULTI_READ = { flag: 1, version: 2 };

/**
 * Detects ClickHouse Keeper and returns the opcodes it supports beyond the common set, or undefined
 * for any other server. This must run before other requests, because Keeper ends the session on an
 * unknown opcode.
 *
 * Persistent watches are excluded even if Keeper supports them: its recursive events carry the
 * watched path instead of the changed path (ClickHouse#115475), and older versions leak them
 * (ClickHouse#92480).
 */
async function detectKeeperOpCodes(
  call: <A, R>(operation: Operation<A, R>, args: A) => Promise<R>,
): Promise<ReadonlySet<number> | undefined> {
  const read = async (path: string): Promise<Uint8Array | undefined> => {
    try {
      return (await call(atRoot(getData), { path })).data;
    } catch (error) {
      if (error instanceof ZkError && error.serverCode !== undefined) return undefined;
      throw error;
    }
  };

  const [flags, version] = await Promise.all(
    ['/keeper/feature_flags', '/keeper/api_version'].map(read),
  );
  if (!flags && !version) return undefined;

  const hasMultiRead = flags
    ? ((flags[0] ?? 0) & (0x80 >> MULTI_READ.flag)) !== 0
    : Number(Buffer.from(version ?? []).toString('latin1')) >= MULTI_READ.version;
  return new Set(hasMultiRead ? [OpCode.multiRead] : []);
}

/**
 * Requires ZooKeeper 3.6. Also restores persistent watches, but does not replay the events they
 * missed.
 */
export const setWatches2: Operation<RewatchArgs, void> = {
  opCode: OpCode.setWatches2,
  name: 'setWatches2',
  write(w, { lastZxid, lists }) {
    w.long(lastZxid);
    for (const name of LISTS) w.vector(lists[name], (path) => w.path(path));
  },
  read() {},
};

/** The older request, without the persistent lists. */
const setWatches: Operation<RewatchArgs, void> = {
  opCode: OpCode.setWatches,
  name: 'setWatches',
  write(w, { lastZxid, lists }) {
    const resolve = (paths: readonly string[]): string[] => paths.map((path) => w.resolve(path));
    const { data, exist, child } = lists;
    w.record(
      new Records.SetWatches(toJuteLong(lastZxid), resolve(data), resolve(exist), resolve(child)),
    );
  },
  read() {},
};

/**
 * Builds the requests that restore all watches, split into chunks that fit the server's size limit.
 * @param chroot counts toward the size, since it is prepended to every path on the wire
 */
export function buildRewatchRequests(
  watches: Watches,
  lastZxid: bigint,
  chroot: string,
): RewatchArgs[] {
  const bytesBeforePath = 4 + Buffer.byteLength(chroot);
  const requests: RewatchArgs[] = [];
  let lists = emptyLists();
  let bytes = 0;
  const flush = (): void => {
    if (bytes > 0) requests.push({ lastZxid, lists });
    lists = emptyLists();
    bytes = 0;
  };

  for (const name of LISTS) {
    for (const path of pathsOf(watches, name)) {
      lists[name].push(path);
      bytes += bytesBeforePath + Buffer.byteLength(path);
      if (bytes >= CHUNK_BYTES) flush();
    }
  }

  flush();
  return requests;
}

/** Whether a request needs SetWatches2, which makes servers before 3.6 drop the connection. */
export function needsSetWatches2({ lists }: RewatchArgs): boolean {
  return lists.persistent.length > 0 || lists.recursive.length > 0;
}

function pathsOf(watches: Watches, name: ListName): Iterable<string> {
  return name === 'persistent' || name === 'recursive'
    ? watches.persistentPaths(name)
    : watches.oneShotPaths(name);
}

function emptyLists(): Record<ListName, string[]> {
  return { data: [], exist: [], child: [], persistent: [], recursive: [] };
}
