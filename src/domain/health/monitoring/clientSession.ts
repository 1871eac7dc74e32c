/** A client's session and the server that it is connected to. */
export interface ClientSession {
  readonly id: bigint;
  /** The client's address, such as `10.0.0.7:51724`. */
  readonly address: string;
  readonly server: string;
  readonly timeoutMs: number | undefined;
  /** When the server last answered a request or ping, in ms on that server's monotonic clock. */
  readonly lastResponseAt?: number | undefined;
  readonly received: number | undefined;
  /** The number of its latest request, which pings don't change. Undefined if it has sent none. */
  readonly lastXid?: number | undefined;
}

/** Maps each session ID to the server-side paths (no chroot applied) of its ephemeral znodes. */
export type Ephemerals = ReadonlyMap<bigint, readonly string[]>;
