import { describe, expect, it } from 'vitest';
import { MAX_CFG_LENGTH } from '../../../../../src/domain/capacity/config/common/zooCfgParse';
import { lintZooCfg } from '../../../../../src/domain/capacity/config/lint/lint';
import { merge } from '../../../../../src/domain/capacity/config/merge/merge';
import { cpuMs } from '../../../../tools/vitest/cpuTime';
import { effort } from '../../../../tools/vitest/long';
import { findFile, generateFiles, evaluateSample } from './configSupport';

/** Test file length. The long test run uses the maximum supported length. */
const LENGTH = effort(MAX_CFG_LENGTH / 8, MAX_CFG_LENGTH);
/** Each case normally takes under a tenth of this. A quadratic algorithm would exceed it. */
const MAX_MS = effort(1_500, 10_000);

const filled = (part: string): string =>
  part.repeat(Math.ceil(LENGTH / part.length)).slice(0, LENGTH);
const numbered = (start: string, end = ''): string =>
  Array.from({ length: effort(5_000, 40_000) }, (_, at) => `${start}${at}${end}`).join('\n');

const files = generateFiles(evaluateSample('queue'));

describe('very large config files', () => {
  it.each([
    ['backslashes before the end of a line', `a=${filled('\\')}x`],
    ['backslashes in a key', `${filled('\\')}x`],
    ['continued lines', filled('\\\n')],
    ['blanks', `a${filled(' ')}b`],
    ['slashes', `dataDir=${filled('/').slice(9)}x\ndataLogDir=/x`],
    ['slashes in the second folder', `dataLogDir=/\ndataDir=${filled('/').slice(30)}x`],
    ['unknown keys that are nearly known', numbered('maxClient')],
    ['one key again and again', filled('tickTime=x\n')],
    ['servers', numbered('server.', '=h:1:2')],
    ['addresses of one server', `server.1=${filled('a:1:2|')}`],
    ['blanks before a role', `server.1=a:1:2:${filled(' ')}x`],
  ])('lints a file with %s within the time limit', (_, text) => {
    expect(cpuMs(() => lintZooCfg(text, false))).toBeLessThan(MAX_MS);
  });

  it('limits the number and length of findings', () => {
    const text = `${'a=1\n'.repeat(5_000)}a=${'x'.repeat(LENGTH / 2)}`;
    const findings = lintZooCfg(text, false);
    expect(findings.length).toBeLessThan(2_000);
    expect(Math.max(...findings.map(({ message }) => message.length))).toBeLessThan(500);
  });

  it.each([
    ['zoo.cfg', `a=1${filled('\n').slice(6)}b=2`],
    ['zoo.cfg', `a=1${filled('\n').slice(3)}`],
    ['zoo.cfg', filled('a\\\n')],
    ['zoo.cfg', filled('# [plan] a\n')],
    ['PLAN.md', `# notes${filled('\n')}more`],
    ['java.env', filled('# [plan] heap\n')],
    ['java.env', numbered('# [plan wrote] b')],
    ['docker-compose.yml', filled('# [plan] hash: 0\n')],
  ])('merges into %s within the time limit', (path, text) => {
    expect(cpuMs(() => merge(text, findFile(files, path)))).toBeLessThan(MAX_MS);
  });

  it.each([
    ['repeated items', filled('    - metadata:\n')],
    ['deep nesting', Array.from({ length: 500 }, (_, at) => `${' '.repeat(at + 4)}a:\n`).join('')],
  ])('reads claim templates with %s within the time limit', (_, text) => {
    const file = findFile(files, 'kubernetes.yml');
    const own = file.text.replace('  volumeClaimTemplates:\n', `$&${text}\n`);
    const existing = new Map([[file.path, own]]);
    expect(cpuMs(() => generateFiles(evaluateSample('queue'), { existing }))).toBeLessThan(MAX_MS);
  });

  it('does not merge into a file over the length limit', () => {
    const file = findFile(files, 'zoo.cfg');
    const text = '#'.repeat(MAX_CFG_LENGTH);
    expect(merge(text, file)).toBeDefined();
    expect(merge(`${text}#`, file)).toBeUndefined();
  });
});
