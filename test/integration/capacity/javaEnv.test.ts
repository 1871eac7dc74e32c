import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { array, constantFrom, sample } from 'fast-check';
import { expect, it } from 'vitest';
import { readJavaSettings } from '../../../src/domain/capacity/config/merge/javaSettings';
import { MIB } from '../../../src/domain/common/numbers';
import {
  findFile,
  generateFiles,
  evaluateSample,
} from '../../unit/domain/capacity/config/configSupport';

const files = generateFiles(evaluateSample('queue', { heapBytes: 2048 * MIB }));
const { text } = findFile(files, 'java.env');
const shell = async (script: string, program = 'sh', ...args: string[]): Promise<string> =>
  (await promisify(execFile)(program, ['-c', script, 'zkServer.sh', ...args], { env })).stdout;
const env = { PATH: process.env['PATH'], JAVA_HOME: process.env['JAVA_HOME'] };

const flagsIn = (path: string, pattern: RegExp): string =>
  `SERVER_JVMFLAGS='${pattern.exec(findFile(files, path).text)?.[1] ?? '-missing'}'\n`;

// `zkServer.sh status` starts a second JVM with the server's flags.
it.each([
  ['java.env', text.replaceAll('/var/log/', '/missing/')],
  ['Compose', flagsIn('docker-compose.yml', /SERVER_JVMFLAGS: "(.*)"/)],
  ['Kubernetes', flagsIn('kubernetes.yml', /name: SERVER_JVMFLAGS\s+value: "(.*)"/)],
  ['a chart', flagsIn('PLAN.md', /JVM options \| `(.*)`/)],
])('takes only a small part of the heap at the start, with the flags for %s', async (_, script) => {
  const java = 'java -XX:MaxRAM=4g -Xmx2048m $SERVER_JVMFLAGS -XX:+PrintFlagsFinal -version';
  const flags = await shell(`set -eu\n${script}${java}`);
  expect(Number(/ InitialHeapSize +:?= (\d+)/.exec(flags)?.[1])).toBeLessThanOrEqual(64 * MIB);
  expect(flags).toMatch(/ AlwaysPreTouch +:?= false/);
});

it.each([
  { command: 'start', code: 0, hasLog: true },
  { command: 'start', code: 1, hasLog: false },
  { command: 'status', code: 0, hasLog: false },
])(
  'asks for a GC log only for a server whose Java accepts -Xlog ($command, exit code $code)',
  async ({ command, code, hasLog }) => {
    const script = text.replaceAll('/var/log/zookeeper', '.');
    const flags = await shell(
      `set -eu; JAVA_HOME=; java() { return ${code}; }\n${script}echo "$SERVER_JVMFLAGS"`,
      'sh',
      command,
    );
    expect(flags.includes('-Xlog:gc')).toBe(hasLog);
  },
);

