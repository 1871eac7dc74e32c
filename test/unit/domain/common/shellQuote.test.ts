import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { shellQuote } from '../../../../src/domain/common/shellQuote';
import { ON_POSIX } from '../../../tools/vitest/posix';

it('passes any text through a real shell as one unchanged argument', ON_POSIX, () => {
  const unit = fc.constantFrom(...'q1 \n\t\'"\\$`*?~#!;&|(){}[],=-/节'.split(''));
  const words = ['', ...fc.sample(fc.string({ unit, maxLength: 5 }), 500)];
  const script = `printf '%s\\0' ${words.map(shellQuote).join(' ')}`;
  const printed = execFileSync('sh', ['-c', script], { encoding: 'utf8' });
  expect(printed.split('\0').slice(0, -1)).toEqual(words);
});

it('adds quotes only where a shell needs them', () => {
  expect(shellQuote('--server=a:1,b:2/app')).toBe('--server=a:1,b:2/app');
  expect(shellQuote('=ls')).toBe("'=ls'");
});
