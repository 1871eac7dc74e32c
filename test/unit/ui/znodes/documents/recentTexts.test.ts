import { describe, expect, test } from 'vitest';
import { RecentTexts, type OnSave } from '../../../../../src/ui/znodes/documents/recentTexts';

const NOTHING: OnSave = {
  finalLineEnd: false,
  finalLineEndsTrimmed: false,
  trailingSpaces: false,
  formatting: false,
};

function after(...texts: string[]): RecentTexts {
  const recent = new RecentTexts(texts[0] ?? '');
  for (const text of texts.slice(1)) recent.onChange(text);
  return recent;
}

describe('the text before on-save actions', () => {
  test.each<[string, string[], Partial<OnSave>, string]>([
    ['is the latest text if no action is enabled', ['a', 'ab '], {}, 'ab '],
    ['excludes an inserted final newline', ['a', 'ab', 'ab\n'], { finalLineEnd: true }, 'ab'],
    ['keeps a typed final newline', ['a', 'ab', 'ab\n'], {}, 'ab\n'],
    [
      'includes trimmed trailing whitespace',
      ['a', 'ab  \nc', 'ab\nc', 'ab\nc\n'],
      { trailingSpaces: true, finalLineEnd: true },
      'ab  \nc',
    ],
    [
      'keeps an indent that changed just before the save, although a formatter could have done that',
      ['a:\n  b: 1', 'a:\n  b: 2', 'a:\nb: 2'],
      { formatting: true },
      'a:\nb: 2',
    ],
    [
      'keeps a last edit that is not just whitespace',
      ['{"a":1}', '{"a":12}'],
      { formatting: true },
      '{"a":12}',
    ],
  ])('%s', (_name, texts, onSave, expected) => {
    expect(after(...texts).asTyped({ ...NOTHING, ...onSave })).toBe(expected);
  });

  test('keeps indentation that was typed shortly before the save', () => {
    const recent = new RecentTexts('a:\nb');
    recent.onChange('a:\n b', 1_000);
    recent.onChange('a:\n  b', 1_100);
    expect(recent.asTyped({ ...NOTHING, formatting: true }, 1_500)).toBe('a:\n  b');
  });

  test('keeps a final newline that was typed, even if insertFinalNewline is on', () => {
    const recent = new RecentTexts('a');
    recent.onChange('a\n', 1_000);
    expect(recent.asTyped({ ...NOTHING, finalLineEnd: true }, 1_500)).toBe('a\n');
  });

  test('keeps whitespace that is known to be typed, however recent', () => {
    const recent = after('a', 'a ');
    recent.onTyped();
    recent.onChange('a \n');
    expect(recent.asTyped({ ...NOTHING, finalLineEnd: true, trailingSpaces: true })).toBe('a ');
  });

  test('leaves out a trailing space that the user deleted', () => {
    const recent = new RecentTexts('secret ');
    recent.onChange('secret', 1_000);
    expect(recent.asTyped({ ...NOTHING, trailingSpaces: true }, 1_500)).toBe('secret');
  });

  test('excludes a newline that was inserted into an unedited document', () => {
    const recent = new RecentTexts('30s');
    recent.onChange('30s\n', 1_000);
    expect(recent.asTyped({ ...NOTHING, finalLineEnd: true }, 1_010)).toBe('30s');
  });

  test('is the same in a second save, before and after the document is reverted', () => {
    const recent = after('', '[1]', '[ 1 ]');
    recent.onAttempt('[1]');
    for (const text of ['[ 1 ]', '[1]']) {
      recent.onRead(text);
      expect(recent.asTyped({ ...NOTHING, formatting: true }, 1_010)).toBe('[1]');
    }
  });

  test('is recovered from the last few changes only', () => {
    const recent = after(...Array.from({ length: 50 }, (_, i) => '\n'.repeat(i)));
    expect(recent.asTyped({ ...NOTHING, finalLineEnd: true })).toBe('\n'.repeat(45));
  });
});

describe('after a failed save, the text as typed', () => {
  test.each<[string, string[], string]>([
    ['is what the user tried to save', [], 'ab  '],
    ['still excludes the inserted newline after an edit', ['abc\n'], 'abc'],
    ['keeps a newline that the user typed again', ['ab', 'ab\n'], 'ab  \n'],
    ['keeps the newlines of a new last line', ['ab\nc', 'ab\nc\n'], 'ab  \nc\n'],
  ])('%s', (_, edits, expected) => {
    const recent = after('a', 'ab  ', 'ab', 'ab\n');
    recent.onAttempt('ab  ');
    for (const text of edits) recent.onChange(text, 0);
    expect(recent.asTyped({ ...NOTHING, finalLineEnd: true }, 10_000)).toBe(expected);
  });
});

describe('after a refused save has trimmed the text, the next one', () => {
  test.each([
    ['restores the lines that are unchanged', 'a \nb\nc\t', 'a\nb2\nc', 'a \nb2\nc\t'],
    ['restores a line that was edited elsewhere', 'a=1; \nb', 'a=2;\nb', 'a=2; \nb'],
    ['adds nothing after new text', 'a=1 \nb', 'a=11\nb', 'a=11\nb'],
    ['tells equal lines apart', 'a \nb\na\nc', 'b\na\nc', 'b\na\nc'],
    ['restores a blank line', 'a\n  \nb', 'new\na\n\nb', 'new\na\n  \nb'],
    ['keeps CRLF', 'a \r\nb', 'a\r\nb2', 'a \r\nb2'],
    ['restores the final newlines', 'a\n\n\n', 'a2\n', 'a2\n\n\n'],
    ['restores the spaces after a new final newline', 'a \nb', 'a\nb\n', 'a \nb\n'],
  ])('%s', (_, typed, edited, expected) => {
    const recent = after(typed, typed.replace(/[ \t]+$/gm, '').replace(/\n+$/, '\n'));
    recent.onAttempt(typed);
    recent.onChange(edited);
    expect(recent.asTyped(NOTHING)).toBe(expected);
  });
});

test.each([
  ['Undo', '2'],
  ['typing', '2\n'],
])('knows whose final newline %s brings back after a save', (cause, expected) => {
  const recent = new RecentTexts('2');
  recent.onChange('2\n', 0);
  recent.onAttempt('2');
  recent.onRead('2');
  recent.onChange('2\n', 0);
  if (cause === 'Undo') recent.onUndo();

  const onSave = {
    finalLineEnd: true,
    finalLineEndsTrimmed: false,
    trailingSpaces: false,
    formatting: false,
  };
  expect(recent.asTyped(onSave, 1000)).toBe(expected);
});

test.each([
  { by: 'an on-save action', isTyped: false, expected: 'abc' },
  { by: 'the user', isTyped: true, expected: 'abc\n' },
])('knows that $by added the final newline, even if a key follows', ({ isTyped, expected }) => {
  const recent = new RecentTexts('ab');
  recent.onChange('ab\n', 1_000);
  if (isTyped) recent.onTyped();
  recent.onChange('abc\n', 1_020);
  recent.onTyped();
  expect(recent.asTyped({ ...NOTHING, finalLineEnd: true }, 1_400)).toBe(expected);
});
