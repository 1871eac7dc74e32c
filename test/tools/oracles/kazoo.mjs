// @ts-check

import { fileURLToPath } from 'node:url';
import { findPython } from '../programs/find.mjs';
import { JsonLines } from '../zookeeper/jsonLines.mjs';
import { bytes, statOf } from '../zookeeper/kazooData.mjs';

/** @typedef {import('../zookeeper/kazooData.mjs').AclEntry} AclEntry */
/** @typedef {import('../zookeeper/kazooData.mjs').AclSpec} AclSpec */
/** @typedef {import('../zookeeper/kazooData.mjs').CreateOptions} CreateOptions */
/** @typedef {import('../zookeeper/kazooData.mjs').Stat} Stat */

/**
 * @typedef {object} KazooOptions
 * @property {readonly (readonly [scheme: string, credential: string])[]} [auth]
 * @property {number} [timeoutSeconds] session timeout, default 10
 * @property {boolean} [readOnly] allows connecting to a read-only server that has no quorum
 */

/**
 * An independent Python client with its own session. Tests use it to verify the extension's writes
 * and to make external changes. Calls run in order, and reject with an Error whose `name` is
 * kazoo's exception name, e.g. `NoNodeError`, `NoAuthError` or `BadVersionError`.
 */
export class Kazoo {
  #lines;

  /** @param {JsonLines} lines the channel to a connected kazoo.py process */
  constructor(lines) {
    this.#lines = lines;
  }

  /**
   * @param {string} path
   * @param {string | Uint8Array} [data]
   * @param {CreateOptions} [options]
   * @returns {Promise<string>} the created path, including any sequence number
   */
  create(path, data = '', options = {}) {
    const { acl = 'open', ...rest } = options;
    return this.#request('create', { path, data: bytes(data), acl, ...rest });
  }

  /**
   * Creates `<prefix>000000`, `<prefix>000001`, … with up to 1,000 requests in flight.
   * @param {string} prefix the parent path and name prefix
   * @param {number} count
   * @param {number} [dataSize] bytes per znode
   * @returns {Promise<void>}
   */
  createMany(prefix, count, dataSize = 0) {
    return this.#request('create_many', { prefix, count, data: Buffer.alloc(dataSize, 'x') });
  }

  /**
   * @param {string} path
   * @param {string | Uint8Array} data
   * @param {number} [version] -1 for any
   */
  async set(path, data, version = -1) {
    return statOf(await this.#request('set', { path, value: bytes(data), version }));
  }

  /**
   * Deletes a znode. With `recursive`, deletes the whole subtree and ignores a missing path.
   * @param {string} path
   * @param {{ recursive?: boolean, version?: number }} [options]
   * @returns {Promise<void>}
   */
  delete(path, { recursive = false, version = -1 } = {}) {
    return this.#request('delete', { path, version, recursive });
  }

  /** @param {string} path */
  async get(path) {
    const [data, stat] = await this.#request('get', { path });
    return { data: /** @type {Buffer} */ (data), stat: statOf(stat) };
  }

  /**
   * @param {string} path
   * @returns {Promise<Stat | undefined>} undefined when there is no such znode
   */
  async exists(path) {
    const stat = await this.#request('exists', { path });
    return stat ? statOf(stat) : undefined;
  }

  /**
   * @param {string} path
   * @returns {Promise<string[]>} names in code unit order
   */
  async children(path) {
    return (await this.#request('get_children', { path })).sort();
  }

  /**
   * @param {string} path
   * @returns {Promise<AclEntry[]>}
   */
  async getAcl(path) {
    return (await this.#request('get_acls', { path }))[0];
  }

  /**
   * @param {string} path
   * @param {AclSpec} acl
   * @param {number} [version] of the ACL (`aversion`), -1 for any
   */
  async setAcl(path, acl, version = -1) {
    return statOf(await this.#request('set_acls', { path, acl, version }));
  }

  /**
   * @param {string} scheme
   * @param {string} credential
   * @returns {Promise<void>}
   */
  async addAuth(scheme, credential) {
    await this.#request('add_auth', { scheme, credential });
  }

  /** @returns {Promise<bigint>} */
  async sessionId() {
    return BigInt(await this.#request('session_id', {}));
  }

  /**
   * Sets one-time data and child watches on a path. Events are buffered until `takeEvents`.
   * @param {string} path
   * @returns {Promise<void>}
   */
  watch(path) {
    return this.#request('watch', { path });
  }

  /** @returns {Promise<{ type: string, path: string }[]>} events since the last call */
  takeEvents() {
    return this.#request('take_events', {});
  }

  /**
   * Calls any method of Python's KazooClient: `call('ensure_path', ['/a/b'])`. Large numbers come
   * back as bigint and bytes as Buffer.
   * @param {string} method
   * @param {readonly unknown[]} [positional]
   * @param {Record<string, unknown>} [named]
   * @returns {Promise<unknown>}
   */
  call(method, positional = [], named = {}) {
    return this.#request('call', { method, positional, named });
  }

  /** Closes the session, which deletes its ephemeral znodes immediately. */
  close() {
    return this.#lines.end();
  }

  /** Simulates a client crash: ephemeral znodes remain until the session expires. */
  kill() {
    return this.#lines.kill();
  }

  /**
   * @param {string} method
   * @param {Record<string, unknown>} args
   * @returns {Promise<any>} the method's result, as defined in kazoo.py
   */
  #request(method, args) {
    return this.#lines.request(method, args);
  }
}

/**
 * @param {string} connectString
 * @param {KazooOptions} [options]
 * @returns {Promise<Kazoo>} connected
 */
export async function startKazoo(connectString, options = {}) {
  const python = await findPython('kazoo');
  const script = fileURLToPath(new URL('./kazoo.py', import.meta.url));
  // -I keeps the script's folder off sys.path, where kazoo.py would shadow the kazoo module.
  // Without -X utf8, Python on Windows would read requests in the system's code page.
  const lines = new JsonLines(python, ['-I', '-X', 'utf8', script]);
  try {
    await lines.request('connect', {
      hosts: connectString,
      timeout: options.timeoutSeconds ?? 10,
      auth: options.auth ?? [],
      read_only: options.readOnly ?? false,
    });
  } catch (error) {
    await lines.kill();
    throw error;
  }

  return new Kazoo(lines);
}