const PLAIN_LINES = [
  'ZK_SERVER_HEAP=3072',
  'export ZK_SERVER_HEAP="512" # was -Xmx9g',
  'ZK_SERVER_HEAP=${ZK_SERVER_HEAP:-768}',
  'JVMFLAGS="-Xmx1g"',
  "export JVMFLAGS='-Xms2g -Xmx2G'",
  'JVMFLAGS="$JVMFLAGS -Xmx1536m"',
  'JVMFLAGS+=" -Dnote=a#b"',
  'JVMFLAGS=',
  'unset JVMFLAGS',
  'SERVER_JVMFLAGS="-Xmx4g \\\n  -XX:+UseG1GC ${SERVER_JVMFLAGS}"',
  'SERVER_JVMFLAGS=-XX:MaxHeapSize=262144k; export SERVER_JVMFLAGS',
  'HEAP=6g\nJVMFLAGS="-Xmx$HEAP"',
  'CLIENT_JVMFLAGS="-Xmx256m"',
  'JAVA_OPTS=-Xmx7g',
  'true JVMFLAGS=-Xmx10g',
  'JVMFLAGS=-Xmx11g true',
  '# JVMFLAGS=-Xmx8g',
  'if [ -d / ]; then\n  SERVER_JVMFLAGS="$SERVER_JVMFLAGS -verbose:gc"\nfi',
  '#!/usr/bin/env bash\nset -a; umask 077; ulimit -c 0',
  'mkdir -p / >/dev/null 2>&1',
  'JVMFLAGS="$JVMFLAGS -Dhost=$(uname -n) -Xloggc:gc-`date +%F`-$$.log"',
  'if [[ ! -d "${LOG_DIR:-/var/log}" ]]; then export ZOO_LOG_DIR=/tmp; fi',
  'for jar in /missing/*.jar; do CLASSPATH="$CLASSPATH:$jar"; done',
  text.replaceAll('/var/log/', '/missing/'),
];
const HIDING_LINES = [
  'ZK_SERVER_HEAP=$((4096 / 2))',
  'JVMFLAGS="-Xmx$(echo 5)g"',
  'JVMFLAGS="$JVMFLAGS `echo -Xmx640m`"',
  '[ -d / ] && JVMFLAGS=-Xmx320m',
  '[ -d /missing ] && JVMFLAGS=-Xmx384m',
  'if [ -d / ]; then SIZE=448m; else SIZE=576m; fi\nJVMFLAGS=-Xmx$SIZE',
  '. <(echo JVMFLAGS=-Xmx896m)',
  ': ${JVMFLAGS:="-Xmx8g"}',
  ': "${ZK_SERVER_HEAP:=8192}"',
  'NOTE=${ZK_SERVER_HEAP=8193}',
  ': $((ZK_SERVER_HEAP = 1234))',
  '((ZK_SERVER_HEAP = 1235))',
  'let ZK_SERVER_HEAP=1236',
  'read ZK_SERVER_HEAP <<<1237',
  'printf -v JVMFLAGS %s -Xmx1238m',
  'typeset JVMFLAGS=-Xmx1239m',
  'declare -i SUM; SUM=1200+40; ZK_SERVER_HEAP=$SUM',
  'export $(echo JVMFLAGS=-Xmx1241m)',
  'JVMFLAGS=-Xmx1242m >/dev/null',
  'JVMFLAGS=-X$(echo mx1243m)',
  "JVMFLAGS=$'-Dnote=\\' -Xmx1244m'",
  'PART=1245m JVMFLAGS=-Xmx$PART',
  'set -- -Xmx1246m; JVMFLAGS=$1',
  'for ZK_SERVER_HEAP in 1247; do :; done',
  'ALL=(-Xmx1248m); JVMFLAGS=$ALL',
  ': <<END\nJVMFLAGS=-Xmx12g\nEND',
  '(JVMFLAGS=-Xmx13g)',
  'JVMFLAGS=-Xmx14g | true',
  'JVMFLAGS=-Xmx15g &',
  'unused()\n{\n  JVMFLAGS=-Xmx16g\n}',
  'JVMFLAGS=-Xmx17g; unset -f JVMFLAGS',
  'JVMFLAGS=-Xmx18g; return; JVMFLAGS=-Xmx19g',
  'JVMFLAGS=-Xmx20g; if [ -d / ]; then JVMFLAGS=-Xmx21g; else JVMFLAGS=-Xmx20g; fi',
  'case a in a) JVMFLAGS=-Xmx22g ;; *) JVMFLAGS=-Xmx23g ;; esac',
  'while false; do JVMFLAGS=-Xmx24g; done',
];

/** Runs each script in bash, and puts the flags together as Apache's scripts do. */
async function findRealHeaps(scripts: readonly string[]): Promise<number[]> {
  const print = 'echo -Xmx${ZK_SERVER_HEAP:-1000}m $SERVER_JVMFLAGS $JVMFLAGS';
  const output = await shell(
    `for script; do (. <(echo "$script"); ${print}); done`,
    'bash',
    ...scripts,
  );
  return output
    .trim()
    .split('\n')
    .map((line) => {
      const [, size, unit = ''] = /.*(?:-Xmx|MaxHeapSize=)(\d+)(\w)/.exec(line) ?? [];
      return Number(size) * 1024 ** ('kmg'.indexOf(unit.toLowerCase()) - 1);
    });
}

const scriptsOf = (lines: readonly string[]): string[] =>
  sample(array(constantFrom(...lines), { minLength: 1, maxLength: 4 }), 250).map((some) =>
    some.join('\n'),
  );
const readHeap = (script: string): number | 'unknown' => {
  const { heapMiB = 1000, isHeapUnknown } = readJavaSettings(script);
  return isHeapUnknown ? 'unknown' : heapMiB;
};

it('reads the heap that bash makes of plain assignments', async () => {
  const scripts = scriptsOf(PLAIN_LINES);
  const heaps = await findRealHeaps(scripts);
  expect(scripts.map((it) => [it, readHeap(it)])).toEqual(scripts.map((it, at) => [it, heaps[at]]));
});

it('reads the heap that bash makes of any script, or calls it unknown', async () => {
  const scripts = [...HIDING_LINES, ...scriptsOf([...PLAIN_LINES, ...HIDING_LINES])];
  const heaps = await findRealHeaps(scripts);
  expect(scripts.filter((it, at) => ![heaps[at], 'unknown'].includes(readHeap(it)))).toEqual([]);
  expect(HIDING_LINES.filter((it) => readHeap(it) !== 'unknown')).toEqual([]);
});
