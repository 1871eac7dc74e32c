/*
 * Piping `find` or `ls -R` into `zkw rm` with the same address deletes exactly those znodes, or is
 * refused. Every chroot and suffix is `/team`, and the tree repeats below each `/team`, so applying
 * one too often or too seldom hits a decoy. kazoo says what is left.
 */

import { Readable } from 'node:stream';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { type Kazoo, startKazoo } from '../../tools/oracles/kazoo.mjs';
import { effort } from '../../tools/vitest/long';
import { saveConnections } from '../../tools/zkw/savedConnections';
import { emptyServer } from '../emptyServer';
import { zkwInProcess, zkwInShell } from '../zkwProcess';

const TREE = [0, 1, 2, 3, 4].flatMap((depth) =>
  ['/jobs', '/jobs/old', '/team'].map((path) => '/team'.repeat(depth) + path),
);

/** `C` stands for the address. Only the lines that end in `/jobs/old` go on to `rm`. */
const LISTINGS = [
  { line: 'ls -R C --depth 2', selects: ['/jobs/old'], printsSuffix: true },
  { line: 'ls -R C /jobs', selects: ['/jobs/old'], printsSuffix: false },
  { line: 'find C /jobs --name old', selects: ['/jobs/old'], printsSuffix: false },
  { line: 'find C /team/jobs --name old', selects: ['/team/jobs/old'], printsSuffix: true },
  { line: 'find C /jobs --name none', selects: [], printsSuffix: false },
];

const FORMS = ['HOST', 'whole', 'rooted'].flatMap((name) =>
  ['', '/team'].flatMap((suffix) =>
    ['an argument', 'ZKW_SERVER'].flatMap((place) =>
      ['-', 'xargs'].map((way) => ({ address: name + suffix, name, suffix, place, way })),
    ),
  ),
);

let host: string;
let kazoo: Kazoo;

beforeAll(async () => {
  host = (await emptyServer()).connectString;
  kazoo = await startKazoo(host);
  for (const path of TREE) await kazoo.create(path);
});
afterEach(() => vi.unstubAllEnvs());
afterAll(() => kazoo.close());

async function removeInProcess(args: string[], way: string, input: string): Promise<number> {
  const stdin = vi.spyOn(process as { stdin: Readable }, 'stdin', 'get');
  stdin.mockReturnValue(Readable.from([Buffer.from(input)]));
  const paths = way === '-' ? ['-'] : (input.match(/^\S+/gm) ?? []);
  const { code } = await zkwInProcess([...args, ...paths]);
  stdin.mockRestore();
  return code;
}

/** Prints the exit code, because `xargs` replaces it with its own. */
async function removeInShell(args: string[], way: string, input: string): Promise<number> {
  vi.stubEnv('INPUT', input);
  const zkw = `sh -c '"$0" "$@" >&2; echo $?' "$0" "$@"`;
  const rest = way === '-' ? `${zkw} -` : `cut -f1 | xargs ${zkw}`;
  return Number((await zkwInShell(`printf %s "$INPUT" | ${rest}`, args)).stdout);
}

/** Returns the znodes that are gone, and puts them back. */
async function restore(): Promise<string[]> {
  const found = await Promise.all(TREE.map((path) => kazoo.exists(path)));
  const gone = TREE.filter((_, index) => !found[index]);
  for (const path of gone) await kazoo.create(path);
  return gone;
}

it.each(FORMS)(
  'deletes exactly what was listed, or refuses: $address in $place, with $way',
  async ({ address, name, suffix, place, way }) => {
    saveConnections([
      { id: 'whole', connectString: host, readOnly: false },
      { id: 'rooted', connectString: `${host}/team`, readOnly: false },
    ]);
    const connection = address.replace('HOST', host);
    const isTyped = place !== 'ZKW_SERVER';
    if (!isTyped) vi.stubEnv('ZKW_SERVER', connection);

    const toWords = (line: string): string[] =>
      line.split(' ').flatMap((word) => (word !== 'C' ? word : isTyped ? connection : []));
    const top = (name === 'rooted' ? '/team' : '') + suffix;

    for (const { line, selects, printsSuffix } of LISTINGS) {
      const { stdout } = await zkwInProcess(toWords(line));
      const lines = stdout.match(/^\S*\/jobs\/old\b.*\n/gm) ?? [];
      expect(lines, line).toHaveLength(selects.length);
      const remove = effort(removeInProcess, removeInShell);
      const code = await remove(toWords('rm -rf C'), way, lines.join(''));
      const isAmbiguous = isTyped && suffix !== '' && (way === '-' || printsSuffix);
      const isRefused = isAmbiguous || (way === 'xargs' && lines.length === 0);
      expect({ code, gone: await restore() }, line).toEqual(
        isRefused ? { code: 2, gone: [] } : { code: 0, gone: selects.map((path) => top + path) },
      );
    }
  },
);

it('prints full paths for a suffix, and reports a missing one as a znode', async () => {
  const { stdout } = await zkwInProcess(['ls', '-R', `${host}/team/jobs`]);
  expect(stdout).toBe('/team/jobs\n/team/jobs/old\n');
  expect(await zkwInProcess(['get', `${host}/team/none`])).toMatchObject({ code: 4 });
});
