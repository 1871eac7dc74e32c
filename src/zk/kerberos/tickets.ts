import { randomInt } from 'node:crypto';
import * as l10n from '@vscode/l10n';
import {
  APPLICATION,
  der,
  elements,
  FIELD,
  find,
  flags,
  get,
  integer,
  numberAt,
  OCTETS,
  octets,
  record,
  SEQUENCE,
  text,
  time,
} from '../der';
import { ENCRYPTION_TYPES, Key, WrongKey } from './encryption';
import { askKdc, KdcError, KdcErrors } from './kdc';

/** `alice@REALM` or `zookeeper/host@REALM`, in parts. */
export interface Principal {
  readonly realm: string;
  readonly names: readonly string[];
}

export interface Ticket {
  readonly client: Principal;
  /** In DER, for the server that it is for. */
  readonly ticket: Uint8Array;
  /** Of the session with that server. */
  readonly key: Key;
}

/** Where the long-term key of a user comes from. */
export interface KeySource {
  readonly types: readonly number[];
  /** @param iterations of the hash of a password, unless the usual ones */
  key(type: number, salt: Uint8Array, iterations: number | undefined): Promise<Key>;
}

/** The numbers of requests in messages; an answer has the next one. */
const AS = 10;
const TGS = 12;
const AP = 14;
/** The kinds of further data in requests (RFC 4120 §7.5.2). */
const TGS_REQUEST = 1;
const ENCRYPTED_TIMESTAMP = 2;
const ENCRYPTION_INFO = 19;

/** Logs a user in: a ticket for the KDC itself, from which all others come (RFC 4120 §3.1). */
export async function logIn(client: Principal, source: KeySource): Promise<Ticket> {
  const { realm } = client;
  const server = { realm, names: ['krbtgt', realm] };
  const nonce = randomInt(2 ** 31);
  const body = requestBody(server, nonce, source.types, client);
  const keyFor = (info: Buffer | undefined): Promise<Key> => keyOf(client, source, info);
  let key: Key | undefined;
  let reply: Buffer;
  try {
    reply = await askKdc(realm, request(AS, body));
  } catch (error) {
    const isAsked = error instanceof KdcError && error.code === KdcErrors.needsPreauthentication;
    if (!isAsked) throw error;
    key = await keyFor(error.data);
    const now = moment();
    const proof = sealed(key, 1, record({ 0: now.time, 1: now.micros }));
    reply = await askKdc(realm, request(AS, body, ENCRYPTED_TIMESTAMP, proof));
  }
  key ??= await keyFor(find(reply, APPLICATION + AS + 1, SEQUENCE, FIELD + 2));
  const expected = { client, server, nonce, key, usage: 3 };
  try {
    return ticketIn(get(reply, APPLICATION + AS + 1, SEQUENCE), expected);
  } catch (error) {
    // Some users get their ticket without a proof, but can't open it.
    if (error instanceof WrongKey) throw new KdcError(KdcErrors.wrongPassword, undefined);
    throw error;
  }
}

/** Gets a ticket for a server (RFC 4120 §3.3). */
export async function ticketFor(names: readonly string[], login: Ticket): Promise<Ticket> {
  const { client, key } = login;
  const server = { realm: client.realm, names };
  const nonce = randomInt(2 ** 31);
  const body = requestBody(server, nonce, ENCRYPTION_TYPES);
  const checksum = { type: key.checksumType, value: key.checksum(6, body) };
  const proof = proofOf(login, { usage: 7, checksum, isMutual: false, at: moment() });
  const reply = await askKdc(client.realm, request(TGS, body, TGS_REQUEST, proof));
  const expected = { client, server, nonce, key, usage: 8 };
  return ticketIn(get(reply, APPLICATION + TGS + 1, SEQUENCE), expected);
}

/** A moment that doesn't come again, as servers refuse what they have seen before. */
export interface Moment {
  readonly time: Buffer;
  readonly micros: Buffer;
}

export function moment(): Moment {
  const now = Date.now();
  return { time: time(now), micros: integer((now % 1000) * 1000 + randomInt(1000)) };
}

export interface Proof {
  readonly usage: number;
  readonly checksum: { readonly type: number; readonly value: Uint8Array };
  /** Whether the server has to prove itself too. */
  readonly isMutual: boolean;
  readonly at: Moment;
}

