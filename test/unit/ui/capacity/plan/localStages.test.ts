import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import {
  localLine,
  withAdminPort,
  withServerLines,
} from '../../../../../src/domain/capacity/config/targets/local';
import { formatLines } from '../../../../../src/domain/operations/rollout/members';
import { parseLocalServer } from '../../../../../src/ui/capacity/plan/local/setup';

it('gives a new local server a member’s settings, and ports of its own', () => {
  const member = `${readFileSync('test/fixtures/config/cache/local/server.1/zoo.cfg', 'utf8')}snapCount=7\n`;
  const lines = formatLines(new Map([1, 2, 4].map((id) => [id, localLine(id)])));
  const text = withServerLines(withAdminPort(member, 4), lines);
  expect(text.split('\n').filter((line) => !member.includes(line))).toEqual([
    'admin.serverPort=18084',
    lines[2],
  ]);
  expect(text).toContain('\nsnapCount=7\n');
  expect(withServerLines(text, lines)).toBe(text);
  expect(parseLocalServer(text, '/w/local/server.4', '4')).toMatchObject({
    port: 21_814,
    members: { length: 3 },
  });
});
