/** An answer names what it rests on, and blames no key for one minute's chance. */

import { describe, expect, it } from 'vitest';
import { toPublicPart } from '../../../../src/domain/rings/keys/keyDisclosure';
import { zkwInProcess } from '../../../integration/zkwProcess';
import {
  ask,
  clockAt,
  CONSISTENT_URI,
  haproxy,
  nginx,
  nginxLine,
  times,
  writeFile,
} from './askHeadroom';

/** Three minutes at 10 requests/s. */
const STEADY = times(1_800, (i) => nginxLine(`/p/${i % 900}`, Math.floor(i / 600)));

describe('with a route that isn’t logged', () => {
  const pool = nginx(6).replace(
    'server { ',
    '$&location /s { access_log off; proxy_pass http://web; } ',
  );

  it.each([
    [10, '10', 'unknown', 'Only if your peak includes the unlogged requests'],
    [11, '10', 'enough', 'Yes'],
    [10, '20', 'enough', 'Yes'],
  ])('a peak of %d at a capacity of %s is %s', async (peak, capacity, verdict, answer) => {
    const headroom = await ask(pool, peak, STEADY, '--capacity', capacity);
    expect(headroom.lines[0]).toContain(answer);
    expect(headroom.verdict).toBe(verdict);
  });
});

it.each([
  [2, '2', 'unknown'],
  [2, '20', 'enough'],
])(
  'checks round robin at %d requests/s and a capacity of %s against its log',
  async (peak, capacity, verdict) => {
    const pool = nginx(4).replace('hash $request_uri consistent;', '');
    expect((await ask(pool, peak, STEADY, '--capacity', capacity)).verdict).toBe(verdict);
  },
);

it('gives round robin no verdict if its log can’t be read', async () => {
  const pool = writeFile('nginx.conf', nginx(4).replace('hash $request_uri consistent;', ''));
  const question = ['--requests', '2', '--capacity', '20', '--check'];
  const args = ['ring', 'shares', '--pool', pool, '--keys', `${pool}.log`, ...question];
  const { code, stdout } = await zkwInProcess(args);
  expect([code === 0, stdout]).toEqual([false, '']);
});

it('doesn’t rely on bounded loads unasked at the log’s own peak', async () => {
  const pool = haproxy(6, `${CONSISTENT_URI}\n hash-balance-factor 125`);
  const log = times(
    1_800,
    (i) =>
      `10.0.0.9:1 [05/Jan/2027:${clockAt(Math.floor(i / 600))}:00.000] in web/s1 0/0/0/0/0 200 5 - - ---- 1/1/0/0/0 0/0 "GET /${i} HTTP/1.1"\n`,
  );
  const { verdict, lines } = await ask(pool, 3, log, '--capacity', '5');
  expect(lines[0]).toContain('Only if traffic stays at or below 3 requests/s');
  expect(lines.join()).toContain(
    'With many requests open at once, the busiest server reaches about',
  );
  expect(verdict).toBe('unknown');
});

it.each([
  [7, false],
  [30, true],
])('calls a key with %d requests in one minute hot: %s', async (count, isHot) => {
  const log = [
    ...times(1_200, (i) => nginxLine(`/p/${i}`, Math.floor(i / 20))),
    ...times(count, () => nginxLine('/lucky', 7)),
    ...times(1, (i) => nginxLine(`/q/${i}`, 7)),
  ];
  const { stdout } = await zkwInProcess([
    ...['ring', 'shares', '--pool', `${writeFile('pool.conf', nginx(4))}:web`],
    ...['--keys', writeFile('access.log', log.join('')), '--requests', '1', '--capacity', '5'],
  ]);
  expect(stdout.includes('/lucky is')).toBe(isHot);
});

describe('the public part of a path', () => {
  it.each([
    ['/bot123456:5ecre7a1a1a1a1a1a1a1a1/getUpdates', '/…'],
    ['/feed%3Ftoken%3Dabc', '/feed%3F…'],
    ['/feed%253Ft%253Dabc', '/feed%253F…'],
    ['/share/123e4567-e89b-12d3-a456-426614174000/a?b', '/share/…'],
    ['/d/xK_pQz-LmNvR_tYwB-aZ', '/d/…'],
    ['/reset-password/hunter22', '/reset-password/…'],
    ['/a/token=abc/b', '/a/…'],
    ['/token/abcde1', '/token/…'],
    ['/token/abcdeF', '/token/…'],
    ['/d/zz11zz-yy22yy-xx33xx', '/d/…'],
  ])('of %s is %s', (path, part) => expect(toPublicPart(path, 'uri')).toBe(part));

  it.each([
    '/img/c7fde8.jpg',
    '/api/v2/auth/login',
    '/api/getUserAccountById/4711',
    '/@scope/pkg/logo@2x.png',
    '/blog/2027-01-05-ten-keys-to-success',
    '/wiki/Special:Search',
    '/token/v2',
    '/token/refresh',
  ])('is all of %s', (path) => expect(toPublicPart(path, 'uri')).toBe(path));
});