/** Shows a server its ticket, and that we have its key (AP-REQ, RFC 4120 §5.5.1). */
export function proofOf(ticket: Ticket, { usage, checksum, isMutual, at }: Proof): Buffer {
  const { client, key } = ticket;
  const authenticator = record({
    0: integer(5),
    1: text(client.realm),
    2: nameOf(client),
    3: record({ 0: integer(checksum.type), 1: octets(checksum.value) }),
    4: at.micros,
    5: at.time,
  });
  const message = record({
    0: integer(5),
    1: integer(AP),
    2: flags(isMutual ? 0x2000_0000 : 0),
    3: ticket.ticket,
    4: sealed(key, usage, der(APPLICATION + 2, authenticator)),
  });
  return der(APPLICATION + AP, message);
}

/** What a sequence of EncryptedData has in it, inside of its own tag. */
export function unsealed(key: Key, usage: number, data: Buffer): Buffer {
  const [inside] = elements(key.decrypt(usage, get(data, SEQUENCE, FIELD + 2, OCTETS)));
  return get(inside?.content ?? data, SEQUENCE);
}

function sealed(key: Key, usage: number, plain: Uint8Array): Buffer {
  return record({ 0: integer(key.type), 2: octets(key.encrypt(usage, plain)) });
}

function nameOf({ names }: Principal): Buffer {
  return record({ 0: integer(1), 1: der(SEQUENCE, ...names.map(text)) });
}

/** Until 1970 means as long as may be. */
function requestBody(
  server: Principal,
  nonce: number,
  types: readonly number[],
  client?: Principal,
): Buffer {
  return record({
    0: flags(0),
    1: client && nameOf(client),
    2: text(server.realm),
    3: nameOf(server),
    5: time(0),
    7: integer(nonce),
    8: der(SEQUENCE, ...types.map(integer)),
  });
}

function request(kind: number, body: Buffer, dataType = 0, data?: Buffer): Buffer {
  const further = data && der(SEQUENCE, record({ 1: integer(dataType), 2: octets(data) }));
  return der(APPLICATION + kind, record({ 1: integer(5), 2: integer(kind), 3: further, 4: body }));
}

/** The key that the KDC wants, by its hints (RFC 4120 §5.2.7.5). */
async function keyOf(client: Principal, source: KeySource, data: Buffer | undefined): Promise<Key> {
  const hints = data ? elements(get(data, SEQUENCE)) : [];
  const info = hints.find(({ content }) => numberAt(content, FIELD + 1) === ENCRYPTION_INFO);
  const entries = info ? elements(get(info.content, FIELD + 2, OCTETS, SEQUENCE)) : [];
  for (const { content } of entries) {
    const type = numberAt(content, FIELD);
    if (!source.types.includes(type)) continue;
    const [salt] = elements(find(content, FIELD + 1) ?? Buffer.alloc(0));
    const usual = Buffer.from(client.realm + client.names.join(''));
    return source.key(
      type,
      salt?.content ?? usual,
      find(content, FIELD + 2, OCTETS)?.readUInt32BE(),
    );
  }
  throw new Error(l10n.t('The KDC requires an unsupported encryption type.'));
}

interface ExpectedReply {
  readonly client: Principal;
  readonly server: Principal;
  readonly nonce: number;
  readonly key: Key;
  readonly usage: number;
}

/** The ticket in the KDC's reply, which must be the one that was asked for. */
function ticketIn(reply: Buffer, { client, server, nonce, key, usage }: ExpectedReply): Ticket {
  const secret = unsealed(key, usage, get(reply, FIELD + 6));
  const names = elements(get(secret, FIELD + 10, SEQUENCE, FIELD + 1, SEQUENCE));
  const isFor = names.map(({ content }) => content.toString()).join('/');
  if (numberAt(secret, FIELD + 2) !== nonce || isFor !== server.names.join('/')) {
    throw new Error(l10n.t('The KDC’s reply does not match the request.'));
  }
  return { client, ticket: get(reply, FIELD + 5), key: keyIn(get(secret, FIELD)) };
}

/** An EncryptionKey. */
export function keyIn(data: Buffer): Key {
  return new Key(numberAt(data, SEQUENCE, FIELD), get(data, SEQUENCE, FIELD + 1, OCTETS));
}
