import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import {
  command,
  shellUrl,
  shellWord,
  sqlName,
  sqlString,
} from '../../../../src/domain/applications/common/commands';
import { sampleCases } from '../../../tools/vitest/long';
import { ON_POSIX } from '../../../tools/vitest/posix';
import { hadoopTree, hbaseTree } from './hadoopTrees';
import { copyTree, loadTree } from './incidents';
import type { MemoryTree } from './memoryTree';
import { kafkaTree } from './recordedKafka';

const recorded = (name: string, time: string) => () => loadTree(name, time);
const TREES: [string, () => MemoryTree | Promise<MemoryTree>][] = [
  ['Solr', recorded('solr', '20:59:48')],
  ['Solr with a backlog', recorded('solr', '21:10:52')],
  ['ClickHouse 18', recorded('clickhouse', '21:12:06')],
  ['ClickHouse 26', recorded('clickhouse-26', '21:14:25')],
  ['Patroni', recorded('patroni', '20:53:47')],
  ['Patroni without a leader', recorded('patroni', '21:01:34')],
  ['Dubbo', recorded('dubbo', 'Healthy')],
  ['Curator', recorded('curator', '21:25:21')],
  ['Kafka', kafkaTree],
  ['HBase', hbaseTree],
  ['Hadoop', hadoopTree],
];
const GARBAGE = '\0\u202e{{ not a value';
/** Values that are only compared or repeated, so that any text is valid. */
const FREE_TEXT = /\/(?:columns|replicas\/[^/]+\/metadata|leader_election-\d+|mapping\/[^/]+)$/;
const AWKWARD = [
  '',
  '[]',
  '{}',
  'null',
  '-1',
  '9'.repeat(400),
  '{"__proto__":{"a":1}}',
  '['.repeat(100_000),
];

/** The existing znodes that a diagnosis reads in this way. */
async function listReads(tree: MemoryTree, kind = ''): Promise<string[]> {
  await tree.diagnose();
  const paths = tree.reads
    .filter((read) => read.startsWith(kind))
    .map((read) => read.slice(read.indexOf(' ') + 1));
  // One znode of each kind is enough.
  const kindOf = (path: string): string =>
    path.replace(/\/(?:01|replicas|dubbo|collections|locks)\/[^/]+|[^/]*%.*|\d+/g, '');
  return [
    ...new Map(
      paths.filter((path) => tree.nodes.has(path)).map((path) => [kindOf(path), path]),
    ).values(),
  ];
}

/** Replaces each part of a JSON value in turn with values of other types. */
function* mutate(value: unknown): Generator {
  yield* [null, 7, '../\ud800/', [{}]];
  if (typeof value !== 'object' || value === null) return;
  for (const [key, child] of Object.entries(value) as [string, unknown][]) {
    for (const mutated of mutate(child)) yield { ...value, [key]: mutated };
    yield { ...value, [key]: undefined, 'a/../\u202e': child };
  }
}

describe.each(TREES)('%s', (name, load) => {
  it('reports each malformed value as unreadable, and passes no rule', async () => {
    const tree = await load();
    const paths = (await listReads(tree, 'data')).filter((path) => !FREE_TEXT.test(path));
    // These two diagnoses parse no values. For the others, an empty loop would prove nothing.
    expect(paths.length === 0).toBe(name === 'Dubbo' || name === 'Curator');
    for (const path of paths) {
      const node = tree.nodes.get(path) ?? expect.unreachable();
      const { notChecked, passed } = await tree
        .set(path, Buffer.from(GARBAGE), node.stat)
        .diagnose();
      expect(notChecked, path).toMatchObject([
        { paths: [path], reason: expect.stringContaining('could not be read') as string },
      ]);
      expect(
        passed.filter(({ system }) => system === notChecked[0]?.system),
        path,
      ).toEqual([]);
      tree.set(path, node.data, node.stat);
    }
  });

  it('reports each protected znode as unreadable', async () => {
    const tree = await load();
    for (const path of await listReads(tree)) {
      tree.denied.add(path);
      expect(
        (await tree.diagnose()).notChecked.flatMap(({ paths }) => paths),
        path,
      ).toContain(path);
      await tree.describe(path);
      tree.denied.clear();
    }
  });

  it('survives values of the wrong shape and missing znodes, and escapes what it shows', async () => {
    const tree = await load();
    const check = async (changed: MemoryTree, path: string): Promise<void> => {
      const { findings, notChecked } = await changed.diagnose();
      const texts = [...findings, ...notChecked].map((item) => ({ ...item, paths: [] }));
      expect(JSON.stringify([texts, await changed.describe(path)]), path).not.toMatch(
        /\u202e|undefined|NaN/,
      );
      changed.reads.length = 0;
    };

    for (const path of await listReads(tree)) {
      const node = tree.nodes.get(path);
      if (!node || path === '/') continue;

      const text = Buffer.from(node.data).toString();
      // A field has five mutations, so every sixth one rotates through the kinds.
      const mutations = text.startsWith('{')
        ? sampleCases([...mutate(JSON.parse(text))], 6).map((value) => JSON.stringify(value))
        : [];
      for (const value of text === ''
        ? []
        : [...AWKWARD, text.slice(0, text.length >> 1), ...mutations]) {
        await check(tree.set(path, Buffer.from(value), node.stat), path);
      }

      tree.set(path, node.data, node.stat);
      await check(
        copyTree(tree).remove(path).put(`${path}/%zz\u202e`, GARBAGE),
        `${path}/%zz\u202e`,
      );
      await check(copyTree(tree).remove(path), path);
    }
  });
});

