import * as l10n from '../../../base/l10n';
import { parentPath, ROOT, type ZPath } from '../../../domain/znodes/path';
import { findSaveChanges, type SaveChange } from '../../../domain/znodes/saveChanges';
import type { Memento } from '../../shared/host/memento';
import type { Prompter } from '../../shared/prompts/prompter';

type Answer = 'with' | 'without';
const KEY = 'saveActions';

/**
 * Asks before VS Code's on-save changes (final newline, trailing whitespace, formatting, byte order
 * mark) are written to a znode. The answer is remembered per parent znode.
 */
export class SaveActions {
  constructor(
    private readonly storage: Memento,
    private readonly ui: Pick<Prompter, 'decide'>,
  ) {}

  /**
   * Returns the text to write: `after`, or `before` if the user rejects the changes. Returns
   * undefined if the user cancels.
   */
  async choose(
    znode: { readonly connectionId: string; readonly path: ZPath },
    before: string,
    after: string,
  ): Promise<string | undefined> {
    const changes = findSaveChanges(before, after);
    if (changes.length === 0) return after;
    const folder = parentPath(znode.path) ?? ROOT;
    const key = `${znode.connectionId} ${folder}`;
    const answer = this.answers()[key] ?? (await this.ask(znode.path, folder, changes));
    if (answer === undefined) return undefined;
    await this.storage.update(KEY, { ...this.answers(), [key]: answer });
    return answer === 'with' ? after : before;
  }

  get hasChoices(): boolean {
    return Object.keys(this.answers()).length > 0;
  }

  /** Clears all remembered answers. */
  async forget(): Promise<void> {
    await this.storage.update(KEY, undefined);
  }

  private ask(
    path: ZPath,
    folder: ZPath,
    changes: readonly SaveChange[],
  ): Promise<Answer | undefined> {
    return this.ui.decide<Answer>({
      message: l10n.t('VS Code changed the text of {0} on save.', path),
      detail: [
        ...changes.map((change) => describeSaveChange(change)),
        '',
        l10n.t('Nothing has been written yet. VS Code won’t ask again for znodes in {0}.', folder),
      ].join('\n'),
      actions: [
        { label: l10n.t('Save with Changes'), value: 'with' },
        { label: l10n.t('Save as Typed'), value: 'without' },
      ],
    });
  }

  private answers(): Readonly<Record<string, Answer>> {
    const stored = this.storage.get(KEY);
    if (typeof stored !== 'object' || stored === null) return {};
    const isAnswer = (value: unknown): boolean => value === 'with' || value === 'without';
    return Object.fromEntries(Object.entries(stored).filter(([, value]) => isAnswer(value)));
  }
}

function describeSaveChange(change: SaveChange): string {
  switch (change.kind) {
    case 'byteOrderMark':
      return l10n.t('A byte order mark was added (the editor’s encoding).');
    case 'finalLineEnd':
      return l10n.t('A final newline was added (files.insertFinalNewline).');
    case 'finalLineEndsTrimmed':
      return l10n.t('Final newlines were removed (files.trimFinalNewlines).');
    case 'trailingSpaces':
      return l10n.t(
        'Trailing spaces were removed from {0} lines (files.trimTrailingWhitespace).',
        change.lines,
      );
    case 'formatting':
      return change.lines === 0
        ? l10n.t('Line endings were changed.')
        : l10n.t('{0} lines were changed (formatting or other actions on save).', change.lines);
  }
}

/** Which on-save actions are enabled for the editor. */
export type OnSave = Readonly<Record<SaveChange['kind'], boolean>>;

/** Number of texts to keep, enough to cover all on-save actions. */
const MAX_TEXTS = 5;

/** Maximum delay between an on-save action and the will-save event. Older changes were typed. */
const SAVE_ACTION_WINDOW_MS = 250;

/**
 * Keeps a document's latest texts to recover what the user typed. VS Code may fire the will-save
 * event before or after its on-save actions, so trailing changes that match an enabled action are
 * attributed to VS Code.
 */
export class RecentTexts {
  private readonly texts: { readonly text: string; readonly at: number }[] = [];
  /** The last attempt to save. If it failed, the document still has the on-save changes. */
  private attempt: { readonly typed: string; readonly changed: string } | undefined;

  constructor(text: string) {
    this.texts.push({ text, at: 0 });
  }

  onChange(text: string, at = performance.now()): void {
    if (text === this.texts.at(-1)?.text) return;
    this.texts.push({ text, at });
    if (this.texts.length > MAX_TEXTS) this.texts.shift();
    // Once the user edits the end of the text, its newlines are theirs.
    if (this.attempt && countFinalNewlines(text) !== countFinalNewlines(this.attempt.changed))
      this.attempt = undefined;
  }

  /** Records the text that the user tried to save, after the on-save actions have run. */
  onAttempt(typed: string): void {
    this.attempt = { typed, changed: this.texts.at(-1)?.text ?? typed };
  }

  /** Returns the text without the changes of this save's actions, and of a failed save before it. */
  asTyped(onSave: OnSave, now = performance.now()): string {
    const { typed = '', changed } = this.attempt ?? {};
    if (this.texts.at(-1)?.text === changed) return typed;
    const text = this.undoActions(onSave, now);
    const hasAddedNewline = changed && countFinalNewlines(changed) > countFinalNewlines(typed);
    return hasAddedNewline ? text.replace(/\r?\n$/, '') : text;
  }

  private undoActions(onSave: OnSave, now: number): string {
    const [last, ...earlier] = this.texts.toReversed();
    let { text, at } = last ?? { text: '', at: 0 };
    for (const before of earlier) {
      const isRecent = now - at <= SAVE_ACTION_WINDOW_MS;
      const isFormatted = isRecent && equalsIgnoringWhitespace(before.text, text);
      const isAutomatic = findSaveChanges(before.text, text).every(
        ({ kind }) =>
          onSave[kind] &&
          // Trailing whitespace is trimmed first, and later actions can be slow.
          (kind === 'formatting' ? isFormatted : isRecent || kind === 'trailingSpaces'),
      );
      if (!isAutomatic) break;
      ({ text, at } = before);
    }
    return text;
  }
}

function countFinalNewlines(text: string): number {
  return text.slice(text.trimEnd().length).split('\n').length - 1;
}

function equalsIgnoringWhitespace(a: string, b: string): boolean {
  return a.replace(/\s+/g, '') === b.replace(/\s+/g, '');
}
