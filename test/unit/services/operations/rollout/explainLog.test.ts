import { describe, expect, it } from 'vitest';
import { explainLog } from '../../../../../src/services/operations/rollout/explainLog';

const explain = (log: string) =>
  explainLog({ act: () => Promise.resolve(), readLog: () => Promise.resolve(log) }, 4, '4');

describe('the log of a server that failed', () => {
  it('is quoted from its end, without escape codes, if no rule explains it', async () => {
    expect(await explain('1\n2\n3\n4\n\n5\r\nexec: \u001b[2Jjava: not found\n')).toEqual([
      'The log of server 4 ends with:',
      ...['2', '3', '4', '5', 'exec: \\u{1b}[2Jjava: not found'].map((line) => `> ${line}`),
    ]);
  });

  it('leaves out the lines about our own queries', async () => {
    const query = 'Processing mntr command from /127.0.0.1:44322\n';
    expect((await explain(`Looking\n${query.repeat(5)}`)).slice(1)).toEqual(['> Looking']);
  });

  it('is cut at a secret', async () => {
    expect((await explain('+ start --password hunter2\n')).at(-1)).toBe('> + start •••');
  });

  it('is called empty if it is', async () => {
    expect(await explain('\n')).toEqual(['The log of server 4 is empty.']);
  });
});
