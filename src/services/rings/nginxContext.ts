/**
 * A pool of nginx is usually in `conf.d/` or `sites-enabled/`, while its `log_format` is in the
 * `nginx.conf` that includes that file. This reads them together, to learn how the pool is logged.
 */

import { posix } from 'node:path';
import { minimatch } from 'minimatch';
import { MAX_CHARACTERS } from '../../domain/rings/proxies/budget';
import { parseDirectives } from '../../domain/rings/proxies/nginxDirectives';
import type { PoolLocation, PoolRing } from '../../domain/rings/proxies/pool';
import { readPools } from '../../domain/rings/proxies/readPools';

/** Where the main configuration can be, from the folder of the pool's file. */
export const MAIN_FILES = ['nginx.conf', '../nginx.conf', '../../nginx.conf'];

const MAX_FILES = 500;
const MAX_DEPTH = 4;
/** The files that come with nginx neither route nor log. */
const STOCK_FILE = /(?:^|\/)(?:mime\.types|fastcgi\.conf|[a-z]+_params)$/;

/** Paths have `/`, and start at the folder of the pool's file. Both may reject, as for a missing file. */
export interface NearbyFiles {
  readonly read: (path: string) => Promise<string>;
  readonly list: (folder: string) => Promise<readonly string[]>;
}

interface OwnFile {
  /** Without its folder. */
  readonly name: string;
  readonly text: string;
}

/** Returns the pool with what the whole configuration says about its log. Never rejects. */
export async function withNginxContext<T extends PoolLocation & PoolRing>(
  pool: T,
  file: OwnFile,
  files: NearbyFiles,
): Promise<T> {
  // Only nginx has sites.
  if (!pool.log?.sites) return pool;

  const unread: string[] = [];
  let { log } = pool;
  try {
    const text = await readWholeConfiguration(file, files, unread);
    const pools = text === file.text ? [pool] : readPools(text, 'nginx.conf');
    const whole = pools.find(({ name }) => name === pool.name);
    if (whole && 'log' in whole && whole.log) log = whole.log;
    else unread.push('nginx.conf');
  } catch {
    // Another file is too large. The pool's own still stands.
    unread.push('nginx.conf');
  }

  return { ...pool, log: { ...log, unreadFile: unread[0] } };
}

/** Whether a file's folder lists it, which tells an unreadable file from one that doesn't exist. */
export async function isListed(path: string, files: NearbyFiles): Promise<boolean> {
  const names = await files.list(posix.dirname(path)).catch((): string[] => []);
  return names.includes(posix.basename(path));
}

/** @param unread gets the files that belong to the configuration, but couldn't be read */
async function readWholeConfiguration(
  file: OwnFile,
  files: NearbyFiles,
  unread: string[],
): Promise<string> {
  for (const path of MAIN_FILES.filter((it) => it !== file.name)) {
    const main = await files.read(path).catch(() => undefined);
    if (main === undefined) {
      if (await isListed(path, files)) unread.push(path);
      continue;
    }

    // In a repository, the file is often beside nginx.conf, or not yet linked into sites-enabled.
    for (const matchesByName of [false, true]) {
      const expansion = new Expansion(posix.dirname(path), file, files, matchesByName);
      const text = await expansion.expand(main);
      if (!expansion.hasPoolFile) continue;

      unread.push(...expansion.unread);
      return text;
    }
  }

  const expansion = new Expansion('.', file, files, false);
  const text = await expansion.expand(file.text);
  unread.push(...expansion.unread);
  return text;
}

/** Replaces each `include` directive by its files. One whose files aren't found stays. */
class Expansion {
  hasPoolFile = false;
  /** The included files that are missing or unreadable. */
  readonly unread: string[] = [];
  private count = 0;
  private characters = 0;

  /** @param matchesByName whether the first wildcard in `http` that fits the pool's file stands for it */
  constructor(
    private readonly root: string,
    private readonly file: OwnFile,
    private readonly files: NearbyFiles,
    private readonly matchesByName: boolean,
  ) {}

  async expand(text: string, depth = 0): Promise<string> {
    let expanded = '';
    let copied = 0;
    let openBlocks = 0;
    for (const { words, end, spans } of parseDirectives(text)) {
      if (end === '{') openBlocks++;
      if (end === '}') openBlocks--;

      const [name, pattern] = words;
      if (name !== 'include' || pattern === undefined || depth === MAX_DEPTH) continue;

      const folder = await this.findFolder(pattern);
      const included = folder === undefined ? [] : await this.readMatches(folder, pattern);
      if (depth === 0 && openBlocks === 1 && this.standsForPoolFile(pattern)) {
        included.push(this.file.text);
      }

      if (included.length === 0) {
        const mayBeEmpty = folder !== undefined && /[*?[]/.test(pattern);
        if (!mayBeEmpty && !STOCK_FILE.test(pattern)) this.unread.push(pattern);
        continue;
      }

      expanded += text.slice(copied, spans[0]?.start);
      copied = spans.at(-1)?.end ?? copied;
      for (const part of included) {
        this.hasPoolFile ||= part === this.file.text;
        expanded += `${await this.expand(part, depth + 1)}\n`;
      }
    }

    return expanded + text.slice(copied);
  }

  private standsForPoolFile(pattern: string): boolean {
    const wildcard = posix.basename(pattern);
    return this.matchesByName && !this.hasPoolFile && matchesName(this.file.name, wildcard);
  }

  /**
   * Returns the folder of an include's files, from `root`. An absolute path is where the files are
   * installed, so only its end can be found there.
   */
  private async findFolder(pattern: string): Promise<string | undefined> {
    const names = pattern.split('/').slice(0, -1).filter(Boolean);
    if (names.includes('..') || this.count++ > MAX_FILES) return undefined;
    if (!posix.isAbsolute(pattern)) return posix.join(...names);

    const installed = names.findLastIndex((name) => name === 'nginx' || name === 'conf');
    if (installed >= 0) return posix.join(...names.slice(installed + 1));

    for (const end of names.slice(-MAX_DEPTH).map((_, at, last) => posix.join(...last.slice(at)))) {
      if ((await this.list(end)).length > 0) return end;
    }

    return undefined;
  }

  private list(folder: string): Promise<readonly string[]> {
    return this.files.list(posix.join(this.root, folder)).catch(() => []);
  }

  private async readMatches(folder: string, pattern: string): Promise<string[]> {
    const wildcard = posix.basename(pattern);
    const listed = await this.list(folder);
    const texts: string[] = [];
    for (const name of listed.filter((it) => matchesName(it, wildcard)).sort()) {
      if (this.count++ > MAX_FILES || this.characters > MAX_CHARACTERS) break;

      const text = await this.files
        .read(posix.join(this.root, folder, name))
        .catch(() => undefined);
      this.characters += text?.length ?? 0;
      if (text === undefined) this.unread.push(posix.join(folder, name));
      else texts.push(text);
    }

    return texts;
  }
}

/** A pattern with many stars can take very long to match, and no configuration needs one. */
const matchesName = (name: string, wildcard: string): boolean =>
  wildcard.split('*').length <= 3 && minimatch(name, wildcard, { nobrace: true, noext: true });
