import { describe, expect, it } from 'vitest';
import type { ZPath } from '../../../../../src/domain/znodes/path';
import { findSyntaxRegression } from '../../../../../src/domain/znodes/values/syntax';

const find = (path: string, before: string, after: string) =>
  findSyntaxRegression(path as ZPath, before, after);

describe('findSyntaxRegression', () => {
  it.each([
    ['/config', '{"ttl":30}', '{\n"ttl":30\n"pause":true}', 'JSON', 3, /^Comma expected$/],
    ['/config', '\ufeff{"a":1}', '\ufeff{"a":1,}', 'JSON', 1, /expected/],
    ['/config', '{"a":1}', '{"a":1} // note', 'JSON', 1, /comment/],
    ['/php', 'a:1:{i:0;s:3:"dé";}', 'a:1:{i:0;s:3:"db-new";}', 'PHP', 1, /length/],
    ['/config', '[1]', '', 'JSON', 1, /^Value expected$/],
    ['/a.json', '{\n// note\n"a":1}', '{\n// note\n"a" 1}', 'JSON', 3, /Colon/],
    ['/solrconfig.xml', '<a><b/></a>', '<a>\n<b>\n</a>', 'XML', 3, /close tag/],
    ['/managed-schema', '<?xml version="1.0"?>\n<a/>', '<a>x & y</a>', 'XML', 1, /./],
    ['/a.yml', 'a: 1', 'a: 1\n b: 2', 'YAML', 2, /indentation/],
    ['/a.yml', 'a: 1', 'a: 1\na: 2', 'YAML', 2, /duplicate/],
    ['/a.yml', 'a: &x 1\nb: *x', 'a: 1\nb: *x', 'YAML', 2, /alias/],
    ['/a.yml', 'a: !secret x', 'a: !secret x\n b: [', 'YAML', 2, /./],
    ['/rules', 'a:\n  b: 1\n', 'a:\n  b: 1\n c: 2\n', 'YAML', 3, /indentation/],
  ])('reports %s changing from %j to %j', (path, before, after, format, line, message) => {
    expect(find(path, before, after)).toMatchObject({ format, line });
    expect(find(path, before, after)?.message).toMatch(message);
  });

  it.each([
    ['still valid', '/c', '{"a":1}', '[2]'],
    ['already invalid', '/a.json', '{"a":', '{"a"'],
    ['empty before', '/a.json', '', '{'],
    ['a number', '/limit', '100', '100 ms'],
    ['a sentence', '/note', 'hello world', 'hello: world: ['],
    ['properties', '/app', 'a=1\nb=2', 'a=1\nb: [2\nc: d: e'],
    ['properties with colons', '/app', 'a: 1\nb: 2', 'a: 1\nb: x: y'],
    ['a properties file', '/a.properties', 'a:\n  b: 1', 'a:\n  b: 1\n c'],
    ['an INI file', '/app', '[main]\na=1', '[main\na=1'],
    ['comments in JSON that had them', '/a.json', '{/* a */}', '{/* b */"a":1,}'],
    ['declared entities', '/a.xml', '<a/>', '<!DOCTYPE a [<!ENTITY e "x">]><a>&e;</a>'],
    ['several YAML documents', '/a.yml', 'a: 1', 'a: 1\n---\na: 2'],
    ['custom YAML tags', '/a.yml', 'a: 1', 'a: !!org.example.Rule {b: !ref [1]}\nc: !env X'],
    ['YAML merge keys', '/a.yml', 'a: 1', 'a: &a {b: 1}\nc:\n  <<: *a\n  b: 2'],
  ])('accepts %s', (_, path, before, after) => {
    expect(find(path, before, after)).toBeUndefined();
  });

  it('does not expand aliases or entities, and survives deep nesting', () => {
    const levels = Array.from({ length: 40 }, (_, i) => i);
    const aliases = levels.map((i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]`).join('\n');
    const yaml = `a0: &a0 x\n${aliases}`;
    expect(find('/a.yml', yaml, `${yaml}\n[`)?.format).toBe('YAML');
    const entities = levels.map((i) => `<!ENTITY e${i + 1} "&e${i};&e${i};">`).join('');
    const xml = `<!DOCTYPE a [<!ENTITY e0 "x">${entities}]><a>&e40;</a>`;
    expect(find('/a.xml', xml, `${xml}<`)?.format).toBe('XML');
    expect(find('/a.json', '[]', '['.repeat(500_000))?.format).toBe('JSON');
    expect(find('/a.yml', 'a: 1', '['.repeat(500_000))?.format).toBe('YAML');
  });
});
