import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { DisposableStore, type Disposable } from '../../base/disposable';
import { formatCount } from '../../domain/numbers';
import { displayName } from '../../domain/znode/displayName';
import { isWithin, ROOT, type ZPath } from '../../domain/znode/path';
import { mapped } from '../../zk/edit/copyAddress';
import type { Sessions } from '../../zk/sessions';
import type { Difference } from '../../zk/tree/difference';
import { clickedRow } from '../clickedRow';
import { Commands, ContextKeys, Views } from '../contributions';
import { plainText } from '../plainText';
import { znodeUri } from '../uri';
import { notifiedWork } from '../work';
import { applyDifferences, type ApplyPorts } from './apply';
import {
  groupOf,
  GROUPS,
  type ChangeNode,
  type Comparison,
  type DifferenceNode,
  type Group,
  type Side,
} from './comparison';
import { SideDocuments } from './sideDocuments';

export interface ChangesPorts extends Omit<ApplyPorts, 'sessions'> {
  readonly sessions: Sessions;
}

const { Checked, Unchecked } = vscode.TreeItemCheckboxState;
/** In which direction the ticked differences are taken over. */
export type Direction = 'toLeft' | 'toRight';

/** The *Changes* view: what differs between two subtrees, with ticks for what is to be applied. */
export class ChangesView implements vscode.TreeDataProvider<ChangeNode>, Disposable {
  private readonly store = new DisposableStore();
  private readonly changed = new vscode.EventEmitter<undefined>();
  private readonly view: vscode.TreeView<ChangeNode>;
  private readonly documents: SideDocuments;
  private comparison: Comparison | undefined;
  private groups = new Map<Group, readonly DifferenceNode[]>();
  private readonly ticked = new Set<ZPath>();
  /** The last transaction that the comparison can have seen, by connection. */
  private comparedAt = new Map<string, bigint>();
  private readings = 0;

  readonly onDidChangeTreeData = this.changed.event;

  constructor(private readonly ports: ChangesPorts) {
    this.documents = this.store.add(new SideDocuments());
    this.store.add(this.changed);
    this.view = this.store.add(
      vscode.window.createTreeView(Views.changes, { treeDataProvider: this }),
    );
    this.store.add(this.view.onDidChangeCheckboxState(({ items }) => this.tick(items)));
    this.store.add(
      ports.sessions.onDidChangeZnodes(({ connectionId, changes }) => {
        const isMeant = changes.some(({ path }) => this.isOutdatedBy(connectionId, path));
        if (isMeant)
          this.view.message = l10n.t(
            'Znodes have changed since this comparison. Compare again to see the changes.',
          );
      }),
    );
  }

  /** Compares, and shows what differs. */
  async show(comparison: Comparison): Promise<void> {
    const differences = await notifiedWork(comparison.title, comparison.compare);
    const nodes = differences.map((difference): DifferenceNode => {
      return { kind: 'difference', path: difference.path, difference };
    });
    this.comparison = comparison;
    this.comparedAt = new Map(
      this.ports.sessions.all().map(({ id, client }) => [id, client.lastZxid]),
    );
    this.groups = new Map(
      GROUPS.map((group) => [group, nodes.filter((node) => groupOf(node.difference) === group)]),
    );
    this.ticked.clear();
    for (const group of comparison.ticked) {
      for (const { path } of this.groups.get(group) ?? []) this.ticked.add(path);
    }
    this.documents.show(comparison, differences);
    this.view.description = comparison.title;
    this.view.message =
      nodes.length === 0 ? l10n.t('No differences. Ephemeral znodes are not compared.') : '';
    const before = this.readings;
    await this.setContext();
    await vscode.commands.executeCommand(`${Views.changes}.focus`);
    // A view that only appears now has read its rows. A click on a tick is lost while they are read again.
    if (this.readings === before) this.changed.fire(undefined);
  }

  async again(): Promise<void> {
    if (this.comparison) await this.show(this.comparison);
  }

  async clear(): Promise<void> {
    this.comparison = undefined;
    this.groups.clear();
    this.changed.fire(undefined);
    await this.setContext();
  }

  /** Shows both sides of the selected row; where only one can change, what it is becomes what it will be. */
  async open(): Promise<void> {
    const node = await clickedRow(this.view);
    const { comparison } = this;
    if (node?.kind !== 'difference' || !comparison) return;
    const [from, to] = comparison.left.place
      ? (['left', 'right'] as const)
      : (['right', 'left'] as const);
    const uris = [this.uriOf(from, node), this.uriOf(to, node)];
    const names = `${comparison[from].name} ↔ ${comparison[to].name}`;
    const title = `${displayName(node.path, 60)} (${names})`;
    await vscode.commands.executeCommand('vscode.diff', ...uris, plainText(title));
  }

