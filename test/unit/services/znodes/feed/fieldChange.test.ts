import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { OPEN_ACL } from '../../../../../src/domain/znodes/acl';
import type { ZPath } from '../../../../../src/domain/znodes/path';
import {
  describeFieldChange,
  listTransitions,
} from '../../../../../src/services/znodes/feed/fieldChange';
import {
  indentJsonForDiff,
  toReadableValue,
} from '../../../../../src/ui/shared/znodes/readableValue';
import { JAVA_INTEGER } from '../../../../fixtures/javaValues';
import { treeAt } from '../../../domain/applications/hadoopTrees';

/** Describes a write that changes each `@` in a value from 100 to 250. */
const change = (value: string, path = '/app/limits') =>
  describeFieldChange(
    path,
    Buffer.from(value.replaceAll('@', '100')),
    Buffer.from(value.replaceAll('@', '250')),
  );

it.each([
  ['{"guest":5,"customer":@}', 'customer: 100 → 250'],
  ['rate:\n  guest: 5\n  customer: @\n', 'rate.customer: 100 → 250'],
  ['password=hunter2\ncustomer=@\n', 'customer: 100 → 250'],
  ['{"a":[1,@],"b":@}', 'a[1]: 100 → 250 and 1 more'],
  ['{"id":9007199254740993@}', 'id: 9007199254740993100 → 9007199254740993250'],
  ['{"a@":1}', 'a250: (not set) → 1 and 1 more'],
  ['{"a\\u202e":@}', 'a\\u{202e}: 100 → 250'],
  [`{"note":"${'x '.repeat(40)}@"}`, 'note changed'],
  ['# @\na=1', undefined],
  ['{"a":@,}', undefined],
  ['@', undefined],
])('names the field that changed in %j', (value, expected) => {
  expect(change(value)).toBe(expected);
});

it.each([
  ['{"db":{"password":"a@"}}', 'db.password changed'],
  ['{"credentials":{"ann":"a@"}}', 'credentials changed'],
  ['{"tokens":{"a@":1}}', 'tokens changed and 1 more'],
  ['{"a1b2c3d4e5f6a7b8c9@":1}', undefined],
  ['url=jdbc:mysql://db/shop?password=a@', 'url changed'],
  ['{"url":"redis://ann:a@\\u0040db"}', 'url changed'],
  ['{"env":[{"name":"DB_PASSWORD","value":"a@"}]}', 'env[0].value changed'],
  ['{"args":["--password","a@"]}', 'args[1] changed'],
  ['a: 1\nsecret: |\n  x: @\n', 'secret changed'],
  ['password=a\\\nx=@', 'password changed'],
])('keeps the secret in %j', (value, expected) => {
  expect(change(value)).toBe(expected);
});

it.each([
  ['{"a":1}', 'plain text'],
  ['plain text', '{"a":1}'],
  ['\x08\x01\x12\x07hunter2\x18\x01', '\x08\x01\x12\x07hunter3\x18\x01'],
])('names no field unless both values have named fields: %j', (before, after) => {
  expect(describeFieldChange('/a', Buffer.from(before), Buffer.from(after))).toBeUndefined();
});

const listAll = (value: string, path = '/app/limits') =>
  listTransitions(
    path,
    OPEN_ACL,
    Buffer.from(value.replaceAll('@', '100')),
    Buffer.from(value.replaceAll('@', '250')),
  );

it.each([
  ['{"a":[1,@],"same":1,"b":@}', ['a[1]: 100 → 250', 'b: 100 → 250']],
  ['{"tokens":{"x":"a@","y":"b@"},"b":@}', ['tokens changed', 'b: 100 → 250']],
  ['{"a1b2c3d4e5f6a7b8c9":@,"b":@}', ['b: 100 → 250', 'Other changed fields: 1']],
  ['@', ['100 → 250']],
  ['ann:x@', []],
])('lists every changed field of %j for a question', (value, expected) => {
  expect(listAll(value)).toEqual(expected);
  expect(listAll(value, '/secrets/app')).toEqual([]);
});

