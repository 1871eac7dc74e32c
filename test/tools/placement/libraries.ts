import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { cached } from '../cache.mjs';
import { findPython } from '../programs/find.mjs';
import { askLineProgram } from './lineProgram';
import type { OracleCase } from './oracle';

const run = promisify(execFile);

type Ask = (keys: readonly Uint8Array[], cases: readonly OracleCase[]) => Promise<string[][]>;

/**
 * Compiles a source file from this folder and returns the output folder. The result is cached
 * across runs.
 */
async function compiled(name: string, compiler: string, ...flags: string[]): Promise<string> {
  const texts = [name, 'lines.h'].map((source) => readFile(beside(source), 'utf8'));
  const recipe = [...flags, ...(await Promise.all(texts))].join('\n');
  const compile = (cwd: string) => run(compiler, [beside(name), ...flags], { cwd });
  return cached(`compiled-${name}`, recipe, name, compile);
}

const askC =
  (name: string, library: string): Ask =>
  async (keys, cases) => {
    const flags = ['-O1', '-Wall', '-Wextra', '-Werror', '-std=gnu11', library];
    return askLineProgram([join(await compiled(name, 'gcc', ...flags), 'a.out')], keys, cases);
  };

/** See libmemcached.c for the case format. */
export const askLibmemcached = askC('libmemcached.c', '-lmemcached');

/** See librdkafka.c for the case format. */
export const askLibrdkafka = askC('librdkafka.c', '-lrdkafka');

const JARS = ['/usr/share/java/spymemcached.jar', '/usr/share/java/guava.jar'];

/** See Jvm.java for the case format. */
export const askJvm: Ask = async (keys, cases) => {
  const folder = await compiled('Jvm.java', 'javac', '-d', '.', '-cp', JARS.join(delimiter));
  const flags = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
  const classPath = [folder, ...JARS].join(delimiter);
  return askLineProgram(['java', ...flags, '-cp', classPath, 'Jvm'], keys, cases);
};

/** See peers.py for the case format. */
export const askPython: Ask = async (keys, cases) =>
  askLineProgram([await findPython('uhashring, kafka'), '-I', beside('peers.py')], keys, cases);

const beside = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
