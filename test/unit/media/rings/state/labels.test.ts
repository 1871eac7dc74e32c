import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  abbreviateName,
  shortenNames,
  spreadLabels,
} from '../../../../../media/rings/state/labels';

describe('spreadLabels', () => {
  it('keeps labels in order, apart and within bounds', () => {
    const centers = fc.array(fc.integer({ min: 0, max: 400 }), { maxLength: 8 });
    fc.assert(
      fc.property(centers, (wanted) => {
        const placed = spreadLabels(
          wanted.sort((a, b) => a - b),
          50,
          400,
        );
        expect(placed).toHaveLength(wanted.length);
        placed.forEach((x, i) => {
          expect(x - (placed[i - 1] ?? -25)).toBeGreaterThanOrEqual(50);
          expect(x).toBeLessThanOrEqual(375);
        });
      }),
    );
  });

  it('moves only the labels that are crowded', () => {
    expect(spreadLabels([100, 110, 300], 50, 400)).toEqual([100, 150, 300]);
  });
});

describe('abbreviateName', () => {
  it('keeps the part that differs', () => {
    const names = [1, 2].map((i) => `production-cache-${i}-us-east-primary`);
    expect(abbreviateName(names[0] ?? '', names, 9)).toBe('…cache-1…');
  });

  it('can be read as only one server', () => {
    const pools = fc.uniqueArray(fc.stringMatching(/^a{0,9}[a12]{1,4}b{0,9}$/));
    fc.assert(
      fc.property(pools, fc.integer({ min: 3, max: 20 }), (names, limit) => {
        for (const name of names) {
          const pattern = new RegExp(
            `^${abbreviateName(name, names, limit).replaceAll('…', '.*')}$`,
          );
          expect(names.filter((other) => pattern.test(other))).toEqual([name]);
        }
      }),
    );
  });
});

describe('shortenNames', () => {
  it('strips the domain and port that all names share', () => {
    const names = ['cache-1.example.com:11211', 'cache-12.example.com:11211'];
    expect(shortenNames(names)).toEqual(['cache-1', 'cache-12']);
  });

  it('never truncates IP addresses', () => {
    expect(shortenNames(['10.0.1.1:80', '10.0.2.1:80'])).toEqual(['10.0.1.1', '10.0.2.1']);
    expect(shortenNames(['10.0.1.1:80', '10.0.2.1:81'])).toEqual(['10.0.1.1:80', '10.0.2.1:81']);
  });

  it.each([
    ['1 (10.0.4.3:11211)', '2 (10.0.5.3:11211)', '1 (10.0.4.3)'],
    ['[2001:a::1]:80', '[2001:b::1]:80', '[2001:a::1]'],
    ['2001:a::1', '2001:b::1', '2001:a::1'],
  ])('keeps the whole address in %s', (name, other, expected) => {
    expect(shortenNames([name, other])[0]).toBe(expected);
  });

  it('never returns an empty name and leaves a single name unchanged', () => {
    expect(shortenNames(['a:80'])).toEqual(['a:80']);
    expect(shortenNames([':80', 'b:80'])).toEqual([':80', 'b:80']);
    expect(shortenNames([])).toEqual([]);
  });
});
