/** An answer names what it assumes, once. */

import { expect, it } from 'vitest';
import { ask, askShares, haproxy, nginx, nginxLine, times } from './askHeadroom';

const answerOf = async (...input: Parameters<typeof ask>): Promise<string | undefined> =>
  /enough\? (.*?\.)(?: |$)/.exec((await ask(...input)).lines[0] ?? '')?.[1];

it('names a pool’s assumption in a yes and in a no', async () => {
  const pool = haproxy(4, 'balance leastconn');
  expect(await answerOf(pool, 100)).toBe('Yes, if all servers answer equally fast.');
  expect(await answerOf(pool, 9_000)).toBe('No, assuming that all servers answer equally fast.');
});

it('names a log that doesn’t say which pool took its requests', async () => {
  const log = times(2_000, (i) => nginxLine(`/v/${i % 500}`));
  expect(await answerOf(nginx(4), 9_000, log)).toMatch(/^No, going by .*access\.log\.$/);
});

it('keeps the short forms out of the JSON', async () => {
  const report = await askShares(haproxy(4, 'balance leastconn'), 100);
  expect(report.state).toBe('hypothetical');
  expect(report).not.toHaveProperty('assumptions');
});

it('rounds the rate at which a minute is judged', async () => {
  const log = [
    ...times(900, (i) => nginxLine(`/v/${i}`, 0)),
    ...times(600, () => nginxLine('/sale', 1)),
  ];
  expect((await ask(nginx(4), 1_000, log)).lines.join()).toContain('at 667 requests/s');
});

it('asks for the keys only once', async () => {
  const text = (await ask(nginx(4, '$host'), 1_000)).lines.join();
  expect(text.match(/Load your keys/g)).toHaveLength(1);
});
