import { messageOf } from '../../base/assert';
import * as l10n from '../../base/l10n';
import type { ConnectFailure, PlainFailureKind } from '../api/connectFailure';
import {
  KubectlSignInFailed,
  NoTicket,
  SetupError,
  SshLoginStopped,
  UnknownServer,
} from '../api/setupError';
import { SharedPortNeeded } from '../api/sharedPort';
import { UnexpectedTlsError } from '../wire/frames';
import { MappedPortClosed, TOO_MANY_CONNECTIONS } from './dial';
import { UNTRUSTED } from './tlsErrors';

/** The server closed the connection instead of replying to the handshake. */
export class HandshakeRefused extends Error {
  override readonly name = 'HandshakeRefused';

  constructor() {
    super(
      l10n.t(
        'the server closed the connection during the handshake: it may have no quorum or expect TLS, or {0}',
        TOO_MANY_CONNECTIONS,
      ),
    );
  }
}

/** The server accepted the connection, but did not reply to the handshake in time. */
export class HandshakeTimeout extends Error {
  override readonly name = 'HandshakeTimeout';
}

/** Maps system and OpenSSL error codes to failure kinds. */
const KINDS: readonly [PlainFailureKind, RegExp][] = [
  ['unknownHost', /^(ENOTFOUND|EAI_\w+|ENODATA)$/],
  ['refused', /^ECONNREFUSED$/],
  ['silent', /^(ETIMEDOUT|ENETUNREACH|EHOSTDOWN|ENETDOWN)$/],
  ['untrusted', UNTRUSTED],
  ['expiredCertificate', /^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/],
  [
    'misusedCertificate',
    /^(INVALID_(CA|PURPOSE)|PATH_LENGTH_EXCEEDED|ERR_SSL_KEY_USAGE_BIT_INCORRECT)$/,
  ],
  // Which field of a plaintext reply is rejected first depends on the library's version.
  ['speaksNoTls', /^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/],
  ['wantsCertificate', /^ERR_SSL_[\w/]+_ALERT_(\w+_CERTIFICATE|CERTIFICATE_\w+|UNKNOWN_CA)$/],
  ['hungUp', /^(EPIPE|ECONNRESET)$/],
];

/** Classifies the error from a failed connection attempt to `server` (`host:port`). */
export function classifyFailure(server: string, error: unknown): ConnectFailure {
  const message = `${server}: ${messageOf(error)}`;
  if (error instanceof UnexpectedTlsError) return { server, message, kind: 'speaksTls' };
  if (error instanceof HandshakeRefused) return { server, message, kind: 'hungUp' };
  if (error instanceof HandshakeTimeout) return { server, message, kind: 'hung' };
  if (error instanceof NoTicket) return { server, message, kind: 'noTicket' };
  if (error instanceof UnknownServer) return { server, message, kind: 'unknownPrincipal' };
  if (error instanceof SshLoginStopped) return { server, message: error.message, kind: 'sshLogin' };
  if (error instanceof KubectlSignInFailed) {
    return { server, message: error.message, kind: 'kubectlSignIn' };
  }

  if (error instanceof SharedPortNeeded) {
    return { server, message: error.message, kind: 'needsSharedPort' };
  }

  if (error instanceof MappedPortClosed) {
    return { server, message, kind: 'refused', mappedTo: error.address };
  }

  if (error instanceof SetupError) {
    return { server, message, kind: 'needsSetup', reason: error.reason, remedy: error.remedy };
  }

  const { code, cert, caFile } = (error ?? {}) as {
    code?: unknown;
    cert?: PeerCertificate;
    caFile?: string;
  };
  if (code === 'EHOSTUNREACH') return { server, message, kind: 'silent', hasNoRoute: true };
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return { server, message, kind: 'otherName', names: listCertificateNames(cert) };
  }

  // Node.js has no code for OpenSSL's "key usage does not include certificate signing".
  if (code === 'UNSPECIFIED' && message.includes('key usage')) {
    return { server, message, kind: 'misusedCertificate' };
  }

  const [kind = 'other'] = KINDS.find(([, codes]) => codes.test(String(code))) ?? [];
  return { server, message, kind, ...(caFile !== undefined && { caFile }) };
}

interface PeerCertificate {
  readonly subject?: { readonly CN?: string | string[] };
  /** `DNS:zk1.example.com, IP Address:10.0.0.7` */
  readonly subjectaltname?: string;
}

/** Lists a certificate's subject alternative names, falling back to its common name. */
function listCertificateNames({
  subject,
  subjectaltname = '',
}: PeerCertificate = {}): readonly string[] {
  const names = [...subjectaltname.matchAll(/(?:^|, )(?:DNS|IP Address):([^,"]+)/g)];
  return names.length > 0 ? names.map(([, name = '']) => name) : [subject?.CN ?? []].flat();
}
