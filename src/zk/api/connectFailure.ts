/**
 * Why a connection attempt failed:
 *
 * - `unknownHost`: the host name does not resolve
 * - `refused`: nothing is listening on the port
 * - `silent`: the attempt timed out, or the host is unreachable
 * - `hung`: the connection was accepted, but the handshake was never answered
 * - `otherName`: the server's certificate is for `names`, not for the requested host
 * - `untrusted`: the server's certificate was issued by an untrusted CA
 * - `expiredCertificate`: a certificate in the server's chain has expired, or is not valid yet
 * - `misusedCertificate`: a certificate in the server's chain was issued for another purpose
 * - `wantsCertificate`: the server requires a client certificate, or rejected ours
 * - `speaksTls`, `speaksNoTls`: the server uses TLS and the client does not, or vice versa. A proxy
 *   whose server is down looks like the former
 * - `notServing`: the server is running, but not serving clients
 * - `tooMany`: the server drops every connection, as it does when `maxClientCnxns` is reached
 * - `tlsFailed`: the server drops every connection during or right after the TLS handshake
 * - `hungUp`: the server closed the connection during the handshake, for an unknown reason
 * - `noTicket`: the user's Kerberos ticket is missing or expired
 * - `unknownPrincipal`: the KDC does not know the server's principal
 * - `needsSetup`: something must be installed, converted or corrected on this machine first
 * - `needsSharedPort`: the tunnel needs a port that other local users can reach, which isn't allowed
 * - `sshLogin`: the SSH login was denied or canceled, or needs an answer; only the user retries it
 * - `kubectlSignIn`: kubectl's credential plugin has failed or is waiting, or the cluster is silent
 * - `other`: see the message
 */
export type ConnectFailure = {
  /** `host:port` as written in the connect string. */
  readonly server: string;
  /** The address that refused the connection, if `addressMap` put it in place of `server`. */
  readonly mappedTo?: string;
  /** Whether the system reported that it has no route to the host. */
  readonly hasNoRoute?: boolean;
  /** The trust store, if there is one and the certificate is `untrusted`. */
  readonly caFile?: string;
  /** A description for logs and terminal output. */
  readonly message: string;
} & (
  | {
      readonly kind:
        | 'unknownHost'
        | 'refused'
        | 'silent'
        | 'hung'
        | 'untrusted'
        | 'expiredCertificate'
        | 'misusedCertificate'
        | 'wantsCertificate'
        | 'speaksTls'
        | 'speaksNoTls'
        | 'notServing'
        | 'tooMany'
        | 'tlsFailed'
        | 'hungUp'
        | 'noTicket'
        | 'unknownPrincipal'
        | 'needsSharedPort'
        | 'sshLogin'
        | 'kubectlSignIn'
        | 'other';
    }
  | { readonly kind: 'otherName'; readonly names: readonly string[] }
  | { readonly kind: 'needsSetup'; readonly reason: string; readonly remedy: string }
);

/** The kinds of failure that carry no details. */
export type PlainFailureKind = Exclude<ConnectFailure['kind'], 'otherName' | 'needsSetup'>;