describe('quoting', () => {
  it('accepts ordinary names', () => {
    expect(command`${shellWord('pg-1.eu')} ${sqlString('/tables/01')} ${sqlName('订单')}`).toBe(
      `pg-1.eu '/tables/01' "订单"`,
    );
  });

  it.each(['', '--force', '@file', 'a--', 'a\x1b[201~', 'a\u202e', 'a\u3164', 'a\u2019'])(
    'refuses %j',
    (value) =>
      expect([shellWord, sqlString, sqlName].map((quote) => quote(value))).toEqual([
        undefined,
        undefined,
        undefined,
      ]),
  );

  it.each(['', '"', "'"])(
    'keeps a value one unchanged argument when pasted into a shell between %j',
    ON_POSIX,
    (outer) => {
      const ascii = Array.from({ length: 127 }, (_, i) => String.fromCharCode(i + 1));
      const values = [
        ...ascii.flatMap((character) => [`a${character}b`, `${character}b`]),
        'events --host=127.0.0.9',
        '{a..c}',
        '$(echo x)',
        '`echo x`',
        '/bi[n]',
      ];
      const toUrl = (name: string) => shellUrl('http://host:1/solr', { name });
      const pastes = values
        .flatMap((value) => [shellWord, sqlString, sqlName, toUrl].map((quote) => quote(value)))
        .flatMap((part) => part?.quoted ?? []);
      const script = pastes.map((text) => `set -- ${outer}${text}${outer}; echo "$# $1"`);
      const output = execFileSync('bash', { input: script.join('\n'), encoding: 'utf8' });
      const unquote = (text: string) => text.replace(/["']/g, '');
      expect(unquote(output)).toBe(pastes.map((text) => `1 ${unquote(text)}\n`).join(''));
    },
  );

  it('encodes URL parameters, and refuses a hostile host', () => {
    expect(command`${shellUrl('http://[::1]:1/solr', { name: "a&action=DELETE'!\ud800" })}`).toBe(
      "'http://[::1]:1/solr?name=a%26action%3DDELETE%27%21%EF%BF%BD'",
    );
    expect(shellUrl('http://$(reboot):1/solr', {})).toBeUndefined();
  });

  it('quotes hostile names in remedies', async () => {
    const hostile = async (
      name: string,
      time: string,
      from: string,
      to: string,
    ): Promise<string[]> =>
      copyTree(await loadTree(name, time), '', (text) => text.replaceAll(from, to)).commands();
    expect(await hostile('patroni', '20:59:48', 'orders', '$(reboot) x')).toEqual([]);
    expect(await hostile('patroni', '20:59:48', 'orders', '--help')).toEqual([]);
    expect(await hostile('solr', '21:13:15', 'products', 'a&b;c')).toEqual([
      "curl 'http://127.0.0.1:31101/solr/admin/collections?action=RELOAD&name=a%26b%3Bc'",
    ]);
    expect(await hostile('clickhouse', '21:01:13', 'events', "e`';--")).not.toContainEqual(
      expect.stringContaining('e`'),
    );
  });

  it("never repeats a task's query or a mutation's commands", async () => {
    for (const time of ['21:06:31', '21:01:10']) {
      const report = await (await loadTree('clickhouse', time)).diagnose();
      expect(JSON.stringify(report)).not.toMatch(/notes|throwIf/);
    }
  });
});
