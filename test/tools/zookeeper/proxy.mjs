// @ts-check

import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { freePorts } from './ports.mjs';
import { ProxyLink } from './proxyLink.mjs';
import { requestReader } from './requests.mjs';

/** @typedef {import('./requests.mjs').SeenRequest} SeenRequest */
/** @typedef {'client' | 'server'} Side */

/** A TCP proxy in front of one server that lets tests inject latency, stalls and disconnects. */
export class Proxy {
  /** Connections accepted since the start. */
  accepted = 0;
  /** Bytes forwarded to each side. */
  bytes = { client: 0, server: 0 };
  /** All client requests in arrival order. Clear it to restart counting. */
  requests = /** @type {SeenRequest[]} */ ([]);
  /** Called for each accepted connection. */
  onConnect = /** @type {(number: number) => void} */ (() => {});
  /** Called for each request, after it is recorded and before it is forwarded. */
  onRequest = /** @type {(request: SeenRequest) => void} */ (() => {});

  /** @type {((chunk: Buffer) => void) | undefined} */
  #onClientData;
  /** @type {Set<ProxyLink>} */
  #links = new Set();
  /** @type {Partial<Record<Side, number>>} bytes left before the next cut */
  #budget = {};
  #conditions = {
    isFrozen: false,
    latencyMs: 0,
    bytesPerSecond: Infinity,
    allow: (/** @type {Side} */ to, /** @type {Buffer} */ chunk) => this.#allow(to, chunk),
  };
  #listener;

  /**
   * @param {{ readonly host: string, readonly port: number }} target
   * @param {number} port
   * @param {string} host
   */
  constructor(target, port, host) {
    /** Where new connections lead. */
    this.target = target;
    this.port = port;
    this.host = host;
    this.connectString = host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
    this.#listener = createServer({ noDelay: true }, (client) => this.#link(client));
  }

  /** The number of connections that are still open on at least one side. */
  get connections() {
    return this.#links.size;
  }

  /** Starts or resumes accepting connections. */
  async accept() {
    if (this.#listener.listening) return;
    this.#listener.listen({ host: this.host, port: this.port });
    await once(this.#listener, 'listening');
  }

  /** Makes new connections fail with ECONNREFUSED. Open connections stay up until `cutAll`. */
  refuse() {
    this.#listener.close();
  }

  /**
   * Leads to another server from now on, like a tunnel that is opened again on the same port.
   * @param {{ readonly host: string, readonly port: number }} target
   */
  forwardTo({ host, port }) {
    this.target = { host, port };
    this.cutAll();
  }

  cutAll() {
    for (const link of this.#links) link.cut();
  }

  /**
   * Drops one connection after `byteCount` more bytes, counted across all connections, have reached
   * `side`. Use it to disconnect in the middle of a frame.
   * @param {Side} side
   * @param {number} byteCount
   */
  cutAfter(side, byteCount) {
    this.#budget[side] = byteCount;
  }

  /**
   * Simulates a half-open link: connections stay open and new ones are accepted, but no data is
   * forwarded.
   */
  freeze() {
    this.#conditions.isFrozen = true;
  }

  /**
   * Freezes once the clients have sent `byteCount` more bytes, so that their latest request doesn't
   * reach the server. Unlike `onRequest`, it also works with TLS.
   * @param {number} byteCount
   * @returns {Promise<void>}
   */
  freezeAfter(byteCount) {
    return new Promise((resolve) => {
      let left = byteCount;
      this.#onClientData = ({ length }) => {
        if ((left -= length) > 0) return;
        this.#onClientData = undefined;
        this.freeze();
        resolve();
      };
    });
  }

  /** Resumes forwarding, starting with the data buffered while frozen. */
  resume() {
    this.#conditions.isFrozen = false;
    for (const link of this.#links) link.flush();
  }

  /** @param {number} ms one-way delay for data received from now on */
  latency(ms) {
    this.#conditions.latencyMs = ms;
  }

  /** @param {number} bytesPerSecond the speed of each connection, in each direction */
  bandwidth(bytesPerSecond) {
    this.#conditions.bytesPerSecond = bytesPerSecond;
  }

  stop() {
    this.refuse();
    this.cutAll();
  }

  /** @param {import('node:net').Socket} client */
  #link(client) {
    const number = ++this.accepted;
    const read = requestReader(number, (request) => {
      this.requests.push(request);
      this.onRequest(request);
    });
    client.on('data', read);
    client.on('data', (chunk) => this.#onClientData?.(chunk));
    const server = connect({ ...this.target, noDelay: true });
    const link = new ProxyLink(client, server, this.#conditions);
    this.#links.add(link);
    void Promise.all([closed(client), closed(server)]).then(() => this.#links.delete(link));
    this.onConnect(number);
  }

  /**
   * @param {Side} to
   * @param {Buffer} chunk
   */
  #allow(to, chunk) {
    const left = this.#budget[to] ?? Infinity;
    const allowed = Math.min(left, chunk.length);
    this.bytes[to] += allowed;
    if (left === Infinity) return allowed;
    if (allowed < chunk.length) delete this.#budget[to];
    else this.#budget[to] = left - allowed;
    return allowed;
  }
}

/** @param {import('node:net').Socket} socket */
function closed(socket) {
  return new Promise((resolve) => socket.once('close', resolve));
}

/**
 * @param {{ readonly host: string, readonly port: number }} target for example, a ZkServer
 * @param {string} [host] the address to listen on, such as `::1`
 * @returns {Promise<Proxy>}
 */
export async function startProxy(target, host = '127.0.0.1') {
  const [port = 0] = await freePorts(1);
  const proxy = new Proxy({ host: target.host, port: target.port }, port, host);
  await proxy.accept();
  return proxy;
}
