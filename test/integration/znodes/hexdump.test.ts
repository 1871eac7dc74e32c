import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { formatHexDump } from '../../../src/domain/znodes/hex';

it('formats bytes exactly like hexdump', () => {
  for (const length of [0, 1, 7, 8, 9, 15, 16, 17, 255, 256, 300, 10_000]) {
    const value = Uint8Array.from({ length }, (_, i) => (i * 31 + length) & 0xff);
    const printed = execFileSync('hexdump', ['-Cv'], { input: value, encoding: 'utf8' });
    expect(formatHexDump(value)).toBe(printed);
  }
});
