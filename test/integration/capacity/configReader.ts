import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { ensureZooKeeper } from '../../tools/zookeeper/install.mjs';

/** A `zoo.cfg` as ZooKeeper's own parser reads it, with its defaults filled in. */
export interface ParsedConfig {
  readonly servers: readonly { id: number; host: string; role: 'PARTICIPANT' | 'OBSERVER' }[];
  readonly values: Readonly<Record<string, number>>;
}

export interface ConfigReader {
  /** Rejects if ZooKeeper refuses the file. */
  readonly read: (text: string) => Promise<ParsedConfig>;
  readonly stop: () => Promise<void>;
}

/** Starts a JVM that runs `QuorumPeerConfig` on one file after another. */
export async function startConfigReader(): Promise<ConfigReader> {
  const { javaPath, classPathJars } = await ensureZooKeeper();
  const cwd = await mkdtemp(join(tmpdir(), 'zkw-reader-'));
  await writeFile(join(cwd, 'myid'), '1');
  // The hosts file keeps names away from DNS.
  await writeFile(join(cwd, 'hosts'), '127.0.0.1 localhost\n');
  const flags = ['-Xmx128m', '-XX:TieredStopAtLevel=1', '-Djdk.net.hosts.file=hosts'];
  const source = join(import.meta.dirname, 'ReadConfig.java');
  const java = spawn(javaPath, [...flags, '-cp', classPathJars.join(delimiter), source], {
    cwd,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  const closed = once(java, 'close');
  const lines = createInterface({ input: java.stdout })[Symbol.asyncIterator]();

  async function read(text: string): Promise<ParsedConfig> {
    java.stdin.write(`${Buffer.from(text).toString('base64')}\n`);
    for (let line = await lines.next(); !line.done; line = await lines.next()) {
      // ZooKeeper may log to the same stream.
      if (!line.value.startsWith('{')) continue;

      const answer = JSON.parse(line.value) as ParsedConfig | { error: string };
      if ('error' in answer) throw new Error(`ZooKeeper refuses the file: ${answer.error}`);
      return answer;
    }

    throw new Error('The JVM has exited.');
  }

  async function stop(): Promise<void> {
    java.stdin.end();
    await closed;
    await rm(cwd, { recursive: true });
  }

  return { read, stop };
}
