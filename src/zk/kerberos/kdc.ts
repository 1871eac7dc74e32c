import { resolveSrv } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import type { HostPort } from '../connectString';
import { APPLICATION, FIELD, find, numberAt, OCTETS, SEQUENCE } from '../der';
import { dial } from '../engine/dial';

/** For one of several KDCs. */
const PATIENCE_MS = 3_000;
/** A ticket has all groups of its user in it, and is still far shorter. */
const LIMIT_BYTES = 1 << 18;
const PORT = 88;

/** The numbers of RFC 4120 §7.5.9 that mean something to a user, or to us. */
export const KdcErrors = {
  unknownClient: 6,
  unknownServer: 7,
  revoked: 18,
  expiredPassword: 23,
  wrongPassword: 24,
  needsPreauthentication: 25,
  clockSkew: 37,
} as const;

/** The KDC's refusal. */
export class KdcError extends Error {
  override readonly name = 'KdcError';

  constructor(
    readonly code: number,
    /** Hints for another try. */
    readonly data: Buffer | undefined,
  ) {
    super(describe(code));
  }
}

/** Asks the KDCs of a realm in their order; rejects with `KdcError` when one refuses. */
export async function askKdc(realm: string, request: Buffer): Promise<Buffer> {
  let failure: unknown = new Error(
    l10n.t('No KDC is known for the Kerberos realm {0}. Add one to krb5.conf.', realm),
  );
  for (const kdc of await kdcsOf(realm)) {
    try {
      const reply = await exchange(kdc, request);
      const refusal = find(reply, APPLICATION + 30, SEQUENCE);
      if (!refusal) return reply;
      failure = new KdcError(numberAt(refusal, FIELD + 6), find(refusal, FIELD + 12, OCTETS));
      break;
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

/** Over TCP: the length, then the message. */
async function exchange(kdc: HostPort, request: Buffer): Promise<Buffer> {
  const { signal } = new AbortController();
  const socket = await dial(kdc, { timeoutMs: PATIENCE_MS, signal });
  const silence = new Error(l10n.t('The KDC {0} is not responding.', kdc.host));
  const timer = setTimeout(() => socket.destroy(silence), PATIENCE_MS);
  try {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(request.length);
    socket.write(Buffer.concat([length, request]));
    let reply = Buffer.alloc(0);
    for await (const chunk of socket) {
      reply = Buffer.concat([reply, chunk as Buffer]);
      const end = reply.length < 4 ? Infinity : 4 + reply.readUInt32BE();
      if (reply.length >= end) return reply.subarray(4, end);
      if (reply.length > LIMIT_BYTES) break;
    }
    throw silence;
  } finally {
    clearTimeout(timer);
    socket.destroy();
  }
}

/** From krb5.conf, else from the DNS. */
async function kdcsOf(realm: string): Promise<HostPort[]> {
  const files = (process.env['KRB5_CONFIG'] ?? '/etc/krb5.conf').split(':');
  const texts = await Promise.all(files.map((file) => readFile(file, 'utf8').catch(() => '')));
  const configured = kdcsIn(texts.join('\n'), realm);
  if (configured.length > 0) return configured;
  const records = await resolveSrv(`_kerberos._tcp.${realm}`).catch(() => []);
  return records
    .sort((a, b) => a.priority - b.priority)
    .map(({ name: host, port }) => ({ host, port }));
}

/** The `kdc` lines of `REALM = { … }`. */
export function kdcsIn(config: string, realm: string): HostPort[] {
  const blocks = config.matchAll(/^[ \t]*(\S+)\s*=\s*\{((?:[^{}]|\{[^{}]*\})*)\}/gm);
  const lines = [...blocks].flatMap(([, name, block = '']) =>
    name === realm
      ? [...block.matchAll(/^\s*kdc\s*=\s*(?:tcp\/)?(?:\[([^\]]+)\]|([\w.-]+))(?::(\d+))?\s*$/gm)]
      : [],
  );
  return lines.map(([, ipv6, name = '', port = PORT]) => ({
    host: ipv6 ?? name,
    port: Number(port),
  }));
}

function describe(code: number): string {
  switch (code) {
    case KdcErrors.unknownClient:
      return l10n.t('Kerberos does not know this user.');
    case KdcErrors.revoked:
      return l10n.t('The Kerberos user is locked or has expired.');
    case KdcErrors.expiredPassword:
      return l10n.t('The Kerberos password has expired.');
    case KdcErrors.wrongPassword:
      return l10n.t('The Kerberos password is wrong.');
    case KdcErrors.clockSkew:
      return l10n.t('The clocks of this machine and the KDC differ too much.');
    default:
      return l10n.t('The KDC refused with Kerberos error {0}.', code);
  }
}
