import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { decodeTextFileLeniently } from '../../domain/common/textFile';
import { MAX_CHARACTERS } from '../../domain/rings/proxies/budget';
import type { PoolLocation, PoolRing } from '../../domain/rings/proxies/pool';
import { type NearbyFiles, withNginxContext } from '../../services/rings/nginxContext';
import { readFileUpTo } from '../../zk/transport/limitedInput';

/** Adds what the files around an nginx pool say about its log. */
export function withNearbyFiles<T extends PoolLocation & PoolRing>(
  pool: T,
  file: string,
  text: string,
): Promise<T> {
  return withNginxContext(pool, { name: basename(file), text }, openNearbyFiles(file));
}

/** Gives access to the files around a pool's file. */
export function openNearbyFiles(file: string): NearbyFiles {
  const locate = (path: string): string => join(dirname(file), path);
  const read = async (path: string): Promise<string> => {
    // Reading a pipe could wait forever.
    if (!(await stat(locate(path))).isFile()) throw new Error(`${path} is no file`);
    return decodeTextFileLeniently(await readFileUpTo(locate(path), MAX_CHARACTERS));
  };

  const list = (path: string): Promise<string[]> => readdir(locate(path));
  return { read, list };
}
