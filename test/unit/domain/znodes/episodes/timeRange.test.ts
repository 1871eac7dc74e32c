import { expect, it } from 'vitest';
import { parseTimeRange } from '../../../../../src/domain/znodes/episodes/timeRange';

const at = (day: number, hour: number): number => new Date(2026, 11, day, hour).getTime();
const NOW = at(24, 23);

it.each([
  ['22:00', '08:00', at(23, 22), at(24, 8)],
  ['2026-12-20 22:00', '08:00', at(20, 22), at(21, 8)],
  ['22:00', '2026-12-21 08:00', at(20, 22), at(21, 8)],
  ['22:00', '23:30', at(24, 22), at(24, 23) + 30 * 60_000],
  ['23:15', '23:30', at(23, 23) + 15 * 60_000, at(23, 23) + 30 * 60_000],
  ['22:00', 'now', at(24, 22), NOW],
  ['12h', '2h', at(24, 11), at(24, 21)],
  ['2026-12-20', undefined, at(20, 0), undefined],
  ['2026-12-20 22:00:00', undefined, at(20, 22), undefined],
])('reads %s to %s', (sinceText, untilText, since, until) => {
  expect(parseTimeRange(sinceText, untilText, NOW)).toEqual({ since, until });
});

it('refuses other text, and a backward range', () => {
  expect(parseTimeRange('dusk', undefined, NOW)).toContain('“dusk” is not a time');
  expect(parseTimeRange('1h', '2h', NOW)).toContain('after its end');
});
