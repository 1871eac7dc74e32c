import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { array, constantFrom, oneof, sample } from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { computeFileChanges } from '../../../src/domain/capacity/config/merge/merge';
import { poolConfig } from '../../../src/domain/capacity/config/targets/pool';
import { systemd } from '../../../src/domain/capacity/config/targets/systemd';
import { isKeptSetting } from '../../../src/domain/capacity/inputs/ensembleFields';
import type { EvaluatedPlan } from '../../../src/domain/capacity/report/plan';
import { isProblems } from '../../../src/domain/common/problem';
import { checkUnit } from '../../tools/oracles/configPrograms.mjs';
import { effort } from '../../tools/vitest/long';
import { anyCharacter } from '../../unit/anyCharacter';
import {
  findFile,
  generateFiles,
  evaluateSample,
} from '../../unit/domain/capacity/config/configSupport';

const run = promisify(execFile);

/** Syntax of each format, and text that we search for in our own files. */
const TOKENS = [
  '\n',
  '\r',
  '\u0085',
  '\u2028',
  ' ',
  '"',
  "'",
  '\\',
  '\\u',
  '#',
  ': ',
  '=',
  '%n',
  '-->',
  'é',
  '数据',
  '$(touch owned)',
  '`touch owned`',
  '${HOME}',
  '\ntouch owned\n',
  '{{ $value }}',
  ' sslQuorum=true ',
  '<tcp_port_secure>',
  ' ZOO_SERVERS: x',
  ' volumeClaimTemplates:',
  '<id>9</id><hostname>x</hostname>',
  '\n# [plan wrote] ZK_SERVER_HEAP 1\n',
];
const texts = array(oneof({ arbitrary: constantFrom(...TOKENS), weight: 4 }, anyCharacter), {
  maxLength: 8,
});
const HOSTILE = [
  TOKENS.join(''),
  ...sample(texts, { seed: 1, numRuns: effort(12, 200) }).map((parts) => parts.join('')),
];

const plain = evaluateSample('cache');
const withText = (title: string, keptSettings = {}): EvaluatedPlan => ({
  ...plain,
  input: { ...plain.input, title, ensemble: { ...plain.input.ensemble, keptSettings } },
});
const filesFor = (text: string, existing = new Map<string, string>()) =>
  generateFiles(withText(text), { planFile: text, existing });
const parseYaml = (text: string): unknown[] =>
  parseAllDocuments(text, { version: '1.1' }).map((document): unknown => [
    document.errors,
    document.toJS() as unknown,
  ]);

let root = '';
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'zkw-escaping-'));
});
afterAll(() => rm(root, { recursive: true }));

/** Prints the hex digits of each file's `dataDir`, and its number of keys, as ZooKeeper reads them. */
const READ_PROPERTIES = `class Read { public static void main(String[] paths) throws Exception {
  for (String path : paths) {
    var keys = new java.util.Properties();
    keys.load(new java.io.FileInputStream(path));
    var bytes = keys.getProperty("dataDir").getBytes("UTF-8");
    System.out.println(new java.math.BigInteger(bytes).toString(16) + " " + keys.size());
} } }`;

describe('hostile text from a plan or a server', () => {
  const all = HOSTILE.map((text) => filesFor(text));

  it('changes no YAML value, and is not read back as a setting', () => {
    const yamlOf = (files: (typeof all)[number]) =>
      files.filter(({ path }) => path.endsWith('.yml')).map(({ text }) => parseYaml(text));
    const expected = yamlOf(filesFor('plain'));
    for (const [at, files] of all.entries()) {
      expect(yamlOf(files)).toEqual(expected);
      const written = new Map(files.map(({ path, text }) => [path, text]));
      const changes = computeFileChanges(filesFor(HOSTILE[at] ?? '', written), written);
      expect(changes.filter(({ kind }) => kind !== 'unchanged').map(({ path }) => path)).toEqual(
        [],
      );
    }
  });

  it('runs nothing when bash reads java.env', async () => {
    const cwd = join(root, 'shell');
    await mkdir(cwd);
    for (const [at, files] of all.entries()) {
      await writeFile(join(cwd, `${at}.env`), findFile(files, 'java.env').text);
    }

    const script = 'for file in *.env; do (. ./$file; echo $ZK_SERVER_HEAP $SERVER_JVMFLAGS); done';
    const { stdout, stderr } = await run('bash', ['--norc', '-ec', script], { cwd });
    expect([new Set(stdout.trim().split('\n')).size, stderr]).toEqual([1, '']);
    expect(await readdir(cwd)).toHaveLength(all.length);
  });

  it('reaches Java unchanged as a folder in zoo.cfg', async () => {
    const folders = HOSTILE.map((text) => `/${text}/data`).filter((text) =>
      isKeptSetting('dataDir', text),
    );
    const paths = folders.map((_, at) => join(root, `${at}.cfg`));
    for (const [at, dataDir] of folders.entries()) {
      const files = generateFiles(withText(HOSTILE[at] ?? '', { dataDir }), {
        targets: new Set(['zoo'] as const),
      });
      await writeFile(paths[at] ?? '', findFile(files, 'zoo.cfg').text);
    }

    await writeFile(join(root, 'Read.java'), READ_PROPERTIES);
    const { stdout } = await run('java', [
      '-XX:TieredStopAtLevel=1',
      join(root, 'Read.java'),
      ...paths,
    ]);
    const rows = stdout
      .trim()
      .split('\n')
      .map((line) => line.split(' '));
    expect(folders.join('')).toMatch(/[^ -~]/);
    expect(rows.map(([hex = '']) => Buffer.from(hex, 'hex').toString())).toEqual(folders);
    expect(new Set(rows.map(([, count]) => count)).size).toBe(1);
  });

  it('is rejected for proxy files, or reaches Envoy unchanged as a zone', () => {
    const address = '10.0.0.1:80';
    for (const text of HOSTILE.map((part) => `a${part};\u007f`)) {
      for (const pool of [
        { preset: 'nginx-hash', servers: [{ address }], options: { key: text } },
        { preset: 'haproxy-map', servers: [{ address }], options: { balance: text } },
        { preset: 'haproxy-map', servers: [{ address, name: text }] },
        { preset: 'twemproxy-ketama', servers: [{ address: `${text}:80` }] },
      ]) {
        expect(isProblems(poolConfig(pool))).toBe(true);
      }

      const config = poolConfig({ preset: 'envoy-maglev', servers: [{ address, zone: text }] });
      if (isProblems(config)) throw new Error(config[0]?.message);
      // YAML 1.1 forbids some characters, and reads others as line breaks.
      expect(config.text).toMatch(/^[\n -~]*$/);
      expect(JSON.stringify(parseYaml(config.text))).toContain(JSON.stringify({ zone: text }));
    }
  });

  it('gives systemd one writable path for a data folder', async () => {
    const zooCfg = 'dataDir=/a"b\ndataLogDir=/c\' %n \\\\" d\n';
    const { path, text } = systemd(
      { ...withText(HOSTILE[0] ?? ''), zooCfg },
      {
        planFile: 'a',
        name: 'a',
        existing: new Map(),
      },
    );
    expect(await checkUnit(path, text.replace(/^ExecStart=.*/m, 'ExecStart=/bin/true'))).toBe('');
  });
});
