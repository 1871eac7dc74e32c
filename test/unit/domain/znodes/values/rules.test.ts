import { describe, expect, it } from 'vitest';
import { LAYER_KINDS } from '../../../../../src/domain/znodes/values/layers';
import { findRule, parseRules } from '../../../../../src/domain/znodes/values/rules';
import { matchesPath } from '../../../../../src/domain/znodes/wildcards';

describe('matchesPath', () => {
  it.each([
    ['/config/*', '/config/app', true],
    ['/config/*', '/config/app/db', false],
    ['/config/**', '/config/app/db', true],
    ['/config/**', '/config', true],
    ['/config/**', '/configs/app', false],
    ['**/db', '/a/b/db', true],
    ['**/db', '/db', true],
    ['/a/**/z', '/a/z', true],
    ['/a/**/z', '/a/b/c/z', true],
    ['/a/**/z', '/a/b/c/y', false],
    ['config/app', '/config/app', true],
    ['*.json', '/any/where/x.json', true],
    ['*.json', '/x.json/y', false],
    ['/n?de', '/node', true],
    ['/n?de', '/nde', false],
    ['**', '/', true],
    ['/a.c', '/abc', false],
    ['/hosts[0]/*', '/hosts[0]/.a', true],
    ['/hosts[0]/*', '/hosts0/a', false],
    ['/{a,b}/+(c)', '/{a,b}/+(c)', true],
    ['/config/*', '/config', false],
  ])('matching %s against %s is %s', (pattern, path, expected) => {
    expect(matchesPath(pattern, path)).toBe(expected);
  });

  it('stays fast on pathological patterns', () => {
    const path = `/${'a'.repeat(2000)}`.repeat(20);
    expect(matchesPath(`${'**/'.repeat(200)}b`, path)).toBe(false);
    expect(matchesPath(`${'/**'.repeat(50)}/${'*a'.repeat(400)}b`, path)).toBe(false);
  });
});

describe('decode rules', () => {
  it('keeps valid entries of the setting and reports invalid ones', () => {
    const { rules, problems } = parseRules([
      { pattern: '/a', chain: ['base64', 'gzip'], charset: 'Latin1', language: 'json' },
      { pattern: '/b', chain: ['rot13'] },
      { pattern: '/c', charset: 'ebcdic' },
      { chain: [] },
      null,
      { pattern: '/d', chain: Array<string>(9).fill('gzip') },
      { pattern: '/e' },
      { pattern: '' },
    ]);
    expect(rules).toEqual([
      { pattern: '/a', chain: ['base64', 'gzip'], charset: 'iso-8859-1', language: 'json' },
      { pattern: '/e' },
    ]);
    expect(problems).toEqual([
      `values.decoders[1].chain[0] is "rot13". Expected: one of ${LAYER_KINDS.join(', ')}.`,
      'values.decoders[2].charset is "ebcdic". Expected: an encoding such as utf-8 or gb18030.',
      'values.decoders[3].pattern is missing. Expected: a string of 1 to 1000 characters.',
      'values.decoders[4] is null. Expected: an object.',
      'values.decoders[5].chain has more than 8 entries.',
      'values.decoders[7].pattern is "". Expected: a string of 1 to 1000 characters.',
    ]);
    expect(parseRules('nonsense')).toEqual({ rules: [], problems: [] });
  });

  it('uses the first matching rule', () => {
    const { rules } = parseRules([{ pattern: '/a/*', charset: 'gbk' }, { pattern: '**' }]);
    expect(findRule('/a/b', rules)?.charset).toBe('gbk');
    expect(findRule('/b', rules)).toEqual({ pattern: '**' });
    expect(findRule('/b', rules.slice(0, 1))).toBeUndefined();
  });
});
