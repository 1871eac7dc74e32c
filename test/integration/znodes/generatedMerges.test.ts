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
import { mergeTexts } from '../../fakes/mergeTexts';
import { effort, randomSeed } from '../../tools/vitest/long';
import { FORMATS, type Config, type ConfigFormat } from './configFormats';
import { ConfigGenerator } from './configGenerator';

const SEED = randomSeed();
const MERGES_PER_FORMAT = effort(200, 2000);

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

/** Whether the entries that all have are in the order of the side that has moved them. */
function keepsOrder(sides: readonly Config[], merged: Config): boolean {
  const isCommon = (name: string) => sides.every((side) => side.some(([it]) => it === name));
  const [base, mine, theirs, result] = [...sides, merged].map((config) =>
    config
      .map(([name]) => name)
      .filter(isCommon)
      .join(),
  );
  return new Set([base, mine, theirs]).size < 3 && result === (mine === base ? theirs : mine);
}

function judge(merged: string, { parse, shape }: ConfigFormat, sides: readonly Config[]) {
  const intended = findIntended(sides.map(flatten));
  if (merged.includes('<<<<<<<')) return intended ? 'needlessConflict' : 'realConflict';
  try {
    const config = parse(merged);
    const isInOrder = shape !== 'list' || keepsOrder(sides, config);
    return isInOrder && isDeepStrictEqual(flatten(config), intended) ? 'right' : 'wrong';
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
  'never merges configs wrongly, and has about half of Git’s needless conflicts',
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
        const merged = mergeTexts(base, mine, theirs);
        const verdict = judge(merged, format, sides);
        expect(verdict, JSON.stringify({ base, mine, theirs, merged })).not.toBe('wrong');
        ours[verdict]++;
        git[judge(await mergeWithGit(folder, { base, mine, theirs }), format, sides)]++;
      }
    }

    console.log(JSON.stringify({ ours, git }));
    expect(ours.right).toBeGreaterThan(git.right);
    expect(ours.needlessConflict).toBeLessThan(0.55 * git.needlessConflict);
  },
);
