import type { Logger } from '../../base/logger';
import type { HostPort } from './connectString';

/** Authentication data, such as the scheme `digest` with `user:password`. */
export interface Credential {
  readonly scheme: string;
  readonly auth: Uint8Array;
  /**
   * The password was typed for this session only, and no znode has tested it. Servers accept any
   * digest password, so it may be a typo or a guess.
   */
  readonly isUntested?: boolean;
}

/**
 * TLS settings. The files are reread on every connect, which picks up renewed certificates. The
 * client certificate is either PEM (`certFile` and `keyFile`, which can be the same file) or
 * PKCS#12 or JKS (`pfxFile`, or `certFile`, whose format is detected).
 */
export interface TlsOptions {
  /** CA certificates to trust instead of the defaults: PEM, PKCS#12, JKS or JCEKS. */
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly pfxFile?: string;
  /** The passphrase for the private key and the trust store. */
  readonly passphrase?: string;
  /** Whether the certificate must match the host in the connect string. Defaults to true. */
  readonly verifyServerName?: boolean;
}

export type SaslOptions =
  | { readonly mechanism: 'DIGEST-MD5'; readonly username: string; readonly password: string }
  | ({ readonly mechanism: 'GSSAPI' } & KerberosOptions);

/**
 * Kerberos settings. Defaults to the local user's tickets and the host names in the connect string.
 */
export interface KerberosOptions {
  /** The servers' principal, as `service/host[@REALM]`. `_HOST` stands for each server's host. */
  readonly serverPrincipal?: string;
  /** VS Code's installation folder, which contains the `kerberos` package. */
  readonly appRoot?: string;
}

/** Options for opening a session. Credentials are never logged. */
export interface ClientOptions {
  /** `host:port,[::1]:port/chroot` */
  readonly connectString: string;
  readonly sessionTimeoutMs?: number;
  /** Includes any time spent waiting for a connection. */
  readonly requestTimeoutMs?: number;
  /** For connecting, TLS and the handshake. Applies separately to each address of each server. */
  readonly connectTimeoutMs?: number;
  readonly credentials?: readonly Credential[];
  readonly tls?: TlsOptions;
  readonly sasl?: SaslOptions;
  /** Runs in place of the SASL exchange if `sasl` is not set. */
  readonly saslProbe?: SignIn;
  /**
   * Whether to accept a read-only server (one without a quorum) until a read-write server is found.
   */
  readonly allowReadOnly?: boolean;
  /**
   * Maps a `host:port` to the address to dial instead, for servers behind containers or tunnels.
   */
  readonly addressMap?: Readonly<Record<string, string>>;
  /** Whether a tunnel may open a port that other local users can connect to. */
  readonly allowSharedPort?: boolean;
  /**
   * The servers' `jute.maxbuffer` in bytes, if it isn't the default. A server drops the connection
   * on a larger request, so the client sends none.
   */
  readonly maxBuffer?: number;
  /** The server of the connect string to try first. By default, it is chosen at random. */
  readonly firstServer?: HostPort | undefined;
  /**
   * Returns more servers of the same ensemble for the session to move to, and may change over time.
   * The user didn't name them, so they don't get the `credentials`.
   */
  readonly otherServers?: () => readonly HostPort[];
  /**
   * Believes that the session has expired only when a server says so. By default, a client gives up
   * on it once servers have hung up for longer than its timeout, although no session expires while
   * there is no leader.
   */
  readonly outlastsOutages?: boolean;
  readonly logger?: Logger;
}

export type SaslExchange = (token: Uint8Array) => Promise<Uint8Array>;

/** Runs the SASL exchange on a new connection. Rejects if either side fails to authenticate. */
export type SignIn = (exchange: SaslExchange) => Promise<void>;
