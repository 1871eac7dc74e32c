import * as l10n from '@vscode/l10n';
import { ENCRYPTION_TYPES, Key } from './encryption';
import type { KeySource, Principal, Ticket } from './tickets';

/** Reads numbers and texts one after the other; throws at the end of the file. */
class Reader {
  constructor(
    private readonly data: Buffer,
    private at = 0,
  ) {}

  get isAtEnd(): boolean {
    return this.at >= this.data.length;
  }

  number(bytes: number): number {
    return this.take(bytes).readUIntBE(0, bytes);
  }

  /** @param lengthBytes of the number before it that says how long it is */
  block(lengthBytes: number): Buffer {
    return this.take(this.number(lengthBytes));
  }

  take(bytes: number): Buffer {
    const end = this.at + bytes;
    if (end > this.data.length)
      throw new Error(l10n.t('The Kerberos ticket cache or keytab is truncated.'));
    const taken = this.data.subarray(this.at, end);
    this.at = end;
    return taken;
  }

  /** A realm and names, as both kinds of files have them. */
  principal(count: number, lengthBytes: number): Principal {
    const realm = this.block(lengthBytes).toString();
    const names = [];
    for (let i = 0; i < count; i++) names.push(this.block(lengthBytes).toString());
    return { realm, names };
  }
}

const TICKET_FILE = 0x0504;
const KEYTAB = 0x0502;

/**
 * The user's ticket for the KDC in a ticket file (MIT's "credential cache file format" 4), unless it has
 * expired.
 * @param now in milliseconds since 1970
 */
export function loginIn(data: Buffer, now: number): Ticket | undefined {
  const reader = new Reader(data);
  if (reader.number(2) !== TICKET_FILE)
    throw new Error(l10n.t('The file is not a Kerberos ticket cache.'));
  reader.block(2);
  const principal = (): Principal => {
    reader.number(4);
    return reader.principal(reader.number(4), 4);
  };
  principal();
  while (!reader.isAtEnd) {
    const client = principal();
    const { names } = principal();
    const [type, bytes] = [reader.number(2), reader.block(4)];
    reader.take(8);
    const endsAt = reader.number(4) * 1000;
    reader.take(4 + 1 + 4);
    // Addresses, then authorization data.
    for (let list = 0; list < 2; list++) {
      for (let count = reader.number(4); count > 0; count--) {
        reader.number(2);
        reader.block(4);
      }
    }
    const ticket = reader.block(4);
    reader.block(4);
    const isLogin = names.join('/') === `krbtgt/${client.realm}`;
    if (isLogin && endsAt > now) return { client, ticket, key: new Key(type, bytes) };
  }
  return undefined;
}

/** The first user of a keytab (MIT's "keytab file format" 2), with the newest of the keys. */
export function keytabUser(data: Buffer): { client: Principal; source: KeySource } {
  const reader = new Reader(data);
  if (reader.number(2) !== KEYTAB) throw new Error(l10n.t('The file is not a Kerberos keytab.'));
  let client: Principal | undefined;
  const keys = new Map<number, { version: number; bytes: Buffer }>();
  while (!reader.isAtEnd) {
    const length = reader.take(4).readInt32BE();
    const entry = new Reader(reader.take(Math.abs(length)));
    if (length <= 0) continue; // where an entry was deleted
    const principal = entry.principal(entry.number(2), 2);
    entry.take(8);
    const version = entry.number(1);
    const [type, bytes] = [entry.number(2), entry.block(2)];
    client ??= principal;
    const isTheirs = JSON.stringify(principal) === JSON.stringify(client);
    if (isTheirs && version >= (keys.get(type)?.version ?? 0)) keys.set(type, { version, bytes });
  }
  if (!client) throw new Error(l10n.t('The Kerberos keytab is empty.'));
  const types = ENCRYPTION_TYPES.filter((type) => keys.has(type));
  const key = (type: number): Promise<Key> =>
    Promise.resolve(new Key(type, keys.get(type)?.bytes ?? Buffer.alloc(0)));
  return { client, source: { types, key } };
}
