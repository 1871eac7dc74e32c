import { expect, it } from 'vitest';
import { formatAge, formatTime, parseTime } from '../../../../src/domain/common/time';

const local = (text: string): number => new Date(text).getTime();
const NOW = local('2026-12-25T21:00:00');

it('formats local times and omits the date for today', () => {
  expect(formatTime(local('2026-12-25T08:05:03'), NOW)).toBe('08:05:03');
  expect(formatTime(local('2026-12-24T23:59:59'), NOW)).toBe('2026-12-24 23:59:59');
  expect(formatTime(NOW)).toBe('2026-12-25 21:00:00');
  expect(formatTime(9e18)).toBe('9000000000000000000');
});

it.each([
  [0, '21:00:00'],
  [59_000, '20:59:01'],
  [-5_000, '21:00:05'],
  [60_000, '1 minute ago'],
  [330_000, '5 minutes ago'],
  [86_400_000, '1 day ago'],
  [-3_600_000, '22:00:00'],
])('formats an age of %d ms as "%s"', (age, text) => {
  expect(formatAge(NOW - age, NOW, 'en')).toBe(text);
});

it.each([
  ['20:57', '2026-12-25T20:57:00'],
  ['8:57 PM', '2026-12-25T20:57:00'],
  ['12:10 am', '2026-12-25T00:10:00'],
  ['23:30', '2026-12-24T23:30:00'],
  ['yesterday 9:00', '2026-12-24T09:00:00'],
  ['10 minutes ago', '2026-12-25T20:50:00'],
  ['2h', '2026-12-25T19:00:00'],
  ['10分钟前', '2026-12-25T20:50:00'],
  ['2026-12-24', '2026-12-24T00:00:00'],
  ['2026-12-24 18:00:05,120', '2026-12-24T18:00:05.120'],
  ['2026-12-24T18:00Z', '2026-12-24T18:00Z'],
  ['2026-12-24 18:00+02:00', '2026-12-24T16:00Z'],
])('parses "%s"', (text, expected) => {
  expect(parseTime(text, NOW)).toBe(local(expected));
});

it.each(['', 'noon', '10', '25:00', '13:00 pm', '2026-02-30', '3 weeks'])(
  'rejects "%s"',
  (text) => {
    expect(parseTime(text, NOW)).toBeUndefined();
  },
);

it.each(['2026-12-25T08:05:03.700', '2026-07-01T23:59:59.001'])(
  'parses the display format of %s as the end of that second',
  (text) => {
    expect(parseTime(formatTime(local(text), NOW), NOW)).toBe(local(`${text.slice(0, -3)}999`));
  },
);
