/**
 * Reads and writes thousands of small files cheaply. One at a time, a `FileHandle` costs several times
 * more in trips through the thread pool than the system calls do. Synchronous calls would be cheaper
 * still, but a hung network drive would then block the extension host.
 */

import * as fs from 'node:fs';
import { promisify } from 'node:util';
import { NEW_PRIVATE_FILE } from './privateFile';

/** This many requests share their trips through the thread pool. macOS allows 256 open files. */
export const FILES_AT_ONCE = 64;
const SMALL_BYTES = 64 * 1024;

const open = promisify(fs.open);
const fstat = promisify(fs.fstat);
const read = promisify(fs.read);
const writeFile = promisify(fs.writeFile);
const close = promisify(fs.close);

/**
 * Creates a file that only its owner can read. Rejects if it exists.
 * @param onCreated called as soon as the file exists, since writing it can still fail
 */
export async function createPrivateFile(
  path: string,
  data: Uint8Array,
  onCreated?: () => void,
): Promise<void> {
  const descriptor = await open(path, NEW_PRIVATE_FILE.flag, NEW_PRIVATE_FILE.mode);
  onCreated?.();
  await writeFile(descriptor, data).finally(() => close(descriptor));
}

/**
 * Returns undefined for a file that is large, changing or unreadable. The caller reads those one at a
 * time, which bounds its memory and tells it the cause of a failure.
 */
export async function readIfSmall(path: string, flags: number): Promise<Buffer | undefined> {
  let descriptor: number | undefined;
  try {
    descriptor = await open(path, flags);
    const { size } = await fstat(descriptor);
    if (size > SMALL_BYTES) return undefined;

    // One more byte shows whether the file has grown since.
    const buffer = Buffer.alloc(size + 1);
    const { bytesRead } = await read(descriptor, buffer, 0, buffer.length, null);
    return bytesRead === size ? buffer.subarray(0, size) : undefined;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) await close(descriptor);
  }
}
