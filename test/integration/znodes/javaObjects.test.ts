/** ZkClient writes the values, and Java's own reader says what is in them. */

import { execFile } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { listJavaFields } from '../../../src/domain/znodes/values/javaFields';
import type { ZkClient } from '../../../src/zk/api/client';
import { resolveClassPath } from '../../tools/maven.mjs';
import { effort, randomSeed } from '../../tools/vitest/long';
import { QUICK_JVM } from '../../tools/zookeeper/prepare.mjs';
import { emptyServer } from '../emptyServer';
import { closeAll, connected, path } from '../engineSupport';
import { zkwInProcess } from '../zkwProcess';

const SOURCE = join(import.meta.dirname, '../../tools/applications/ZkClientValues.java');
const POM = new URL('../../tools/applications/zkclient.pom.xml', import.meta.url);
const SEED = randomSeed();
const RANDOM_VALUES = effort(300, 3_000);

let address: string;
let client: ZkClient;
/** The lines that Java found in each znode. */
const expected = new Map<string, string>();

beforeAll(async () => {
  address = (await emptyServer()).connectString;
  const jars = (await resolveClassPath('zkclient', POM)).join(delimiter);
  const args = [...QUICK_JVM, '-cp', jars, SOURCE, address, `${SEED}`, `${RANDOM_VALUES}`];
  const { stdout } = await promisify(execFile)('java', args, { maxBuffer: 1 << 28 });
  for (const [, at = '', lines = ''] of stdout.matchAll(/^stored (\S+) (\S+)/gm)) {
    expected.set(at, Buffer.from(lines, 'base64').toString());
  }

  ({ client } = await connected(address));
}, 900_000);
afterAll(closeAll);

const read = async (at: string) => (await client.getData(path(at))).data;
const zkw = async (command: string, ...args: string[]) =>
  (await zkwInProcess([command, address, ...args])).stdout;

it('lists the fields that Java reads back', async () => {
  expect(expected.size).toBe(RANDOM_VALUES + 2);
  // A hash table has another order after it is read.
  const sorted = (text = '') => text.split('\n').sort();
  for (const [at, lines] of expected) {
    const listed = listJavaFields(await read(at))?.replace(/^class = .*\n/, '');
    expect(sorted(listed), `${at}, seed ${SEED}`).toEqual(sorted(lines));
  }
});

it('prints and searches the fields with zkw', async () => {
  const text = await zkw('get', '/java/config', '--decode');
  expect(text).toMatch(/^class = ZkClientValues\$Config\n/);
  expect(text).toContain('\nurl = "jdbc:mysql://10.0.0.7:3306/orders"\n');
  expect(text).toContain('\nextra["eu"][0] = "订单库😀"\n');
  expect(await zkw('find', '/java/config', '--text', 'maxPool = 40')).toContain('/java/config');
  expect(await zkw('find', '/java/integer', '--text', '200')).toContain('value = 200');
});

it('never replaces text in an object', async () => {
  const before = await read('/java/config');
  const { stderr } = await zkwInProcess([
    'replace',
    address,
    '/java/config',
    '--text',
    'orders',
    'sales',
  ]);
  expect(stderr).toContain('binary');
  expect(await read('/java/config')).toEqual(before);
});

it('ends a cycle, and keeps the text of data that a class encodes itself', async () => {
  expect(listJavaFields(await read('/java/cycle'))).toContain('\nextra = <same as the root>\n');
  expect(listJavaFields(await read('/java/time'))).toMatch(/Europe\/Berlin"\n\[1\] = 3\n$/);
});

it.each(['local', 'zoned', 'instant', 'duration', 'timestamp', 'large'])(
  'never prints two different values alike: %s',
  async (name) => {
    const print = (index: number) => zkw('get', `/java/${name}${index}`, '--decode');
    expect(await print(0)).toContain(' bytes');
    expect(await print(0)).not.toBe(await print(1));
  },
);

it('prints a short block as hex', async () => {
  // The type, and then 2026-01-02 03:04:05. The last field of a time is stored inverted.
  expect(listJavaFields(await read('/java/local0'))).toContain('<10 bytes: 05000007ea01020304fa>');
});

it('falls back to the printable text of a value that is too deep', async () => {
  expect(listJavaFields(await read('/java/deep'))).toBeUndefined();
  expect(await zkw('find', '/java/deep', '--text', 'at the bottom')).toContain('/java/deep');
});

it('never throws for a damaged value, and lists nothing of a truncated one', async () => {
  const all = await Promise.all([...expected.keys()].map(read));
  const value = fc.constantFrom(...all.filter(({ length }) => length < 5_000));
  const edit = fc.tuple(fc.nat(), fc.oneof(fc.nat(255), fc.integer({ min: 0x70, max: 0x7e })));
  const property = fc.property(value, fc.array(edit, { minLength: 1 }), (data, edits) => {
    const damaged = Uint8Array.from(data);
    for (const [at, byte] of edits.slice(0, 3)) damaged[at % data.length] = byte;
    listJavaFields(damaged);
    return listJavaFields(data.subarray(0, (edits[0]?.[0] ?? 0) % data.length)) === undefined;
  });
  fc.assert(property, { numRuns: effort(10_000, 200_000) });
});
