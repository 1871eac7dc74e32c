import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Random } from '../../../src/base/random';
import { FolderProblems } from '../../../src/dataFolder/findings';
import type { Player } from '../../../src/dataFolder/player';
import { Recording } from '../../../src/dataFolder/recording';
import { DATA_FOLDERS, unpackDataFolder, observeTree } from '../../tools/recordings/dataFolders';
import { effort, randomSeed } from '../../tools/vitest/long';

const TIMES = effort(10, 3_400);
const SEED = randomSeed();

/**
 * Errors that are an acceptable outcome for a corrupt file, besides a correct tree or a warning.
 */
const REFUSAL =
  /cannot be determined with certainty|does not exist yet|has no snapshots|No snapshot/;

it.each(DATA_FOLDERS)(
  'never shows a wrong tree without a warning when %s is corrupted',
  async (name) => {
    const damaged = unpackDataFolder(name);
    const whole = unpackDataFolder(name);
    onTestFinished(() => {
      for (const folder of [damaged, whole]) rmSync(folder, { recursive: true });
    });
    const known: string[] = [];
    const truth = await treesOf(whole, (text) => known.push(text));
    const random = new Random(SEED);
    const folder = join(damaged, 'version-2');
    const files = readdirSync(folder).map((file) => join(folder, file));
    let refused = 0;
    for (let time = 0; time < TIMES; time++) {
      const file = random.pick(files) ?? expect.fail();
      const bytes = readFileSync(file);
      const what = damage(bytes, random);
      writeFileSync(file, what.bytes);
      const wanted = random.below(2) === 0 ? undefined : BigInt(1 + random.below(0x480));
      const warnings: string[] = [];
      const report = (text: string): unknown => known.includes(text) || warnings.push(text);
      const context = `${time}: ${file}, ${what.text}, at ${wanted}`;
      try {
        const recording = await Recording.open([damaged], new FolderProblems(report));
        const player = await recording.at(wanted);
        const isRight = textOf(player) === truth(player.zxid);
        const isThere = wanted === undefined || player.zxid === wanted;
        if (!isThere || (!isRight && warnings.length === 0)) expect.fail(context);
      } catch (error) {
        if (!(error instanceof Error) || !REFUSAL.test(error.message)) {
          throw new Error(context, { cause: error });
        }

        refused++;
      }

      writeFileSync(file, bytes);
    }

    // In most cases another snapshot can be used instead.
    expect(refused).toBeLessThan(TIMES / 2);
  },
  1_800_000,
);

/** Truncates a file or flips a few bits in its written part. */
function damage(whole: Buffer, random: Random): { bytes: Buffer; text: string } {
  const written = whole.findLastIndex((byte) => byte !== 0) + 1;
  if (random.below(3) === 0) {
    const length = random.below(written + 1);
    return { bytes: whole.subarray(0, length), text: `cut to ${length}` };
  }

  const bytes = Buffer.from(whole);
  const flips = Array.from({ length: 1 + random.below(3) }, () => {
    const at = random.below(written);
    const bit = random.below(8);
    bytes[at] = (bytes[at] ?? 0) ^ (1 << bit);
    return `${at}.${bit}`;
  });
  return { bytes, text: `flipped ${flips.join(' ')}` };
}

/** @param report called for each problem that the folder has before it is corrupted */
async function treesOf(
  folder: string,
  report: (text: string) => void,
): Promise<(zxid: bigint) => string> {
  const recording = await Recording.open([folder], new FolderProblems(report));
  const player = await recording.at(0n);
  player.goTo(recording.log.last);
  await recording.at();
  const known = new Map<bigint, string>();
  return (zxid) => {
    const text = known.get(zxid) ?? (player.goTo(zxid), textOf(player));
    known.set(zxid, text);
    return text;
  };
}

function textOf({ recorded }: Player): string {
  return JSON.stringify([...observeTree(recorded.tree)].sort(([a], [b]) => (a < b ? -1 : 1)));
}
