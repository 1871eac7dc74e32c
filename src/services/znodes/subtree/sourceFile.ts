import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { createGunzip } from 'node:zlib';
import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { bytes as formatBytes } from '../../../domain/common/numbers';
import { readFileUpTo, readUpTo } from '../../../zk/transport/limitedInput';

/** Starts a pass over the content of a file. Every pass yields the same bytes, or rejects. */
export type SourceFile = () => AsyncIterable<Uint8Array>;

/** The limit for pipes, the content of gzip files, and exports of other tools. */
const MAX_BUFFERED_BYTES = 256 * 1024 * 1024;
const CHUNK_BYTES = 256 * 1024;

/**
 * Opens a file or a pipe, decompressing gzip, so that it can be checked in one pass and used in others.
 * @throws `UserError` if the gzip data is damaged, or the input is too large to buffer
 * @throws Node's error if the input can't be read
 */
export async function openSourceFile(path: string): Promise<SourceFile> {
  // A pipe, such as <(git show main:app.yaml), can be read only once.
  const file = (await stat(path)).isFile()
    ? unchanging(path)
    : inMemory(await readAll(createReadStream(path)));
  const [first, second] = await readStart(file);
  return first === 0x1f && second === 0x8b ? decompress(await readAll(file())) : file;
}

/** Returns the first chunk, which is the whole content of a small file. */
export async function readStart(file: SourceFile): Promise<Uint8Array> {
  const chunks = file()[Symbol.asyncIterator]();
  const first = await chunks.next();
  await chunks.return?.();
  return first.done ? new Uint8Array(0) : first.value;
}

/** Reads a stream into memory; rejects if it exceeds 256 MiB. */
export const readAll = (chunks: AsyncIterable<Uint8Array>): Promise<Buffer> =>
  readUpTo(chunks, MAX_BUFFERED_BYTES, tooLarge);

/** Reads a file unchanged, as the value of one znode. Rejects if it has more than `maxBytes`. */
export function readValueFile(path: string, maxBytes: number): Promise<Uint8Array> {
  return readFileUpTo(path, maxBytes, {
    tooLarge: () =>
      new UserError(
        l10n.t(
          '{0} is too large for a znode. This connection’s limit is {1}. If the servers have a larger jute.maxbuffer, set the connection’s maxBuffer in settings.json (zkw: --max-buffer) to match.',
          path,
          formatBytes(maxBytes),
        ),
      ),
  });
}

/** The error for a file or folder that no longer has the content that was checked. */
export function changedError(path: string): Error {
  return new UserError(l10n.t('{0} changed after it was opened. Import it again.', path));
}

/** Hashes each chunk on the first pass, so that later passes fail if the file has changed. */
function unchanging(path: string): SourceFile {
  const hashes: string[] = [];
  const verify = (index: number, hash: string): void => {
    if ((hashes[index] ??= hash) !== hash) throw changedError(path);
  };

  return async function* () {
    let index = 0;
    const chunks: AsyncIterable<Buffer> = createReadStream(path, { highWaterMark: CHUNK_BYTES });
    for await (const chunk of chunks) {
      verify(index++, createHash('sha256').update(chunk).digest('base64'));
      yield chunk;
    }

    verify(index, 'end');
  };
}

function inMemory(bytes: Uint8Array): SourceFile {
  return async function* () {
    for (let start = 0; start < bytes.length; start += CHUNK_BYTES) {
      // Lets the extension host handle other events between chunks.
      await new Promise(setImmediate);
      yield bytes.subarray(start, start + CHUNK_BYTES);
    }
  };
}

/** Checks the size and the checksum first. Each pass unpacks again, so nothing large is kept. */
async function decompress(packed: Uint8Array): Promise<SourceFile> {
  const file: SourceFile = () => createGunzip({ chunkSize: CHUNK_BYTES }).end(packed);
  let length = 0;
  try {
    for await (const chunk of file()) {
      length += chunk.length;
      if (length > MAX_BUFFERED_BYTES) break;
    }
  } catch (cause) {
    const message = l10n.t('The gzip data is truncated or damaged. Export the znodes again.');
    throw new UserError(message, { cause });
  }

  if (length > MAX_BUFFERED_BYTES) throw tooLarge();
  return file;
}

function tooLarge(): Error {
  return new UserError(
    l10n.t('The content exceeds 256 MiB. Only an uncompressed YAML file on disk can be larger.'),
  );
}
