import { writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect } from 'vitest';
import type { ZkClient } from '../../../src/zk/api/client';
import { HadoopCluster, SESSION_MS } from '../../tools/applications/hadoop';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { closeAll, connected } from '../engineSupport';
import { zkwInProcess, zkwUndo } from '../zkwProcess';
import { Diagnosis, eventually } from './diagnosis';
import { IS_RECORDING, Recorder, SMALL_LOG } from './recorder';

const FIXTURES = join(import.meta.dirname, '../../fixtures');
const CONSENT = ['--force', '--allow-data-loss'];

/** HBase or Hadoop on its own ZooKeeper. With `ZKW_RECORD=1`, it writes the unit tests' fixtures. */
export class HadoopScene {
  readonly diagnosis: Diagnosis;
  readonly #recorder: Recorder;

  private constructor(
    private readonly program: string,
    readonly server: ZkServer,
    readonly client: ZkClient,
    readonly cluster: HadoopCluster,
  ) {
    this.diagnosis = new Diagnosis(client, program.toLowerCase());
    this.#recorder = new Recorder(server);
  }

  static async start(program: 'HBase' | 'Hadoop'): Promise<HadoopScene> {
    const server = await startStandalone({ tickTime: SESSION_MS / 20, ...SMALL_LOG });
    const cluster = await HadoopCluster.create(program, server.connectString);
    return new HadoopScene(
      program,
      server,
      (await connected(server.connectString)).client,
      cluster,
    );
  }

  zkw(command: string, ...args: string[]): ReturnType<typeof zkwInProcess> {
    return zkwInProcess([command, this.server.connectString, ...args]);
  }

  /** Runs a step of the program's client once. */
  async run(step: string): Promise<void> {
    expect(await this.cluster.ask(step), step).toBe('ok');
  }

  waitForReply(step: string, reply = 'ok'): Promise<void> {
    return eventually(async () => expect(await this.cluster.ask(step)).toBe(reply));
  }

  /** Expects `zkw check` to pass, and to claim no more than it saw. */
  async expectScopedVerdict(...args: string[]): Promise<void> {
    const { code, stdout } = await this.zkw('check', ...args);
    expect(stdout).toContain('ZooKeeper is working.');
    expect(stdout.split('\n')[0]).not.toContain(this.program);
    expect(code).toBe(0);
  }

  /** Expects a log with a refused connection to one of the program's daemons to blame nobody. */
  async expectNoBlame(name: string, log: string): Promise<void> {
    expect.soft(log, log).toMatch(/ConnectException: .*Connection refused/);
    const file = join(this.cluster.directory, `${name}.log`);
    await writeFile(file, log);
    const { stdout } = await zkwInProcess(['check', '--log', file]);
    expect.soft(stdout, stdout).toContain('It has no error that mentions ZooKeeper.');
    await this.recordLog(name, log);
  }

  async recordLog(name: string, log: string): Promise<void> {
    const text = log.replaceAll(new RegExp(`${hostname()}/[\\d.]+`, 'g'), 'localhost/127.0.0.1');
    if (IS_RECORDING) await writeFile(join(FIXTURES, `logs/${name}.log.gz`), gzipSync(text));
  }

  /** Expects a guard to refuse a command line such as `rm /a`. */
  async expectRefusal(line: string, effect: RegExp): Promise<void> {
    const [command = '', ...args] = line.split(' ');
    const { code, stderr } = await this.zkw(command, ...args);
    expect([code, stderr]).toEqual([2, expect.stringMatching(effect)]);
    expect(stderr).not.toContain('state-store');
  }

  /** Makes a guarded change, runs `meanwhile`, and undoes the change. */
  async changeAndUndo(line: string, meanwhile?: () => Promise<unknown>): Promise<void> {
    await this.expectRefusal(line, /Undo restores values, but not versions/);
    const [command = '', ...args] = line.split(' ');
    expect(await this.zkw(command, ...args, ...CONSENT)).toMatchObject({ code: 0 });
    await meanwhile?.();
    const { code, stderr } = await zkwUndo([this.server.connectString, ...CONSENT]);
    expect(code, stderr).toBe(0);
  }

  /** Labels the tree at a zxid, by default the latest, with the rule that must fire at a path. */
  async label(event: string, rule?: string, path = '', at?: bigint): Promise<void> {
    const required = rule === undefined ? [] : [{ rule, path, mentions: [] }];
    await this.#recorder.mark(event, { required, ...(at ? { zxid: `0x${at.toString(16)}` } : {}) });
  }

  async stop(): Promise<void> {
    await this.cluster.remove();
    await closeAll();
    await this.server.kill();
    await this.#recorder.save(this.program.toLowerCase());
    await this.server.stop();
  }
}