  async apply(direction: Direction): Promise<void> {
    const { comparison } = this;
    const side = direction === 'toRight' ? comparison?.right : comparison?.left;
    if (!side?.place) throw new Error(l10n.t('Compare two subtrees first.'));
    const all = [...this.groups.values()].flat().filter(({ path }) => this.ticked.has(path));
    const chosen = all.map(({ difference }) =>
      direction === 'toRight' ? difference : swapped(difference),
    );
    await applyDifferences(chosen, side.place, this.ports);
    // Another one that is shown by now keeps its ticks.
    if (this.comparison === comparison) await this.again();
  }

  getChildren(node?: ChangeNode): ChangeNode[] {
    if (!node) this.readings++;
    if (node?.kind === 'group') return [...(this.groups.get(node.group) ?? [])];
    if (node) return [];
    return GROUPS.filter((group) => (this.groups.get(group) ?? []).length > 0).map((group) => ({
      kind: 'group',
      group,
    }));
  }

  getTreeItem(node: ChangeNode): vscode.TreeItem {
    return node.kind === 'group' ? this.groupItem(node.group) : this.rowItem(node);
  }

  dispose(): void {
    this.store.dispose();
  }

  private groupItem(group: Group): vscode.TreeItem {
    const nodes = this.groups.get(group) ?? [];
    const { left, right } = this.comparison ?? { left: { name: '' }, right: { name: '' } };
    const labels = {
      left: l10n.t('Only in {0}', left.name),
      both: l10n.t('Different'),
      right: l10n.t('Only in {0}', right.name),
    };
    const item = new vscode.TreeItem(labels[group], vscode.TreeItemCollapsibleState.Expanded);
    item.id = group;
    item.description = formatCount(nodes.length);
    const isTicked = nodes.every(({ path }) => this.ticked.has(path));
    item.checkboxState = checkbox(labels[group], isTicked);
    return item;
  }

  private rowItem({ path, difference }: DifferenceNode): vscode.TreeItem {
    const item = new vscode.TreeItem(displayName(path));
    const { data, acl, kind } = difference;
    const group = groupOf(difference);
    const icons = { left: 'diff-added', both: 'diff-modified', right: 'diff-removed' };
    const what = [
      data && l10n.t('value'),
      acl && l10n.t('access list'),
      kind && l10n.t('ephemeral on one side'),
    ];
    item.id = `${group}${path}`;
    item.iconPath = new vscode.ThemeIcon(icons[group]);
    item.description = what.filter(Boolean).join(', ');
    item.checkboxState = checkbox(displayName(path), this.ticked.has(path));
    item.command = { command: Commands.changesOpen, title: l10n.t('Compare') };
    return item;
  }

  private uriOf(side: 'left' | 'right', { path, difference }: DifferenceNode): vscode.Uri {
    const place = this.comparison?.[side].place;
    const isValue = difference.data || !difference.left || !difference.right;
    if (!place || !difference[side] || !isValue) return this.documents.uriOf(side, path);
    return znodeUri(place.connectionId, mapped(path, ROOT, place.path));
  }

  /** VS Code ticks the rows of a group with it, and tells each. */
  private tick(items: readonly (readonly [ChangeNode, vscode.TreeItemCheckboxState])[]): void {
    for (const [node, state] of items) {
      if (node.kind === 'group') continue;
      if (state === Checked) this.ticked.add(node.path);
      else this.ticked.delete(node.path);
    }
  }

  /** Whether a znode of a side is newer than the comparison, which our own changes are not. */
  private isOutdatedBy(connectionId: string, path: ZPath): boolean {
    const places = [this.comparison?.left.place, this.comparison?.right.place];
    const isMeant = places.some(
      (one) => one?.connectionId === connectionId && isWithin(path, one.path),
    );
    const stat = this.ports.sessions.get(connectionId)?.model.peekStat(path);
    const seen = this.comparedAt.get(connectionId);
    if (!isMeant || !stat || seen === undefined) return false;
    return stat.mzxid > seen || stat.pzxid > seen;
  }

  /** The past cannot be changed, and a read-only connection tells so when it is tried. */
  private canChange(side: Side | undefined): boolean {
    const { place } = side ?? {};
    return place !== undefined && this.ports.targetOf(place.connectionId)?.moment === undefined;
  }

  private async setContext(): Promise<void> {
    const { left, right } = this.comparison ?? {};
    const keys = {
      [ContextKeys.hasChanges]: this.comparison !== undefined,
      [ContextKeys.canChangeLeft]: this.canChange(left),
      [ContextKeys.canChangeRight]: this.canChange(right),
    };
    for (const [key, value] of Object.entries(keys)) {
      await vscode.commands.executeCommand('setContext', key, value);
    }
  }
}

/** Without a label a screen reader would say only that it is one. */
function checkbox(label: string, isTicked: boolean): NonNullable<vscode.TreeItem['checkboxState']> {
  return { state: isTicked ? Checked : Unchecked, accessibilityInformation: { label } };
}

function swapped({ left, right, ...difference }: Difference): Difference {
  return { ...difference, left: right, right: left };
}
