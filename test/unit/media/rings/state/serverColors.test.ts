import { lab } from 'd3';
import { describe, expect, it } from 'vitest';
import { assignColors, type ColorIndexes } from '../../../../../media/rings/state/serverColors';
import manifest from '../../../../../package.json';

const NONE: ColorIndexes = new Map();
const pool = (count: number, first = 0) =>
  Array.from({ length: count }, (_, i) => ({ address: `server-${first + i}:80` }));
const indexesOf = (servers: readonly { address: string }[], colors: ColorIndexes) =>
  servers.map(({ address }) => colors.get(address));

describe('assignColors', () => {
  it('gives up to twelve servers distinct colors, and larger pools none', () => {
    expect(new Set(assignColors(pool(12), NONE).values()).size).toBe(12);
    expect(assignColors(pool(13), NONE).size).toBe(0);
  });

  it('keeps colors when servers leave, join, rejoin or are reordered', () => {
    const first = assignColors(pool(4), NONE);
    const second = assignColors(pool(4, 1).toReversed(), first);
    expect(indexesOf(pool(4, 1), second)).toEqual([1, 2, 3, 4]);
    expect(indexesOf(pool(5), assignColors(pool(5), second))).toEqual([0, 1, 2, 3, 4]);
  });

  it('stays colored when a what-if or a join takes the pool past twelve', () => {
    const added = [...pool(12), { address: 'new:80', change: 'added' as const }];
    expect(assignColors(added, NONE).size).toBe(13);
    const colors = assignColors(pool(12), NONE);
    expect(new Set(assignColors(pool(16), colors).values()).size).toBe(16);
    expect(assignColors(pool(17), colors).size).toBe(0);
  });

  it('reuses the hues of departed servers before it takes paler shades', () => {
    let colors = NONE;
    for (let first = 0; first < 40; first++) {
      colors = assignColors(pool(5, first), colors);
      const indexes = indexesOf(pool(5, first), colors);
      expect(new Set(indexes).size).toBe(5);
      for (const index of indexes) expect(index).toBeLessThan(8);
    }
  });
});

it.each(['dark', 'light', 'highContrast', 'highContrastLight'] as const)(
  'tells the two blues apart by their lightness in the %s theme',
  (theme) => {
    const [sky = 0, blue = 0] = manifest.contributes.colors
      .filter(({ id }) => /ringServer[25]$/.test(id))
      .map(({ defaults }) => lab(defaults[theme]).l);
    expect(sky - blue).toBeGreaterThan(18);
  },
);

it('leaves gray to the keys that did not move', () => {
  const colors = manifest.contributes.colors
    .filter(({ id }) => id.includes('ringServer'))
    .flatMap(({ defaults }) => Object.values(defaults));
  expect(colors).toHaveLength(32);
  expect(colors.filter((color) => Math.hypot(lab(color).a, lab(color).b) < 25)).toEqual([]);
});
