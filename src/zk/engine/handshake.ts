import type { Credential } from '../api/clientOptions';
import { ZkError } from '../api/errors';
import type { JuteReader } from '../wire/juteReader';
import type { JuteWriter } from '../wire/juteWriter';
import { REPLY_HEADER_BYTES } from '../wire/protocol';
import { Records, toJuteData, toJuteLong } from '../wire/requests';

const PROTOCOL_VERSION = 0;
/** The length of a session password, which is all zeros when requesting a new session. */
const PASSWORD_BYTES = 16;

export interface SessionKey {
  /** 0n requests a new session. */
  readonly id: bigint;
  readonly password: Uint8Array;
}

export const NO_SESSION: SessionKey = { id: 0n, password: new Uint8Array(PASSWORD_BYTES) };

export interface ConnectRequest {
  readonly session: SessionKey;
  readonly lastZxid: bigint;
  readonly timeoutMs: number;
  /** Whether to accept a read-only server that has no quorum. */
  readonly readOnly: boolean;
}

export interface ConnectReply {
  readonly session: SessionKey;
  /** The negotiated session timeout. Zero or less means the requested session has expired. */
  readonly timeoutMs: number;
  readonly readOnly: boolean;
}

export function writeConnectRequest(w: JuteWriter, request: ConnectRequest): void {
  const { lastZxid, timeoutMs, session } = request;
  w.record(
    new Records.ConnectRequest(
      PROTOCOL_VERSION,
      toJuteLong(lastZxid),
      timeoutMs,
      toJuteLong(session.id),
      toJuteData(session.password),
    ),
  );
  // The package's record predates this field.
  w.bool(request.readOnly);
}

/**
 * Reads a `ConnectResponse`. Servers before 3.4 omit the `readOnly` field.
 * @throws `ZkError` if the server refuses the session, or the reply is malformed
 */
export function readConnectReply(r: JuteReader): ConnectReply {
  if (r.remaining === REPLY_HEADER_BYTES) throw readRefusal(r);

  const version = r.int();
  if (version !== PROTOCOL_VERSION) {
    throw new ZkError('MarshallingError', `protocol version ${version}`);
  }

  const timeoutMs = r.int();
  const session = { id: r.long(), password: r.bytes() };
  return { session, timeoutMs, readOnly: r.remaining > 0 && r.bool() };
}

/**
 * A read-only server without local sessions replies with just a header containing NotReadOnly
 * (ZOOKEEPER-3864).
 */
function readRefusal(r: JuteReader): ZkError {
  r.int();
  r.long();
  return ZkError.fromServer(r.int(), 'connect');
}

/** Writes an `AuthPacket` (zookeeper.jute). Servers ignore its type. */
export function writeAuth(w: JuteWriter, { scheme, auth }: Credential): void {
  w.record(new Records.AuthPacket(0, scheme, toJuteData(auth)));
}
