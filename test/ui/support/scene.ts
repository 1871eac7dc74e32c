import type { Locator } from 'playwright-core';
import { TestRunner } from 'vitest';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import { startStandalone } from '../../tools/zookeeper/server.mjs';
import type { ZkServer } from '../../tools/zookeeper/zkServer.mjs';
import { openWorkbench, type OpenOptions } from './openWorkbench';
import type { Workbench } from './workbench';

/** A connection as stored in the settings. */
export interface SavedConnection {
  readonly id: string;
  readonly name?: string;
  readonly connectString: string;
  readonly readOnly?: boolean;
  readonly production?: boolean;
  readonly auth?: 'none' | 'digest';
}

/** A VS Code window, a dedicated ZooKeeper server, and a kazoo client for external changes. */
export interface Scene {
  readonly server: ZkServer;
  readonly kazoo: Kazoo;
  readonly workbench: Workbench;
  close(): Promise<void>;
}

export interface SceneOptions extends Omit<OpenOptions, 'settings'> {
  /** Creates the initial znodes. */
  readonly data?: (kazoo: Kazoo) => Promise<unknown>;
  /** The saved connections. Defaults to just *Local*. */
  readonly connections?: (
    server: ZkServer,
  ) => readonly SavedConnection[] | Promise<readonly SavedConnection[]>;
  readonly settings?: Readonly<Record<string, unknown>>;
}

/** Returns the default saved connection, *Local*. */
export function local({ connectString }: { readonly connectString: string }): SavedConnection {
  return { id: 'local', name: 'Local', connectString, readOnly: false };
}

const onlyLocal = (server: { readonly connectString: string }): SavedConnection[] => [
  local(server),
];

/** Starts the server, client and window. The extension's view is open, with nothing connected. */
export async function openScene(options: SceneOptions = {}): Promise<Scene> {
  const { data, connections = onlyLocal, settings, ...open } = options;
  const cleanups: (() => Promise<unknown>)[] = [];
  const close = async (): Promise<void> => {
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
  };

  try {
    const server = await startStandalone();
    cleanups.push(() => server.stop());
    // A long timeout keeps this session alive through the outages that tests simulate.
    const kazoo = await startKazoo(server.connectString, { timeoutSeconds: 40 });
    cleanups.push(() => kazoo.close());
    const loaded = data?.(kazoo);
    const saved = await connections(server);
    const all = { 'zookeeperWorkbench.connections': saved, ...settings };
    const workbench = await openWorkbench({ ...open, settings: all });
    cleanups.push(() => workbench.close());
    await loaded;
    await workbench.openContainer();
    // The rows show that the extension is active. Until then, VS Code opens its files as plain
    // text.
    for (const { id, name = id } of saved) await workbench.row(name).waitFor();
    return { server, kazoo, workbench, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** A connection's row while it is closed, and while it is open. */
function connectionRows(workbench: Workbench, name: string): { closed: Locator; open: Locator } {
  const row = workbench.row(name);
  return {
    closed: row.filter({ hasText: 'not connected' }),
    open: row.filter({ hasNotText: 'not connected' }),
  };
}

/** Clicks a closed connection's row, and waits for its znode `child`. */
export async function connect(
  workbench: Workbench,
  name = 'Local',
  child = 'zookeeper',
): Promise<void> {
  const wasOpen = (await connectionRows(workbench, name).open.count()) > 0;
  // A connection that has just been opened expands by itself.
  await (wasOpen ? workbench.sideBar.expand(name) : workbench.sideBar.click(name));
  await workbench.sideBar.rowByPath(name, child);
}

/**
 * Disconnects a connection if it is open. Waits until its row says so, because the rows below it
 * move at that moment, and a click meant for one of them would hit another.
 */
export async function disconnect(workbench: Workbench, name = 'Local'): Promise<void> {
  const { closed, open } = connectionRows(workbench, name);
  if ((await open.count()) > 0) await workbench.inlineAction(open, 'Disconnect');
  await closed.waitFor();
}

/** Disconnects every connection that earlier tests left open. */
export async function disconnectAll(workbench: Workbench): Promise<void> {
  // The list is virtualized, so expanded rows could hide a connection.
  await workbench.sideBar.collapseAll();
  for (const { level, label } of await workbench.sideBar.rows()) {
    if (level === 1) await disconnect(workbench, label);
  }
}

/** Whether this run includes a feature's tests; see `UI_FEATURES`. */
export const isSelected = (feature: string): boolean => TestRunner.matchesTags([feature]);
