import { raceTimeout } from '../../../base/async';
import * as l10n from '../../../base/l10n';
import { encodeUtf8 } from '../../../domain/common/textCoding';
import { canonicalAddress, chrootOf } from '../../../zk/api/connectString';
import type { Memento } from '../../shared/host/memento';
import type { Prompter } from '../../shared/prompts/prompter';
import { formatTargetName, type ConnectionLookup } from '../../shared/znodes/target';
import type { SaveContext, SessionPath, ValueEdit } from './save';

const KEY = 'productionSaves';

/** An answer holds only for the servers that it was given for, whichever window edits them later. */
const keyOf = ({ id, options }: SessionPath['session']): string =>
  `${id} ${canonicalAddress(options)}`;

/**
 * Why the user may not have meant a save. VS Code reports the saves of tasks, debugging, tests and
 * *Replace in Files* as manual ones, so these circumstances are the only evidence.
 *
 * - `background`: the document isn't in the active editor
 * - `conflict`: it is being compared with another client's value, which the save would replace
 * - `untyped`: the user has typed none of its changes
 */
export type SaveDoubt = 'background' | 'conflict' | 'untyped';

/**
 * Confirms a save that is in doubt. On a production connection, it also confirms the first save of
 * each document, unless the user opted out.
 */
export class SaveConfirmations {
  /** The last answer for each znode on production. A refusal outweighs an opt-out. */
  private readonly answers = new Map<string, boolean>();

  constructor(
    private readonly storage: Memento,
    private readonly ui: Pick<Prompter, 'decide'>,
    private readonly connections: ConnectionLookup,
    private readonly lastAcl: SaveContext['lastAcl'],
  ) {}

  /** Whether `confirm` has a question. */
  willAsk({ session, path }: SessionPath, doubt?: SaveDoubt): boolean {
    if (doubt === 'background' || doubt === 'conflict') return true;

    const key = keyOf(session);
    const isAgreed = this.answers.get(`${key} ${path}`) ?? this.confirmedKeys().includes(key);
    const isProduction = this.connections.find(session.id)?.production === true;
    return isProduction && (doubt === 'untyped' || !isAgreed);
  }

  /**
   * Returns whether the save may proceed, prompting if necessary.
   * @param edit is summarized in the question, which covers the editor
   */
  async confirm(address: SessionPath, edit?: ValueEdit, doubt?: SaveDoubt): Promise<boolean> {
    const { session, path } = address;
    const key = keyOf(session);
    const target = this.connections.find(session.id);
    if (!target || !this.willAsk(address, doubt)) return true;

    const change = edit && (await this.describeEdit(address, edit));
    const optOut = {
      label: l10n.t('Save and Don’t Ask Again for {0}', target.name),
      value: 'connection',
    } as const;
    const answer = await this.ui.decide<'document' | 'connection'>({
      message: l10n.t('Save to {0}?', formatTargetName(target)),
      detail: [path, ...(change ? [change] : []), '', explainQuestion(doubt)].join('\n'),
      isLowRisk: true,
      // Opting out would not silence a doubt.
      actions: [{ label: l10n.t('Save'), value: 'document' }, ...(doubt ? [] : [optOut])],
    });
    if (answer === 'connection') await this.storage.update(KEY, [...this.confirmedKeys(), key]);
    // After a refusal, the next task must not write that draft just because its tab is in front.
    if (target.production) this.answers.set(`${key} ${path}`, answer !== undefined);
    return answer !== undefined;
  }

  get hasChoices(): boolean {
    return [...this.answers.values()].includes(true) || this.confirmedKeys().length > 0;
  }

  /** Clears all remembered confirmations. */
  async forget(): Promise<void> {
    this.answers.clear();
    await this.storage.update(KEY, undefined);
  }

  private async describeEdit(address: SessionPath, edit: ValueEdit): Promise<string | undefined> {
    if (edit.before === edit.after) return undefined;

    const { formatTransition } = await import('../../../services/znodes/feed/fieldChange');
    // The question never waits for the server, so an ACL that is still being read is unknown.
    const acl = await raceTimeout(0, this.lastAcl(address));
    const [before, after] = [edit.before, edit.after].map((value) =>
      typeof value === 'string' ? encodeUtf8(value) : value,
    );
    const chroot = chrootOf(address.session.options.connectString);
    return formatTransition(chroot + address.path, acl, before, after);
  }

  /** The keys of the connections for which the user chose not to be asked again. */
  private confirmedKeys(): unknown[] {
    const stored = this.storage.get(KEY);
    return Array.isArray(stored) ? stored : [];
  }
}

function explainQuestion(doubt: SaveDoubt | undefined): string {
  if (doubt === undefined) return l10n.t('Saving again from its tab won’t ask.');
  return doubt === 'conflict'
    ? l10n.t('This drops the server’s lines that are shown as removed.')
    : l10n.t('Tasks, debugging and Replace in Files also save.');
}
