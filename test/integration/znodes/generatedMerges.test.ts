/**
 * Merges two people's generated edits, with our merge and with Git's. A parser reads each result,
 * and its settings are compared with what both people meant.
 */

import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { mergeLines } from '../../../src/ui/znodes/documents/mergeLines';
import { effort } from '../../tools/vitest/long';
import { FORMATS, type Config, type ConfigFormat } from './configFormats';
import { ConfigGenerator } from './configGenerator';

/** Wrong merges are so rare that chance can decide who has more, so long runs keep this seed too. */
const SEED = Number(process.env['ZKW_SEED'] ?? 1);
const MERGES_PER_FORMAT = effort(100, 1000);

/** Maps `entry/key` to its value. `entry/` stands for the entry itself. */
type Settings = Map<string, string>;

/** @throws if an entry or a key repeats */
function flatten(config: Config): Settings {
  const pairs = config.flatMap(([name, settings]) => [
    [`${name}/`, ''] as const,
    ...settings.map(([key, value]) => [`${name}/${key}`, String(value)] as const),
  ]);
  const settings = new Map(pairs);
  if (settings.size < pairs.length) throw new Error('A key repeats.');
  return settings;
}

/** Returns the settings with both people's changes, or undefined if those contradict each other. */
function findIntended(sides: readonly Settings[]): Settings | undefined {
  const intended: Settings = new Map();
  for (const key of sides.flatMap((side) => [...side.keys()])) {
    const [base, mine, theirs] = sides.map((side) => side.get(key));
    if (new Set([base, mine, theirs]).size === 3) return undefined;

    const value = mine === base ? theirs : mine;
    if (value !== undefined) intended.set(key, value);
  }

  const hasEntry = (key: string) => intended.has(key.replace(/\/.*/, '/'));
  return [...intended.keys()].every(hasEntry) ? intended : undefined;
}

function judge(merged: string, { parse }: ConfigFormat, intended: Settings | undefined) {
  if (merged.includes('<<<<<<<')) return intended ? 'needlessConflict' : 'realConflict';
  try {
    return isDeepStrictEqual(flatten(parse(merged)), intended) ? 'right' : 'wrong';
  } catch {
    return 'wrong';
  }
}

async function mergeWithGit(folder: string, texts: Record<'base' | 'mine' | 'theirs', string>) {
  for (const [name, text] of Object.entries(texts)) await writeFile(join(folder, name), text);

  // The other styles, which a developer may have configured, draw larger conflicts.
  const args = ['-c', 'merge.conflictStyle=merge', 'merge-file', '-p', 'mine', 'base', 'theirs'];
  const { stdout, stderr } = spawnSync('git', args, { cwd: folder, encoding: 'utf8' });
  expect(stderr).toBe('');
  return stdout;
}

it(
  'merges configs wrongly no more often than Git, with about half its needless conflicts',
  { timeout: 600_000 },
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'zkw-merges-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const generator = new ConfigGenerator(SEED);
    const ours = { right: 0, wrong: 0, realConflict: 0, needlessConflict: 0 };
    const git = { ...ours };

    for (const format of FORMATS) {
      for (let merges = 0; merges < MERGES_PER_FORMAT;) {
        const original = generator.create(format);
        const sides = [
          original,
          generator.edit(original, format),
          generator.edit(original, format),
        ];
        const [base = '', mine = '', theirs = ''] = sides.map(format.print);
        if (new Set([base, mine, theirs]).size < 3) continue;

        merges++;
        const intended = findIntended(sides.map(flatten));
        ours[judge(mergeLines(base, mine, theirs), format, intended)]++;
        git[judge(await mergeWithGit(folder, { base, mine, theirs }), format, intended)]++;
      }
    }

    console.log(JSON.stringify({ ours, git }));
    expect(ours.right).toBeGreaterThan(git.right);
    expect(ours.wrong).toBeLessThanOrEqual(git.wrong);
    expect(ours.needlessConflict).toBeLessThan(0.55 * git.needlessConflict);
  },
);
