import { readFile, rm, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { resolveClassPath } from '../maven.mjs';
import { ensureZooKeeper } from '../zookeeper/install.mjs';
import { freePorts, listens } from '../zookeeper/ports.mjs';
import { QUICK_JVM } from '../zookeeper/prepare.mjs';
import { createDirectory, Service } from './service';

const MAX_ID = 9;
const SETTINGS = [
  'auto.create.topics.enable=false',
  'auto.leader.rebalance.enable=false',
  // A broker then stops without handing over its partitions, as in a crash.
  'controlled.shutdown.enable=false',
  'log.cleaner.enable=false',
  'log.index.size.max.bytes=4096',
  'log.initial.task.delay.ms=0',
  'log.retention.check.interval.ms=500',
  'num.io.threads=2',
  'num.network.threads=1',
];

/** Returns the start of a command that runs Java with Kafka's jars, which it downloads once. */
export async function javaWithKafka(): Promise<string[]> {
  const jars = await resolveClassPath('kafka', new URL('kafka.pom.xml', import.meta.url));
  return [
    (await ensureZooKeeper()).javaPath,
    '-Xmx1g',
    '-Dfile.encoding=UTF-8',
    `-Dlog4j.configuration=${new URL('../zookeeper/log4j.properties', import.meta.url).href}`,
    '-cp',
    jars.join(delimiter),
  ];
}

/** One JVM with Kafka's own clients and any number of its servers, whose IDs run from 1 to 9. */
export class KafkaHost extends Service {
  #ports: number[] = [];
  /** The running servers, and whether each is a broker. */
  readonly #running = new Map<number, boolean>();

  static async start(): Promise<KafkaHost> {
    const java = await javaWithKafka();
    const host = new KafkaHost(await createDirectory());
    host.#ports = await freePorts(MAX_ID + 1);
    const [port = 0] = host.#ports;
    const command = [
      ...java,
      ...QUICK_JVM,
      fileURLToPath(new URL('KafkaHost.java', import.meta.url)),
    ];
    await host.launch([...command, String(port)], () => listens(port));
    return host;
  }

  address(id: number): string {
    return `127.0.0.1:${this.#ports[id]}`;
  }

  readLog(): Promise<string> {
    return readFile(this.logFile, 'utf8');
  }

  /** Runs a command of `KafkaHost.java`. Rejects with Kafka's exception. */
  async run(command: string): Promise<string> {
    const brokers = [...this.#running].flatMap(([id, isBroker]) =>
      isBroker ? this.address(id) : [],
    );
    const response = await fetch(`http://${this.address(0)}`, {
      method: 'POST',
      headers: { connection: 'close' },
      body: `${brokers.join()} ${command}`,
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${command.slice(0, 60)}: ${text}`);
    return text;
  }

  /** Writes a server's `ID.properties`, for its next start. */
  configure(id: number, ...settings: string[]): Promise<void> {
    const own = [
      `broker.id=${id}`,
      `listeners=PLAINTEXT://${this.address(id)}`,
      `log.dirs=data/${id}`,
    ];
    return writeFile(this.#fileOf(id), [...SETTINGS, ...own, ...settings].join('\n'));
  }

  async startServers(...ids: number[]): Promise<void> {
    for (const id of ids) {
      await this.run(`start ${id}`);
      this.#running.set(id, !(await readFile(this.#fileOf(id))).includes('roles=controller'));
    }
  }

  async stopServers(...ids: number[]): Promise<void> {
    for (const id of ids) {
      await this.run(`stop ${id}`);
      this.#running.delete(id);
    }
  }

  /** Stops all servers, newest first, and deletes their data. */
  async reset(): Promise<void> {
    await this.stopServers(...[...this.#running.keys()].reverse());
    await rm(join(this.directory, 'data'), { recursive: true, force: true });
  }

  /** Sends a record per key from a new producer. Returns their partitions, once all are acknowledged. */
  async send(topic: string, keys: readonly string[]): Promise<number[]> {
    return JSON.parse(await this.run(`send ${topic} ${keys.join(' ')}`)) as number[];
  }

  #fileOf(id: number): string {
    return join(this.directory, `${id}.properties`);
  }
}
