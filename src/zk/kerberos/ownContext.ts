import { readFile } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import type { KerberosOptions } from '../client';
import { APPLICATION, der, FIELD, find, get, SEQUENCE } from '../der';
import { ZkError } from '../errors';
import { NoTicket, UnknownServer, type GssContext } from './context';
import { ENCRYPTION_TYPES, keyOfPassword, type Key } from './encryption';
import { keytabUser, loginIn } from './files';
import { KdcError, KdcErrors } from './kdc';
import {
  keyIn,
  logIn,
  moment,
  proofOf,
  ticketFor,
  unsealed,
  type Moment,
  type Ticket,
} from './tickets';

/** Kerberos 5 (RFC 4121 §4.1). */
const MECHANISM = Buffer.from('06092a864886f712010202', 'hex');
const REQUEST = Buffer.from([1, 0]);
const REPLY = Buffer.from([2, 0]);

/** The checksum that is none (RFC 4121 §4.1.1): no channel binding; mutual, and with integrity. */
const CHECKSUM = { type: 0x8003, value: Buffer.from('10'.padEnd(40, '0') + '22000000', 'hex') };

/** Of wrapped tokens (RFC 4121 §4.2). */
const HEADER_BYTES = 16;
const BY_ACCEPTOR = 1;
const WITH_SUBKEY = 4;
const USAGES = { acceptor: 22, initiator: 24 };

const EMPTY = Buffer.alloc(0);

/**
 * Kerberos on `node:crypto` alone, for AES and one realm: by a ticket file, a keytab or a password. Says
 * `NoTicket` and `UnknownServer` where that is why.
 */
export async function openOwnContext(
  names: readonly string[],
  login: KerberosOptions['login'],
): Promise<GssContext> {
  try {
    return new OwnContext(await ticketFor(names, await loginOf(login)));
  } catch (error) {
    if (!(error instanceof KdcError)) throw error;
    if (error.code === KdcErrors.unknownServer) throw new UnknownServer(names);
    // Another try would be another wrong password, and lock the user out.
    const isFinal = FINAL.includes(error.code);
    throw isFinal ? new ZkError('AuthFailed', error.message) : error;
  }
}

const FINAL: readonly number[] = [
  ...[KdcErrors.unknownClient, KdcErrors.revoked],
  ...[KdcErrors.expiredPassword, KdcErrors.wrongPassword],
];

/** As Kerberos' own programs do: by the ticket file, else by the keytab that the environment names. */
async function loginOf(login: KerberosOptions['login']): Promise<Ticket> {
  if (login) {
    const [, name = '', realm = ''] = /^([^@]*)@(.*)$/.exec(login.username) ?? [];
    const key = (type: number, salt: Uint8Array, iterations: number | undefined): Promise<Key> =>
      keyOfPassword(type, login.password, salt, iterations);
    return logIn({ names: name.split('/'), realm }, { types: ENCRYPTION_TYPES, key });
  }
  const { KRB5CCNAME, KRB5_CLIENT_KTNAME } = process.env;
  const cache = KRB5CCNAME ?? `/tmp/krb5cc_${process.getuid?.()}`;
  const file = await readFile(cache.replace(/^FILE:/, '')).catch(() => undefined);
  const ticket = file && loginIn(file, Date.now());
  if (ticket) return ticket;
  if (!KRB5_CLIENT_KTNAME) {
    // Elsewhere (KCM:, KEYRING:, macOS) only the system's own library finds it.
    throw new NoTicket(
      l10n.t(
        'No Kerberos ticket in {0}. Run kinit. If that does not help, set KRB5CCNAME to a file first.',
        cache,
      ),
    );
  }
  const { client, source } = keytabUser(await readFile(KRB5_CLIENT_KTNAME.replace(/^FILE:/, '')));
  return logIn(client, source);
}

export class OwnContext implements GssContext {
  private subkey: Key | undefined;

  constructor(
    private readonly ticket: Ticket,
    private readonly at: Moment = moment(),
  ) {}

  step(token: Uint8Array): Uint8Array {
    if (token.length > 0) return this.verify(Buffer.from(token));
    const proof = { usage: 11, checksum: CHECKSUM, isMutual: true, at: this.at };
    return der(APPLICATION, MECHANISM, REQUEST, proofOf(this.ticket, proof));
  }

  unwrap(token: Uint8Array): Uint8Array {
    const data = Buffer.from(token);
    const flags = BY_ACCEPTOR | (this.subkey ? WITH_SUBKEY : 0);
    if (data.readUInt16BE() !== 0x0504 || data[2] !== flags) throw notProven();
    const [checksumBytes, turnedBy] = [data.readUInt16BE(4), data.readUInt16BE(6)];
    const turned = data.subarray(HEADER_BYTES);
    const at = turnedBy % (turned.length || 1);
    const body = Buffer.concat([turned.subarray(at), turned.subarray(0, at)]);
    const text = body.subarray(0, Math.max(0, body.length - checksumBytes));
    const header = data.subarray(0, HEADER_BYTES).fill(0, 4, 8);
    const expected = this.checksum(USAGES.acceptor, text, header);
    if (!expected.equals(body.subarray(text.length))) throw notProven();
    return text;
  }

  wrap(text: Uint8Array): Uint8Array {
    const header = Buffer.alloc(HEADER_BYTES);
    header.set([5, 4, this.subkey ? WITH_SUBKEY : 0, 0xff]);
    const checksum = this.checksum(USAGES.initiator, text, header);
    header.writeUInt16BE(checksum.length, 4);
    return Buffer.concat([header, text, checksum]);
  }

  private checksum(usage: number, text: Uint8Array, header: Buffer): Buffer {
    return (this.subkey ?? this.ticket.key).checksum(usage, Buffer.concat([text, header]));
  }

  /** Only who could open our ticket knows when we made the request. */
  private verify(token: Buffer): Uint8Array {
    const start = Buffer.concat([MECHANISM, REPLY]);
    const body = get(token, APPLICATION);
    if (body.indexOf(start) !== 0) throw notProven();
    const sealed = get(body.subarray(start.length), APPLICATION + 15, SEQUENCE, FIELD + 2);
    const secret = unsealed(this.ticket.key, 12, sealed);
    const [time, micros] = [get(secret, FIELD), get(secret, FIELD + 1)];
    if (!time.equals(this.at.time) || !micros.equals(this.at.micros)) throw notProven();
    const subkey = find(secret, FIELD + 2);
    if (subkey) this.subkey = keyIn(subkey);
    return EMPTY;
  }
}

const notProven = (): Error => new Error(l10n.t('the Kerberos reply is not from this server'));
