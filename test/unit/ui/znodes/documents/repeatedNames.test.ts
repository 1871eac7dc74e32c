import fc from 'fast-check';
import { load } from 'js-yaml';
import { describe, expect, it } from 'vitest';
import { mergeTexts } from '../../../../fakes/mergeTexts';

const hasConflict = (text: string): boolean => text.includes('<<<<<<<');
const toText = (lines: string): string => `${lines.replaceAll('|', '\n')}\n`;

interface Syntax {
  /** A value whose `^` and `$$` are places for a new setting. */
  readonly frame: string;
  /** The ways to set the pool of `db`, or another name, in each place. */
  readonly early: readonly string[];
  readonly late: readonly string[];
}

const SHELL = ['export NAME=N|', 'NAME=N|', 'declare -x NAME=N|', 'readonly NAME="N"|'];
const YAML = ['db.NAME: N|', 'db:|  NAME: N|', 'db: {NAME: N}|', '"db.NAME": N|'];
const SYNTAXES: Record<string, Syntax> = {
  shell: { frame: '#!/bin/sh|^export A=1|B=2|$$', early: SHELL, late: SHELL },
  nginx: { frame: '^set $a 1;|set $b 2;|$$', early: ['set $NAME N;|'], late: ['set $NAME N;|'] },
  options: { frame: '^-Da=1|-Db=2|$$', early: ['-DNAME=N|'], late: ['-DNAME=N|'] },
  Compose: { frame: 'env:|^  - A=1|  - B=2|$$', early: ['  - NAME=N|'], late: ['  - NAME=N|'] },
  INI: { frame: '[db]|^host=a|port=1|$$', early: ['NAME=N|'], late: ['NAME = N|'] },
  TOML: {
    frame: 'a = 1|^[x]|b = 2|$$',
    early: ['db.NAME = N|', 'db = { NAME = N }|'],
    late: ['[db]|NAME = N|'],
  },
  YAML: { frame: '^a: 1|b: 2|$$', early: YAML.slice(0, 1), late: YAML },
  'nested YAML': {
    frame: 'app:|^  a: 1|b: 2|$$',
    early: ['  db.NAME: N|', '  db:|    NAME: N|'],
    late: ['app.db.NAME: N|', 'app.db:|  NAME: N|'],
  },
  JSON: {
    frame: '{|^  "a": 1,|  "b": 2,|$$  "z": 3|}',
    early: ['  "db.NAME": N,|'],
    late: ['  "db": {|    "NAME": N|  },|', '  "db": { "NAME": N },|'],
  },
};

describe.each(Object.entries(SYNTAXES))('a merge of %s', (_, { frame, early, late }) => {
  const places = fc.tuple(fc.constantFrom(...early), fc.constantFrom(...late), fc.boolean());
  const fill = (first: string, last: string): string =>
    toText(frame.replace('^', () => first).replace('$$', () => last));
  const set = (form: string, name: string, value: number): string =>
    form.replace(/NAME|N/g, (word) => (word === 'N' ? String(value) : name));
  const merge = (first: string, last: string, isMineFirst: boolean): string =>
    isMineFirst
      ? mergeTexts(fill('', ''), fill(first, ''), fill('', last))
      : mergeTexts(fill('', ''), fill('', last), fill(first, ''));

  it('asks if both sides set one name, however they spell it', () => {
    const names = fc.constantFrom('maxPool', 'MaxPool', 'maxpool', 'MAX_POOL');
    fc.assert(
      fc.property(places, names, names, ([first, last, isMineFirst], mine, theirs) => {
        const merged = merge(set(first, mine, 40), set(last, theirs, 3), isMineFirst);
        expect(hasConflict(merged), merged).toBe(true);
      }),
    );
  });

  it('keeps both settings if their names differ', () => {
    fc.assert(
      fc.property(places, ([firstForm, lastForm, isMineFirst]) => {
        // An inline table is complete, so TOML forbids a section that adds to it.
        fc.pre(!firstForm.includes('= {'));
        const first = set(firstForm, 'pool', 40);
        const last = set(lastForm.replace('db', 'cache'), 'size', 3);
        expect(merge(first, last, isMineFirst)).toBe(fill(first, last));
      }),
    );
  });
});

it('merges new servers of a list, although their parameters have the same name', () => {
  const [first, old, last] = ['a', 'b', 'c'].map((name) => `server ${name} weight=1;\n`);
  expect(mergeTexts(`${old}`, `${first}${old}`, `${old}${last}`)).toBe(`${first}${old}${last}`);
});

describe('a merge of YAML with a new alias', () => {
  const base = 'base: &b|  t: 1|a:|  x: 1|z: 1';
  const uses = [`${base}|c: *b`, base.replace('a:|', 'a:|  <<: *b|')];

  it.each([base.replace(' &b', ''), base.replace('&b', '&other'), 'a:|  x: 1|z: 1'])(
    'asks if the other side has no such anchor: %s',
    (theirs) => {
      for (const mine of uses) {
        expect(hasConflict(mergeTexts(toText(base), toText(mine), toText(theirs)))).toBe(true);
      }
    },
  );

  it('keeps the alias if its anchor stays', () => {
    const theirs = toText(base.replace('t: 1', 't: 2'));
    const merged = mergeTexts(toText(base), toText(`${base}|c: *b`), theirs);
    expect(load(merged)).toMatchObject({ c: { t: 2 } });
  });
});
