import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { summarizePaths } from '../../../domain/znodes/displayName';
import type { ZPath } from '../../../domain/znodes/path';
import type { Session, Sessions } from '../../../zk/sessions';
import type { PickItem, Prompter } from '../prompts/prompter';
import { formatTargetName, type WriteTarget, type ConnectionLookup } from './target';
import { isSameLocation, toZnodeLocation, type ZnodeLocation } from './znodeLocation';

/** The znode that a command applies to, with its open session. */
export interface ZnodeContext {
  readonly session: Session;
  readonly path: ZPath;
  readonly target: WriteTarget;
}

export interface SelectionSources {
  readonly sessions: Pick<Sessions, 'get'>;
  readonly connections: ConnectionLookup;
  /** The tree's selection while the view is visible. The focused item may not be part of it. */
  readonly selected: () => readonly ZnodeLocation[];
  /** The znode in the active editor. */
  readonly edited: () => ZnodeLocation | undefined;
  readonly ui: Pick<Prompter, 'pick'>;
}

/**
 * The marker that the tree's keybindings pass in `args`, followed by the focused item. The arrow
 * keys move the focus without changing the selection.
 */
export const SELECTION = 'selection';

/** Follows a focused item that was looked up after a refresh. The focus may have moved meanwhile. */
export const RESTORED = 'restored';

/** Whether a command's arguments name a row that may not be the one that the user meant. */
export const isRestored = (args: readonly unknown[]): boolean => args.flat().includes(RESTORED);

/** The refusal of a command whose row is not known for sure. */
export const refreshingError = (): UserError =>
  new UserError(l10n.t('That row was being refreshed or no longer exists. Try again.'));

/**
 * Determines which znodes a command applies to. A menu passes the tree item or document, and a tree
 * keybinding passes the focused item. The Command Palette passes nothing, so the user is prompted
 * if the editor and the tree show different znodes.
 */
export class ZnodeSelection {
  constructor(private readonly context: SelectionSources) {}

  /**
   * Resolves all znodes that a command applies to. The result is never empty.
   * @param args the command's arguments
   * @throws `UserError` if no znode is selected, or the clicked row is gone
   */
  async resolveAll(args: readonly unknown[]): Promise<readonly ZnodeLocation[]> {
    const selected = this.context.selected();
    const locations = await this.choose(args, selected);
    const [focused] = locations;
    // If the focused item is selected, a keybinding applies to the whole selection.
    const isSelected = selected.some((location) => focused && isSameLocation(location, focused));
    return isKeybinding(args[0]) && isSelected ? selected : locations;
  }

  /**
   * Resolves a single znode. In a multi-selection, that is the clicked or focused item.
   * @throws `UserError` if no znode is selected, or the clicked row is gone
   */
  async resolveOne(args: readonly unknown[]): Promise<ZnodeLocation> {
    const [location] = await this.choose(
      args.map((arg, i) => (i === 0 ? arg : undefined)),
      this.context.selected().slice(0, 1),
    );
    if (!location) throw this.noSelectionError();
    return location;
  }

  /** Like `resolveOne`, but also returns the session. Throws if the connection is closed. */
  async resolveContext(args: readonly unknown[]): Promise<ZnodeContext> {
    const { connectionId, path } = await this.resolveOne(args);
    const target = this.context.connections.find(connectionId) ?? { name: connectionId };
    return { session: requireSession(this.context, connectionId), path, target };
  }

  /**
   * Returns the connection that a command applies to, or undefined if the editor and the tree
   * disagree.
   */
  connectionId([clicked]: readonly unknown[]): string | undefined {
    const given = toZnodeLocation(clicked);
    if (given) return given.connectionId;

    const [first, second] = getConnectionIds([...this.edited(clicked), ...this.context.selected()]);
    return second === undefined ? first : undefined;
  }

  /** Returns the selected znode and the edited one, if any, without prompting. */
  get current(): readonly ZnodeLocation[] {
    return [...this.context.selected().slice(0, 1), ...this.edited(undefined)];
  }

  private async choose(
    args: readonly unknown[],
    selected: readonly ZnodeLocation[],
  ): Promise<readonly ZnodeLocation[]> {
    const [clicked] = args;
    const { ui } = this.context;
    const [given] = [args[1], clicked].map(toLocations).filter(({ length }) => length > 0);
    if (given) return given;
    // The focused item is not a znode, for example the "show more" item.
    if (isKeybinding(clicked) && clicked[1] !== undefined) throw this.noSelectionError();
    // Context menus pass two arguments, and both are empty if the tree item has been removed.
    if (args.length > 1) throw refreshingError();

    const edited = this.edited(clicked);
    const [first, ...more] = selected;
    const isSame =
      more.length === 0 && edited.some((location) => first && isSameLocation(location, first));
    const choices = [edited, isSame ? [] : selected].filter(({ length }) => length > 0);
    const [only, other] = choices;
    if (!only) throw this.noSelectionError();
    if (!other) return only;
    return ui.pick({
      title: l10n.t('Which Znode?'),
      placeholder: l10n.t('The editor and the ZooKeeper view show different znodes.'),
      items: [
        this.item(only, l10n.t('in the editor')),
        this.item(other, l10n.t('selected in the ZooKeeper view')),
      ],
    });
  }

  /** Returns the active editor's znode, unless the command came from a tree keybinding. */
  private edited(clicked: unknown): ZnodeLocation[] {
    const location = isKeybinding(clicked) ? undefined : this.context.edited();
    return location ? [location] : [];
  }

  private item(
    locations: readonly ZnodeLocation[],
    where: string,
  ): PickItem<readonly ZnodeLocation[]> {
    const { connections } = this.context;
    const names = getConnectionIds(locations).map((id) =>
      formatTargetName(connections.find(id) ?? { name: id }),
    );
    return {
      label: summarizePaths(locations.map(({ path }) => path)),
      description: `${names.join(', ')} · ${where}`,
      value: locations,
    };
  }

  private noSelectionError(): Error {
    return new UserError(l10n.t('First open a znode or select one in the ZooKeeper view.'));
  }
}

/**
 * Returns the connection's current session, which changes when the connection is reopened.
 * @throws `UserError` if the connection is closed
 */
export function requireSession(
  { sessions, connections }: Pick<SelectionSources, 'sessions' | 'connections'>,
  connectionId: string,
): Session {
  const session = sessions.get(connectionId);
  if (session) return session;

  const { name } = connections.find(connectionId) ?? { name: connectionId };
  throw new UserError(l10n.t('Connect to {0} first.', name));
}

function getConnectionIds(locations: readonly ZnodeLocation[]): string[] {
  return [...new Set(locations.map(({ connectionId }) => connectionId))];
}

function toLocations(argument: unknown): ZnodeLocation[] {
  return [argument].flat().flatMap((item) => toZnodeLocation(item) ?? []);
}

/** Whether the command was invoked by a tree keybinding. */
function isKeybinding(clicked: unknown): clicked is readonly unknown[] {
  return Array.isArray(clicked) && clicked[0] === SELECTION;
}
