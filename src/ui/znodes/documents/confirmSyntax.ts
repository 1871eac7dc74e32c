import * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { displayName } from '../../../domain/znodes/displayName';
import type { ZPath } from '../../../domain/znodes/path';
import { decodeValue } from '../../../domain/znodes/values/decode';
import { findSyntaxRegression } from '../../../domain/znodes/values/syntax';
import { zlibCodecs } from '../../../services/znodes/subtree/zlibCodecs';
import { findDocument } from '../../shared/host/editors';
import { showOrOffer } from '../../shared/host/focus';
import { decodeRules } from '../../shared/host/settings';
import { findLeftoverMarker } from './conflictMarkers';
import type { SessionPath, SaveContext } from './save';

/**
 * Asks before a merge's conflict markers are written, or before a value that parses as JSON, XML or
 * YAML is replaced with one that doesn't.
 * @param original the server's value, which may be compressed or otherwise encoded
 * @param text the editor's text as UTF-8
 * @returns why the save must not go ahead; undefined if it may
 */
export async function confirmSyntax(
  uri: vscode.Uri,
  { session, path }: SessionPath,
  original: Uint8Array,
  text: Uint8Array,
  { ui, nameOf }: Pick<SaveContext, 'ui' | 'nameOf'>,
): Promise<string | undefined> {
  const { form, bytes } = decodeValue(path, original, decodeRules(session.id), zlibCodecs);
  const decoder = new TextDecoder();
  const before = form === 'text' ? decoder.decode(bytes) : '';
  const problem = findProblem(path, before, decoder.decode(text));
  if (!problem) return undefined;

  const { reason, line, message } = problem;
  const answer = await ui.decide<'reveal' | 'save'>({
    message: reason,
    detail: [
      l10n.t('Line {0}: {1}', line, message),
      l10n.t('Connection: {0}. Nothing has been written yet.', nameOf(session.id)),
    ].join('\n\n'),
    isLowRisk: true,
    actions: [
      { label: l10n.t('Go to Error'), value: 'reveal' },
      { label: l10n.t('Save Anyway'), value: 'save' },
    ],
  });
  const document = findDocument(uri);
  if (answer === 'reveal' && document) {
    const selection = new vscode.Range(line - 1, 0, line - 1, 0);
    await showOrOffer(displayName(path), () =>
      vscode.window.showTextDocument(document, { selection }),
    );
  }

  return answer === 'save' ? undefined : reason;
}

function findProblem(path: ZPath, before: string, after: string) {
  const line = findLeftoverMarker(before, after);
  if (line !== undefined) {
    const reason = l10n.t('{0} still has a conflict.', displayName(path));
    return { reason, line, message: l10n.t('Choose the lines to keep, and delete the markers.') };
  }

  const regression = findSyntaxRegression(path, before, after);
  if (!regression) return undefined;

  const reason = l10n.t('{0} is no longer valid {1}.', displayName(path), regression.format);
  return { ...regression, reason };
}
