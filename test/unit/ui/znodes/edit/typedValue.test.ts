import fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import { TypedValue } from '../../../../../src/ui/znodes/edit/typedValue';

it('never reads the clipboard for typed text, a pasted word or an input method', async () => {
  const read = vi.fn<() => Promise<string>>().mockResolvedValue('a\nb');
  const typed = new TypedValue('', read);
  for (const text of ['pg1:5432', 'ni', 'ni h', '你好', 'a', 'a ', 'a b']) await typed.update(text);
  expect(await typed.settle()).toBe(true);
  expect(typed.value).toBe('a b');
  expect(read).not.toHaveBeenCalled();
});

it('keeps pasted lines through typing, before or after the clipboard replies', async () => {
  const inner = fc.array(fc.string({ unit: fc.constantFrom('a', ' ', '\t', '😀') }));
  const breaks = fc.constantFrom('\n', '\r\n', '\r');
  await fc.assert(
    fc.asyncProperty(inner, breaks, fc.boolean(), async (middle, lineBreak, waits) => {
      const lines = ['first', ...middle, 'last'];
      const read = () => Promise.resolve(lines.join(lineBreak) + lineBreak);
      const typed = new TypedValue('', read);
      const pasting = typed.update(lines.join(' '));
      if (waits) await pasting;
      void typed.update(`#${typed.text}`);
      void typed.update(`${typed.text}!`);
      await typed.settle();
      expect(typed.value).toBe(`#${lines.join(lineBreak)}!${lineBreak}`);
      expect(typed.lineCount).toBe(lines.length);
      expect(new TypedValue(typed.value, read).value).toBe(typed.value);
    }),
  );
});

it('joins two lines when the space between them is deleted', async () => {
  const typed = new TypedValue('a\nb\nc', () => Promise.resolve(''));
  await typed.update('ab c');
  expect(typed.value).toBe('ab\nc');
});

it.each(['other\ntext', 'a b\n', ''])('stores one line if the clipboard has %j', async (text) => {
  const typed = new TypedValue('', () => Promise.resolve(text));
  await typed.update('a b');
  expect(typed.value).toBe('a b');
});

it.each([
  ['hangs', () => new Promise<string>(() => {})],
  ['fails', () => Promise.reject(new Error('denied'))],
])('objects only once if the clipboard %s', async (_, read) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const typed = new TypedValue('', read);
  void typed.update('a b');
  const settled = typed.settle();
  await vi.runAllTimersAsync();
  expect(await settled).toBe(false);
  expect(await typed.settle()).toBe(true);
});
