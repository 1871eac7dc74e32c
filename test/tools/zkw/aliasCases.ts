/* The command lines that `aliases.long.test.ts` gives to both zkw and the original tool. */

/** In each line, `@` stands for a fresh copy of `SAMPLE`, and `%` for the connection. */
export interface AliasCase {
  /** What zkw runs. */
  readonly line: string;
  /** What the other tool runs, if its command has another name. */
  readonly original?: string;
  /** What both must print, in any layout. */
  readonly facts?: RegExp;
  readonly isOrdered?: boolean;
}

/** On disk, the paths without a value are folders. */
export const SAMPLE = {
  '': '',
  '/n2': 'two',
  '/n10': 'ten',
  '/.hid': 'x',
  '/sub': '',
  '/sub/Leaf': 'green',
};

const NAMES = /\b(?:n2|n10|hid|sub|Leaf|two|ten|green)\b/g;
const reads = (...lines: string[]): AliasCase[] => lines.map((line) => ({ line, facts: NAMES }));
const acts = (...lines: string[]): AliasCase[] => lines.map((line) => ({ line }));

export const UNIX_CASES: readonly AliasCase[] = [
  ...reads('ls -a @', 'ls -A @', 'ls --all @', 'ls -1 @/sub', 'dir @/sub', 'cat @/n2'),
  ...reads('tree -a @', 'tree -a -L 1 @', 'find @ -iname l*', 'find @ -name n* -print'),
  ...acts('cat @/none', 'find @ -name none', 'mkdir @/new', 'mkdir @/sub', 'mkdir @/a/b'),
  ...acts('mkdir -p @/a/b', 'mkdir -p @/sub', 'unlink @/n2', 'unlink @/sub', 'unlink @/none'),
  ...acts('rm -R @/sub', 'rm -f @/none', 'rm -f @/sub'),
  ...['-r', '-R', '--recursive'].flatMap((flag) => acts(`cp ${flag} @/sub @/new`)),
  { line: 'diff -r @ % @', original: 'diff -r @ @' },
  { line: 'diff --recursive @/sub % @', original: 'diff --recursive @/sub @', facts: NAMES },
  { line: 'ls -v @', facts: /\bn\d+\b/g, isOrdered: true },
  { line: 'll @/sub', original: 'ls -l @/sub', facts: /Leaf|(?<=\s)5(?=\s)/g },
  { line: 'ls @ -maxdepth 1', original: 'find @ -maxdepth 1', facts: NAMES },
  { line: 'find -r @ --text green', original: 'grep -r green @', facts: NAMES },
  { line: 'sizes -b @/n2', original: 'du -b @/n2', facts: /\d+(?=\t\/)/g },
  ...['-s', '--summarize'].map((flag) => ({
    line: `sizes ${flag} @/sub`,
    original: `du ${flag} @/sub`,
    facts: NAMES,
  })),
  ...['-d', '--max-depth'].map((flag) => ({
    line: `sizes ${flag} 2 @`,
    original: `du -a ${flag} 2 @`,
    facts: NAMES,
  })),
];

/** By release. `/limited` has a quota of 777 znodes. */
export const ZKCLI_CASES: Readonly<Record<string, readonly AliasCase[]>> = {
  '3.9.6': [
    ...acts('delete @/n2', 'delete @/sub', 'delete @/none', 'deleteall @/sub', 'deleteall @/none'),
    ...acts(
      'setAcl @/sub world:anyone:cdrwa,ip:10.0.0.1:r',
      'setAcl -R @/sub world:anyone:cdrwa,ip:10.0.0.1:r',
      'set @/none x',
    ),
    ...acts('create @/new x world:anyone:cdrwa,ip:10.0.0.1:r', 'create -t 600000 @/new x'),
    ...[0, 1].flatMap((version) =>
      acts(
        `delete -v ${version} @/n2`,
        `set -v ${version} @/n2 x`,
        `setAcl -v ${version} @/n2 world:anyone:cdrwa,ip:10.0.0.1:r`,
      ),
    ),
    { line: 'get -s @/n2', facts: /two|(?<=(?:dataLength|numChildren)\W+)\d+/g },
    { line: 'getAcl @/n2', facts: /world|anyone|cdrwa/g },
    { line: 'listquota /limited', facts: /777/g },
    { line: 'config', facts: /server\.1=\S+/g },
  ],
  '3.5.10': acts('rmr @/sub', 'rmr @/none'),
};

/** These keep running, so each has a test of its own. */
export const WATCH_LINE = 'addWatch -m PERSISTENT_RECURSIVE /later';
export const WAIT_LINE = '-waitforconnection -timeout 120000 ls /';
