import { createWriteStream } from 'node:fs';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { messageOf } from '../../base/assert';
import * as l10n from '../../base/l10n';
import { formatHost, type HostPort } from '../api/connectString';
import { ServerCommandError } from '../api/serverCommandError';
import { classifyFailure } from '../transport/classifyFailure';
import { dial, type DialOptions } from '../transport/dial';
import { readStream, requestOn } from './serverExchange';

export interface SnapshotOptions extends Pick<
  DialOptions,
  'tls' | 'addressMap' | 'allowSharedPort' | 'signal'
> {
  /**
   * The Authorization header, such as `digest ann:secret`. With `ip`, the server authorizes by
   * client address.
   */
  readonly authorization: string;
  /** Called with the total number of bytes received so far. */
  readonly onBytes: (bytes: number) => void;
}

const CONNECT_MS = 5_000;
/** The magic bytes and file extension of each snapshot format. */
const FORMATS = [
  { magic: Buffer.from('ZKSN'), ending: '' },
  { magic: Buffer.from([0x1f, 0x8b]), ending: '.gz' },
  { magic: Buffer.from('\x82SNAPPY', 'latin1'), ending: '.snappy' },
];

/**
 * Asks a server (3.9 or later) to take a snapshot and downloads it into `folder` under the standard
 * file name. The server also keeps a copy in its own data directory.
 * @throws ServerCommandError, with code `NotAllowed` if different credentials might work
 */
export async function saveSnapshot(
  server: HostPort,
  folder: string,
  { authorization, onBytes, signal, tls, ...dialOptions }: SnapshotOptions,
): Promise<void> {
  const address = formatHost(server);
  const plain = { ...dialOptions, signal, timeoutMs: CONNECT_MS, mayLogIn: true };
  const socket = await dial(server, { ...plain, ...(tls && { tls }) })
    .catch((cause: unknown) => {
      if (classifyFailure(address, cause).kind !== 'speaksNoTls') throw cause;
      // The AdminServer defaults to plain HTTP, even when the client port uses TLS.
      if (authorization === 'ip') return dial(server, plain);

      const message = l10n.t('{0} does not use TLS, so no password was sent to it.', address);
      throw new ServerCommandError('Refused', message, { cause });
    })
    .catch((cause: unknown) => {
      if (cause instanceof ServerCommandError) throw cause;
      signal.throwIfAborted();
      const { kind } = classifyFailure(address, cause);
      // Any other failure, such as an untrusted certificate, has nothing to do with that setting.
      const message =
        kind === 'refused' || kind === 'silent'
          ? l10n.t('{0} cannot be reached. Is its AdminServer enabled?', address)
          : l10n.t('Cannot connect to the AdminServer at {0}: {1}', address, messageOf(cause));
      throw new ServerCommandError('ConnectionFailed', message, { cause });
    });
  try {
    const response = await requestOn(socket, {
      ...server,
      path: '/commands/snapshot?streaming=true',
      headers: { authorization, connection: 'close' },
      signal,
    });
    const zxid = /^0x([0-9a-f]{1,16})$/.exec(String(response.headers['last_zxid']))?.[1];
    if (response.statusCode !== 200 || zxid === undefined) {
      const text = (await readStream(response)).toString('utf8');
      throw toSnapshotError(response.statusCode ?? 0, text, address);
    }

    let bytes = 0;
    let extension = '';
    const counter = new Transform({
      transform(chunk: Buffer, _, done) {
        if (bytes === 0) extension = detectExtension(chunk);
        onBytes((bytes += chunk.length));
        done(null, chunk);
      },
    });
    const partial = join(folder, 'partial');
    await pipeline(response, counter, createWriteStream(partial, { mode: 0o600 }), { signal });
    await rename(partial, join(folder, `snapshot.${zxid}${extension}`));
  } finally {
    socket.destroy();
  }
}

const detectExtension = (start: Buffer): string =>
  FORMATS.find(({ magic }) => start.subarray(0, magic.length).equals(magic))?.ending ?? '';

function toSnapshotError(status: number, text: string, address: string): ServerCommandError {
  // This error comes with status 200, as does an unknown command.
  if (text.includes('not currently serving requests')) {
    const message = l10n.t('{0} is running, but not serving clients.', address);
    return new ServerCommandError('NotServing', message);
  }

  const refused = (message: string) => new ServerCommandError('Refused', message);
  switch (status) {
    case 401:
    case 403:
      return new ServerCommandError(
        'NotAllowed',
        l10n.t('{0} provides snapshots only to users with all permissions on /', address),
      );
    case 429:
      return refused(l10n.t('{0} has just written a snapshot. Try again in a moment.', address));
    case 503:
      return refused(l10n.t('{0} has “{1}” disabled.', address, 'admin.snapshot.enabled'));
    case 500:
      return refused(l10n.t('{0} could not write a snapshot. See its log for details.', address));
    default:
      return new ServerCommandError(
        'Unsupported',
        l10n.t('{0} does not provide snapshots. They require ZooKeeper 3.9 or later.', address),
      );
  }
}
