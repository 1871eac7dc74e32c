import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { delimiter } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { cached } from '../cache.mjs';
import { ensureZooKeeper } from '../zookeeper/install.mjs';
import { QUICK_JVM } from '../zookeeper/prepare.mjs';
import { createDirectory, Service } from './service';

const JARS = ['curator-client', 'curator-framework', 'curator-recipes', 'guava'].map(
  (name) => `/usr/share/java/${name}.jar`,
);

/** `upgrade` asks for the write lock while it holds the read lock, which is a deadlock. */
export type Recipe = 'mutex' | 'semaphore' | 'upgrade';

/** Compiles one of the Curator clients in this folder, and returns the command that runs it. */
export async function curatorCommand(
  name: 'Caches' | 'Contender' | 'Queues' | 'Workload',
): Promise<string[]> {
  const source = fileURLToPath(new URL(`${name}.java`, import.meta.url));
  const { javaPath, classPathJars } = await ensureZooKeeper();
  const jars = [...classPathJars, ...JARS].join(delimiter);
  const classes = await cached(
    `curator-${name}`,
    await readFile(source, 'utf8'),
    'the Curator client',
    (folder) => promisify(execFile)('javac', ['-d', folder, '-cp', jars, source]),
  );
  return [javaPath, '-Xmx48m', ...QUICK_JVM, '-cp', classes + delimiter + jars, name];
}

/** A process that acquires a Curator lock and holds it until it is stopped. */
export class Contender extends Service {
  /** Resolves once it is connected, which may be before it has the lock. */
  static async start(zooKeeper: string, recipe: Recipe, path: string): Promise<Contender> {
    const command = [...(await curatorCommand('Contender')), zooKeeper, recipe, path];
    const contender = new Contender(await createDirectory());
    await contender.launch(command, async () => (await contender.readSessionId()) !== undefined);
    return contender;
  }

  /** Returns its session ID in hex, without a prefix. */
  async readSessionId(): Promise<string | undefined> {
    return /^session (\w+)\n/m.exec(await readFile(this.logFile, 'utf8'))?.[1];
  }

  async hasLock(): Promise<boolean> {
    return /^acquired$/m.test(await readFile(this.logFile, 'utf8'));
  }
}

/** A process that keeps ZooKeeper busy with Curator's recipes, or registers instances of a service. */
export class Workload extends Service {
  static async start(zooKeeper: string, role: 'work' | 'register'): Promise<Workload> {
    const command = [...(await curatorCommand('Workload')), zooKeeper, role];
    const workload = new Workload(await createDirectory());
    const isReady = async () => /^ready$/m.test(await readFile(workload.logFile, 'utf8'));
    await workload.launch(command, isReady);
    return workload;
  }
}

/** A process that follows `/billing/config` with a `TreeCache`, a `CuratorCache` and a `SharedValue`. */
export class Caches extends Service {
  static async start(zooKeeper: string): Promise<Caches> {
    const command = [...(await curatorCommand('Caches')), zooKeeper];
    const caches = new Caches(await createDirectory());
    await caches.launch(command, async () => (await caches.read()) !== undefined);
    return caches;
  }

  /** Returns what the three believe, such as `{rate=1} {rate=1} 1`. */
  async read(): Promise<string | undefined> {
    return (await readFile(this.logFile, 'utf8')).match(/(?<=^caches ).*/gm)?.at(-1);
  }
}