it.each([
  [
    '[primary]\nhost=a\n[replica]\nhost=r\nwait=30\n',
    '[primary]\nhost=b\n[replica]\nhost=r\nwait=60\n',
    ['primary.host: a → b', 'replica.wait: 30 → 60'],
  ],
  ['server=a\nserver=b\nwait=1', 'server=c\nserver=b\nwait=2', ['server: a → c', 'wait: 1 → 2']],
  ['server=a\nserver=b', 'server=a\nserver=c', ['server[1]: b → c']],
  ['dir=a\\b\nwait=1', 'dir=ab\nwait=2', [String.raw`dir: a\b → ab`, 'wait: 1 → 2']],
  ['a=1\nb=2\nc=1', 'b=2\na=1\nc=2', ['c: 1 → 2', 'Other lines changed or moved']],
  ['!include a\nc=1', '!include b\nc=2', ['c: 1 → 2', 'Other lines changed or moved']],
  ['a=1\nc=1', 'a=1\nb=1\nc=1', ['b: (not set) → 1']],
  [
    '{"a":false,"b":[],"c":{},"d":1}',
    '{"a":"false","b":null,"d":2}',
    ['a: false → "false"', 'b: [] → null', 'd: 1 → 2', 'c: {} → (not set)'],
  ],
  ['{"a.b":1,"a":{"b":2},"c":1}', '{"a.b":3,"a":{"b":2},"c":2}', ['a.b: 1 → 3', 'c: 1 → 2']],
  ['a: 1\nb: 1\n', 'a: "1"\nb: 2\n', ['a: 1 → "1"', 'b: 1 → 2']],
  ['[secrets]\nann=a', '[secrets]\nann=b', ['secrets changed']],
  ['Server=a;Uid=sa;Pwd=x', 'Server=a;Uid=sa;Pwd=y', []],
  ['true', '', ['true → (empty value)']],
  ['a=1\nb=2', '', ['The value becomes empty']],
  ['a: 1\n---\nb: 1\n', 'a: 1\n---\nb: 2\nc: 3\n', ['Changed lines: 1', 'Added lines: 1']],
  ['rules:\n- !SHARDING\n  a: 1\n', 'rules:\n- !SHARDING\n  a: 2\n', ['Changed lines: 1']],
  ['<a>\n<b/>\n<c/>\n</a>', '<a>\n<c/>\n</a>', ['Removed lines: 1']],
  ['<a>\n<b/>\n<c/>\n</a>', '<a>\n<c/>\n<b/>\n</a>', ['Changed lines: 2']],
  ['a=1\ndb.password=x', 'a=1\n', ['db.password removed']],
  ['a=1\ndb.password=x', 'a=1\ndb.password=', ['db.password emptied']],
  ['[users]\nann=Zq7, admin', '[users]\nann=Zq8, admin', ['users.ann changed']],
  ['[users]\nann.lee=a', '[users]\nann.lee=b', ['users.ann.lee changed']],
  ['{"users":{"ann":"a"}}', '{"users":{"ann":"b"}}', ['users.ann changed']],
  ['{"name":"/db/password","value":"a"}', '{"name":"/db/password","value":"b"}', ['value changed']],
  ['id: db:token\nspec:\n  value: a', 'id: db:token\nspec:\n  value: b', ['spec.value changed']],
  ['{"name":"/db/pool","value":5}', '{"name":"/db/pool","value":6}', ['value: 5 → 6']],
])('leaves out no difference between %j and %j', (before, after, expected) => {
  const values = [Buffer.from(before), Buffer.from(after)] as const;
  expect(listTransitions('/app/db', OPEN_ACL, ...values)).toEqual(expected);
});

it('counts the fields that a dialog has no room for', () => {
  const listed = listAll(Array.from({ length: 50 }, (_, at) => `f${at}=@\n`).join(''));
  expect(listed.slice(39)).toEqual(['f39: 100 → 250', 'Other changed fields: 10']);
});

it('names no field below a secret path, or in a compressed value', () => {
  expect(change('{"a":@}', '/secrets/app')).toBeUndefined();
  expect(describeFieldChange('/a', gzipSync('{"a":1}'), gzipSync('{"a":2}'))).toBeUndefined();
});

it.each([
  [
    '/hadoop-ha/ns1/ActiveBreadCrumb',
    'Two NameNodes',
    'nn2 took over',
    /^namenodeId: nn1 → nn2 and/,
    'namenodeId: "nn2"',
  ],
  [
    '/hbase/meta-region-server',
    'Two masters',
    'master took over',
    /^server\.\w+: \d+ → \d+/,
    'state: OPEN',
  ],
  ['/hbase/master', 'Two masters', 'master took over', /^master\.port: \d+ → \d+/, 'host_name: "'],
])('reads a recorded failover in %s', (name, first, second, row, line) => {
  const path = name as ZPath;
  const valueAt = (event: string) => Buffer.from(treeAt(event).nodes.get(path)?.data ?? '');
  expect(describeFieldChange(path, valueAt(first), valueAt(second))).toMatch(row);
  expect(toReadableValue(path, valueAt(second), [], '').text).toContain(line);
});

it('indents the JSON of a diff, unless only the spacing differs', () => {
  expect(indentJsonForDiff('{"a":1}', '')).toEqual(['{\n  "a": 1\n}\n', '']);
  expect(indentJsonForDiff('{"a":1}', '{"a": 1}')).toEqual(['{"a":1}', '{"a": 1}']);
});

it('keeps the fields of a Java object out of a row, since any of them may be a secret', () => {
  const after = Buffer.concat([JAVA_INTEGER.subarray(0, -1), Buffer.of(7)]);
  expect(describeFieldChange('/app/limit', JAVA_INTEGER, after)).toBeUndefined();
  expect(toReadableValue('/app/limit' as ZPath, after, [], '').text).toContain('value = 7');
});
