import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AclEntry } from '../../../../src/domain/znodes/acl';
import {
  formatAcl,
  formatPermissions,
  parseAcl,
  sameAcl,
} from '../../../../src/domain/znodes/aclText';

const HASH = 'V28q/NynI4JI3Rk54h0r8O5kMug=';

describe('ACL parsing and formatting', () => {
  it.each<[string, AclEntry[]]>([
    ['world:anyone:cdrwa', [{ scheme: 'world', id: 'anyone', permissions: 31 }]],
    ['auth::r', [{ scheme: 'auth', id: '', permissions: 1 }]],
    [`digest:test:${HASH}:rw`, [{ scheme: 'digest', id: `test:${HASH}`, permissions: 3 }]],
    [
      'ip:10.0.0.0/8:a, ip:::1:d',
      [
        { scheme: 'ip', id: '10.0.0.0/8', permissions: 16 },
        { scheme: 'ip', id: '::1', permissions: 8 },
      ],
    ],
    [
      'x509:CN=a,O=b,C=c:c,sasl:bob@EXAMPLE.COM:r',
      [
        { scheme: 'x509', id: 'CN=a,O=b,C=c', permissions: 4 },
        { scheme: 'sasl', id: 'bob@EXAMPLE.COM', permissions: 1 },
      ],
    ],
  ])('parses %s', (text, acl) => {
    expect(parseAcl(text)).toEqual(acl);
  });

  it.each([
    ['', 'at least one entry'],
    ['world:anyone', 'is not an entry'],
    ['world:anyone:r,', 'is not an entry'],
    ['world:anyone:rx', 'permissions are'],
    ['world:anyone:rr', 'permissions are'],
    ['world:everyone:r', 'the only id'],
    ['digest:bob:hunter2:r', '“digest:bob:•••”'],
    ['digest:bob:hunter2:rr', '“digest:bob:•••”'],
    ['digest:bob:hunter2', '“digest:bob:•••”'],
    ['auth:bob:hunter2:r', '“auth:bob:•••”'],
    ['auth:me:r', 'has no id'],
    ['digest:bob:secret:r', 'Base64 hash'],
    ['digest:bob:x:r', 'placeholder'],
    ['ip:10.0.0.256:r', 'IP address'],
    ['ip:10.0.0.1:2181:r', 'IP address'],
    ['ip:10.0.0.0/33:r', 'IP address'],
    ['sasl::r', 'id is missing'],
    [`world:anyone:r,digest:${HASH}:r`, 'Base64 hash'],
  ])('rejects %j and says: %s', (text, phrase) => {
    expect(parseAcl(text)).toMatchObject([{ message: expect.stringContaining(phrase) as string }]);
  });

  it('parses its own formatted output', () => {
    const bits = fc.integer({ min: 1, max: 31 });
    const entry = fc.oneof(
      bits.map((permissions) => ({ scheme: 'world', id: 'anyone', permissions })),
      fc.record({
        scheme: fc.constant('ip'),
        id: fc.ipV4().map((address) => `${address}/24`),
        permissions: bits,
      }),
      fc.record({
        scheme: fc.constant('digest'),
        id: fc.stringMatching(/^[a-z ,]{1,8}$/).map((user) => `${user}:${HASH}`),
        permissions: bits,
      }),
    );
    fc.assert(
      fc.property(fc.array(entry, { minLength: 1, maxLength: 5 }), (acl) => {
        expect(parseAcl(formatAcl(acl))).toEqual(acl);
      }),
    );
  });

  it('terminates on hostile input', () => {
    fc.assert(
      fc.property(fc.string({ maxLength: 2_000 }), (text) => {
        expect(parseAcl(text)).toBeDefined();
      }),
    );
    expect(parseAcl('a:'.repeat(20_000))).toMatchObject([{ code: 'invalid' }]);
  });

  it('compares ACLs regardless of entry order', () => {
    const a = parseAcl('world:anyone:r,ip:::1:d');
    const b = parseAcl('ip:::1:d,world:anyone:r');
    expect(sameAcl(a as AclEntry[], b as AclEntry[])).toBe(true);
    expect(sameAcl(a as AclEntry[], (b as AclEntry[]).slice(1))).toBe(false);
  });

  it('orders permission letters like zkCli', () => {
    expect([31, 1, 3, 16].map(formatPermissions)).toEqual(['cdrwa', 'r', 'rw', 'a']);
  });
});

it('accepts the hash of a server whose digestAlg is SHA-256', () => {
  const id = `bob:${'A'.repeat(43)}=`;
  expect(parseAcl(`digest:${id}:r`)).toEqual([{ scheme: 'digest', id, permissions: 1 }]);
});
