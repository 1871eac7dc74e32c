import type * as vscode from 'vscode';
import { commaList } from '../../../domain/common/joinText';

/**
 * Names a tree row for screen readers by its label and description. Otherwise, VS Code speaks the
 * tooltip instead, and skips the icon and the badge.
 * @param iconFacts the facts that only the icon or the badge shows
 */
export function nameRow(item: vscode.TreeItem, iconFacts: readonly string[] = []): vscode.TreeItem {
  const parts = [item.label, item.description, ...iconFacts];
  const texts = parts.filter((part): part is string => typeof part === 'string' && part !== '');
  item.accessibilityInformation = { label: commaList(texts) };
  return item;
}
