import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as vscode from 'vscode';

export const EXTENSION_ID = 'zookeeper-workbench.zookeeper-workbench';

type KazooTools = typeof import('../../tools/oracles/kazoo.mjs');
type ProxyTools = typeof import('../../tools/zookeeper/proxy.mjs');
type ServerTools = typeof import('../../tools/zookeeper/server.mjs');
export type Kazoo = Awaited<ReturnType<KazooTools['startKazoo']>>;
export type ZkServer = Awaited<ReturnType<ServerTools['startStandalone']>>;

export function extension(): vscode.Extension<unknown> {
  const found = vscode.extensions.getExtension(EXTENSION_ID);
  if (!found) throw new Error(`${EXTENSION_ID} is not there.`);
  return found;
}

/**
 * Imports a test tool at run time. The tools locate files relative to themselves, so they cannot be
 * bundled.
 */
async function load<T>(path: string): Promise<T> {
  const url = pathToFileURL(join(extension().extensionPath, 'test/tools', path));
  return (await import(url.href)) as T;
}

/** Starts a proxy that can cut the connections to a server. */
export async function startProxy(server: ZkServer) {
  return (await load<ProxyTools>('zookeeper/proxy.mjs')).startProxy(server);
}

interface Running {
  readonly server: ZkServer;
  readonly kazoo: Kazoo;
}

export interface ZooKeeper extends Running {
  stop(): Promise<void>;
}

/**
 * Emptied servers that the next suite can reuse. Global because each test bundle has its own copy
 * of this module.
 */
const idle = ((globalThis as { idleZooKeepers?: Running[] }).idleZooKeepers ??= []);

/** Returns a server for this suite's exclusive use, with a kazoo client connected to it. */
export async function startZooKeeper(): Promise<ZooKeeper> {
  const running = idle.pop() ?? (await start());
  const { kazoo } = running;
  const stop = async (): Promise<void> => {
    for (const name of await kazoo.children('/')) {
      if (name === 'zookeeper') continue;
      // Try a plain delete first: it works even if the ACL denies listing the znode.
      await kazoo.delete(`/${name}`).catch(() => kazoo.delete(`/${name}`, { recursive: true }));
    }

    await kazoo.set('/', '');
    idle.push(running);
  };

  return { ...running, stop };
}

export async function stopZooKeepers(): Promise<void> {
  for (const { server, kazoo } of idle) {
    await kazoo.close();
    await server.stop();
  }
}

async function start(): Promise<Running> {
  const { startStandalone } = await load<ServerTools>('zookeeper/server.mjs');
  const { startKazoo } = await load<KazooTools>('oracles/kazoo.mjs');
  const server = await startStandalone();
  try {
    return { server, kazoo: await startKazoo(server.connectString) };
  } catch (error) {
    await server.stop();
    throw error;
  }
}
