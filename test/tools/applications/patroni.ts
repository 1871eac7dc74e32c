import { execFile } from 'node:child_process';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '../zookeeper/ports.mjs';
import { createDirectory, Service } from './service';

const run = promisify(execFile);

const VERSIONS = '/usr/lib/postgresql';
/** PostgreSQL refuses to run as root. */
const isRoot = process.getuid?.() === 0;
const AS_POSTGRES = ['setpriv', '--reuid=postgres', '--regid=postgres', '--clear-groups'];

/** A Patroni member and its PostgreSQL, on loopback ports. */
export class PatroniMember extends Service {
  readonly name: string;
  /** Also configures `patronictl`. */
  readonly configFile: string;
  readonly #ports: { api: number; sql: number };

  /** Prepares a member without starting it. */
  static async create(zooKeeper: string, scope: string, name: string): Promise<PatroniMember> {
    const directory = await createDirectory();
    const [api = 0, sql = 0] = await freePorts(2);
    const [version = ''] = await readdir(VERSIONS);
    const listen = (port: number) => ({
      listen: `127.0.0.1:${port}`,
      connect_address: `127.0.0.1:${port}`,
    });
    const config = {
      scope,
      name,
      zookeeper: { hosts: [zooKeeper] },
      restapi: listen(api),
      bootstrap: {
        dcs: {
          ttl: 20,
          loop_wait: 2,
          retry_timeout: 8,
          maximum_lag_on_failover: 1_048_576,
          // The primary keeps no WAL for a stopped replica.
          postgresql: { use_slots: false, parameters: { wal_keep_size: '16MB' } },
        },
        initdb: ['no-sync'],
      },
      postgresql: {
        ...listen(sql),
        data_dir: join(directory, 'data'),
        pgpass: join(directory, 'pgpass'),
        bin_dir: join(VERSIONS, version, 'bin'),
        basebackup: [{ checkpoint: 'fast' }, 'no-sync'],
        pg_hba: ['host all all 127.0.0.1/32 trust', 'host replication all 127.0.0.1/32 trust'],
        authentication: {
          superuser: { username: 'postgres', password: 'test' },
          replication: { username: 'replicator', password: 'test' },
        },
        parameters: { unix_socket_directories: '', shared_buffers: '16MB', fsync: 'off' },
      },
    };
    const member = new PatroniMember(directory, name, { api, sql });
    await writeFile(member.configFile, JSON.stringify(config));
    if (isRoot) await run('chown', ['-R', 'postgres:', directory]);
    return member;
  }

  private constructor(directory: string, name: string, ports: { api: number; sql: number }) {
    super(directory);
    this.name = name;
    this.configFile = join(directory, 'patroni.yml');
    this.#ports = ports;
  }

  /** Starts Patroni and waits until PostgreSQL runs, in either role. */
  start(): Promise<void> {
    return this.launch(
      [...(isRoot ? AS_POSTGRES : []), 'patroni', this.configFile],
      async () => (await fetch(`http://127.0.0.1:${this.#ports.api}/health`)).ok,
    );
  }

  /** Runs SQL and returns its rows, a line each. */
  async query(sql: string): Promise<string> {
    const url = `postgresql://postgres@127.0.0.1:${this.#ports.sql}/postgres`;
    return (await run('psql', ['--no-psqlrc', '-At', '-c', sql, url])).stdout.trim();
  }

  /** Kills Patroni and stops PostgreSQL without a checkpoint, as a power failure does. */
  async crash(): Promise<void> {
    await this.stop('SIGKILL');
    const pidFile = await readFile(join(this.directory, 'data/postmaster.pid'), 'utf8').catch(
      () => '',
    );
    if (pidFile) process.kill(Number.parseInt(pidFile, 10), 'SIGQUIT');
  }

  override async remove(): Promise<void> {
    await this.crash();
    await super.remove();
  }
}
