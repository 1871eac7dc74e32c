import * as vscode from 'vscode';
import * as l10n from '../../base/l10n';
import { assumePreset } from '../../domain/rings/discovery/decideRing';
import { EMPTY_WHAT_IF } from '../../domain/rings/placement/whatIf';
import { type ParsedRingFile, readRingFile, writeRingFile } from '../../domain/rings/ringFile';
import type { RingSettings } from '../../domain/rings/settings';
import { createTextEdit } from '../shared/host/editors';
import { attachRing, type RingHostServices } from './attach';
import type { RingController } from './controller';
import { readCommittedText, RingFolder } from './folder';
import { describeMove } from './moveText';
import { recallPickedKeys, rememberPickedKeys } from './rememberedSettings';

const NO_SERVERS: RingSettings = { members: { servers: [] }, options: {}, whatIf: EMPTY_WHAT_IF };

/** Custom editor for `*.zkring.json` files. Settings and kept previews become text edits. */
export class RingEditor {
  private readonly ring: RingController;
  private edits = Promise.resolve();
  /** The text we last wrote, used to recognize our own edit in the change event. */
  private own: string | undefined;
  /** The settings from the last version of the text that parsed. */
  private kept: RingSettings;
  private committed: RingSettings | undefined;

  constructor(
    private readonly services: RingHostServices,
    private readonly document: vscode.TextDocument,
    panel: vscode.WebviewPanel,
  ) {
    const read = readRingFile(document.getText());
    this.kept = read.settings ?? NO_SERVERS;

    const folder = RingFolder.forDocument(document.uri);
    const { globalState } = services;
    const ringFile = document.uri.toString();
    const ring = { settings: this.kept, pickedKeys: recallPickedKeys(globalState, ringFile) };
    this.ring = attachRing(panel, ring, services, folder, {
      saveToFile: (settings) => {
        // Serialize the edits, because each is computed from the result of the previous edit.
        this.edits = this.edits
          .then(() => this.write(settings))
          .catch((error: unknown) => services.log.error(document.uri.path, error));
      },
      saveToMemento: (_, pickedKeys) => rememberPickedKeys(globalState, ringFile, pickedKeys),
    });
    this.adopt(read);

    const compare = () =>
      this.compare().catch((error: unknown) => services.log.error('git', error));
    const changes = vscode.Disposable.from(
      vscode.workspace.onDidChangeTextDocument((event) => {
        if (event.document === document && event.contentChanges.length > 0) this.changed();
      }),
      vscode.workspace.onDidSaveTextDocument((saved) => {
        if (saved === document) void compare();
      }),
    );
    panel.onDidDispose(() => void changes.dispose());
    void compare();
  }

  /** Loads the committed version of the ring for comparison. */
  private async compare(): Promise<void> {
    const text = await readCommittedText(this.document.uri);
    this.committed = text === undefined ? undefined : readRingFile(text).settings;
    this.adopt(readRingFile(this.document.getText()));
  }

  /** Shows the parsed ring and the key movement since the last commit. */
  private adopt({ settings, problems }: ParsedRingFile, isOwn = false): void {
    const moves = settings && this.committed && describeMovesSince(this.committed, settings);
    this.ring.applyFile({ settings: isOwn ? this.ring.fileSettings : settings, problems }, moves);
  }

  private changed(): void {
    const text = this.document.getText();
    const read = readRingFile(text);
    const isOwn = text === this.own;
    if (!isOwn) this.kept = read.settings ?? this.kept;
    this.adopt(read, isOwn);
    this.own = undefined;
  }

  /**
   * Writes the settings as a minimal text edit. Leaves the document unchanged if it can't be
   * parsed.
   */
  private async write(settings: RingSettings): Promise<void> {
    const { document, services } = this;
    const text = writeRingFile(settings, document.getText());
    if (text === undefined) {
      const message = l10n.t(
        'Your change was not saved. Fix the errors in this ring’s text first.',
      );
      services.ui.notify({ severity: 'warning', message });
      return this.revert();
    }

    const after = document.eol === vscode.EndOfLine.CRLF ? text.replaceAll('\n', '\r\n') : text;
    const edit = createTextEdit(document, after);
    if (!edit) return;
    this.own = after;
    if (await vscode.workspace.applyEdit(edit)) this.kept = settings;
    else this.revert();
  }

  /** Reverts the view to the document's content after a failed write. */
  private revert(): void {
    this.adopt({ settings: this.kept, problems: [] });
    this.ring.applyFile(readRingFile(this.document.getText()));
  }
}

/**
 * Describes key movement since the last commit. Works only for inline server lists, since other
 * sources have no history.
 */
function describeMovesSince(committed: RingSettings, now: RingSettings): string | undefined {
  const [then, later] = [committed, now].map(({ members, preset, options }) =>
    'servers' in members
      ? { servers: members.servers, preset: preset ?? assumePreset(members.servers), options }
      : undefined,
  );
  if (!then || !later || JSON.stringify(then) === JSON.stringify(later)) return undefined;

  const moves = describeMove(then, later);
  return moves === '' ? undefined : l10n.t('Since the last commit: {0}.', moves);
}
