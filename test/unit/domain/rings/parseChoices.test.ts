import { describe, expect, it, onTestFinished } from 'vitest';
import { setLanguage } from '../../../../src/domain/common/language';
import { parseChoice, parseChoices } from '../../../../src/domain/rings/ringFields';

describe('ring settings', () => {
  it('parses valid settings unchanged', () => {
    const choices = {
      title: 'Caches',
      members: { connection: 'local', path: '/a', layout: 'dubbo' },
      preset: 'jump',
      options: { hash: 'md5' },
      replicas: 2,
      distinctZones: true,
      keys: { pattern: 'user:{1..9}' },
      rates: { requests: 100, capacity: 60 },
      whatIf: {
        removed: ['a:1'],
        added: ['c:1'],
        drained: ['b:1'],
        weights: { 'c:1': 2 },
        lostZones: ['z'],
        preset: 'modulo',
        options: { hash: 'md5' },
      },
    };
    expect(parseChoices(choices)).toEqual({ choices, problems: [] });
  });

  it('returns no settings if members is missing or invalid', () => {
    const wrong = [{ connection: 'a', path: 'b/' }, { servers: { 'a:1': {} } }];
    for (const value of [undefined, 1, [], {}, ...wrong.map((members) => ({ members }))]) {
      expect(parseChoices(value).choices).toBeUndefined();
      expect(parseChoices(value).problems).toHaveLength(1);
    }
  });

  it('drops invalid values and reports them', () => {
    const { choices, problems } = parseChoices({
      members: { servers: [{ address: 'a:1' }, { address: 1 }, 'x'] },
      options: { hash: {}, points: 40 },
      keys: { other: 1 },
      replicas: 0,
      rates: { requests: -1, capacity: 0 },
      whatIf: { removed: [1, 'b:1'], weights: { 'a:1': 0 } },
    });
    expect(choices).toEqual({
      members: { servers: [{ address: 'a:1' }] },
      options: { points: 40 },
      whatIf: { removed: ['b:1'], added: [] },
    });
    expect(problems.map(({ where }) => where)).toEqual([
      'members.servers[1].address',
      'members.servers[2]',
      'options.hash',
      'replicas',
      'keys',
      'rates.requests',
      'rates.capacity',
      'whatIf.removed[0]',
      'whatIf.weights.a:1',
    ]);
  });

  it('reports a misspelled field and keeps the other fields', () => {
    const members = { file: 'haproxy.cfg', pol: 'caches' };
    const { choices, problems } = parseChoices({ members, comment: 'not ours' });
    expect(choices?.members).toEqual({ file: 'haproxy.cfg' });
    expect(problems.map(({ message }) => message)).toEqual([
      'members.pol is not recognized. Did you mean pool?',
    ]);
  });

  it('treats empty values as unset', () => {
    const members = { servers: [] };
    const empty = { title: '', replicas: 1, distinctZones: false };
    const whatIf = { removed: [' a:1', 'a:1', ''], drained: [], weights: {} };
    expect(parseChoices({ members, ...empty, whatIf })).toEqual({
      choices: { members, options: {}, whatIf: { removed: ['a:1'], added: [] } },
      problems: [],
    });
    expect(parseChoice('keys', { pattern: '' })).toBeUndefined();
  });

  it('formats messages for only the first 20 problems', () => {
    const servers = Array.from({ length: 100 }, () => ({ address: 'a:1', wieght: 1, down: 1 }));
    let texts = 0;
    setLanguage(new Proxy({}, { get: () => `text ${++texts}` }));
    onTestFinished(() => setLanguage({}));
    expect(parseChoices({ members: { servers } }).problems).toHaveLength(20);
    expect(texts).toBeGreaterThanOrEqual(20);
    expect(texts).toBeLessThan(100);
  });

  it('truncates oversized server and key lists', () => {
    const list = Array.from({ length: 20_000 }, (_, i) => `key${i}`);
    const servers = list.map((address) => ({ address }));
    const { choices, problems } = parseChoices({ members: { servers }, keys: { list } });
    expect(choices?.members).toHaveProperty('servers.length', 2_000);
    expect(choices?.keys).toHaveProperty('list.length', 10_000);
    expect(problems).toHaveLength(2);
  });
});
