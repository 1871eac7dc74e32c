import { execFile } from 'node:child_process';
import { dirname, isAbsolute, relative } from 'node:path';
import { promisify } from 'node:util';
import { leavesFolder } from '../../../domain/config/inside';
import type { CommandLine } from '../../../zk/local/programs';
import { realPathOf } from '../../workspaceFiles';

const execute = promisify(execFile);
const LIMIT_MS = 20_000;
const MOST_BYTES = 10_000_000;

export interface ComposeCheck {
  /** Where something may reach beyond loopback or the file's folder: `services.zk1.privileged`. */
  readonly problem?: string;
  /** The ports of this machine that lead to ZooKeeper's. */
  readonly clientPorts: readonly number[];
  /** The ports that its own containers hold now; they outlive the task that started them. */
  readonly held: readonly number[];
}

type Fields = Readonly<Record<string, unknown>>;

/** All else is refused: compose learns new ways out of a container with time. */
const TOP = /^(name|version|services|networks|volumes|x-.*)$/;
const SERVICE = new RegExp(
  `^(${[
    ...['annotations', 'cap_drop', 'command', 'container_name', 'cpu.*', 'depends_on', 'deploy'],
    ...['entrypoint', 'environment', 'expose', 'healthcheck', 'hostname', 'image', 'init'],
    ...['labels', 'logging', 'mem_.*', 'memswap_limit', 'networks', 'pids_limit', 'platform'],
    ...['ports', 'profiles', 'pull_policy', 'read_only', 'restart', 'stdin_open'],
    ...['stop_grace_period', 'stop_signal', 'tmpfs', 'tty', 'ulimits', 'user', 'volumes'],
    ...['working_dir', 'x-.*'],
  ].join('|')})$`,
);
const NETWORK = /^(name|ipam|internal|labels)$/;
const VOLUME = /^(name|labels)$/;
const CLIENT_PORT = 2181;

/**
 * Has compose read its files, with what they include, extend and say in other ways of YAML.
 * @param compose with the files as arguments
 * @param file the first of them
 */
export async function checkCompose(
  { program, args }: CommandLine,
  file: string,
): Promise<ComposeCheck> {
  const options = { cwd: dirname(file), timeout: LIMIT_MS, maxBuffer: MOST_BYTES };
  const { stdout } = await execute(program, [...args, 'config', '--format', 'json'], options);
  const config = fieldsOf(JSON.parse(stdout));
  const services = Object.entries(fieldsOf(config['services'])).map(
    ([name, value]) => [`services.${name}`, fieldsOf(value)] as const,
  );
  const ports = services.flatMap(([place, service]) =>
    listOf(service['ports']).map((port) => ({ place: `${place}.ports`, ...portOf(port) })),
  );
  const mounts = services.flatMap(([place, service]) =>
    listOf(service['volumes']).map(async (mount) =>
      (await staysInside(mount, dirname(file))) ? undefined : `${place}.volumes`,
    ),
  );
  const problem =
    strange(config, TOP, '') ??
    strangeIn(config, 'networks', NETWORK) ??
    strangeIn(config, 'volumes', VOLUME) ??
    strangeIn(config, 'services', SERVICE) ??
    ports.find(({ published }) => published === undefined)?.place ??
    (await Promise.all(mounts)).find((place) => place !== undefined);
  const clientPorts = ports.flatMap(({ target, published = 0 }) =>
    target === CLIENT_PORT ? [published] : [],
  );
  const { stdout: containers } = await execute(
    program,
    [...args, 'ps', '--format', 'json'],
    options,
  ).catch(() => ({ stdout: '' })); // starting them will say why
  const held = [...containers.matchAll(/"PublishedPort":\s*(\d+)/g)].map(([, port]) =>
    Number(port),
  );
  return { clientPorts, held, ...(problem === undefined ? {} : { problem }) };
}

/** Published is undefined where it isn't on loopback, or docker chooses it. */
function portOf({ host_ip: host, published, target }: Fields): {
  readonly target: unknown;
  readonly published: number | undefined;
} {
  const isKnown = host === '127.0.0.1' && /^\d{1,5}$/.test(String(published));
  return { target, published: isKnown ? Number(published) : undefined };
}

/** Links of the repository are followed: they may lead anywhere. */
async function staysInside({ type, source }: Fields, folder: string): Promise<boolean> {
  if (type !== 'bind') return type === 'volume' || type === 'tmpfs';
  const below = relative(folder, String(source));
  if (isAbsolute(below) || /^\.\.(?:[/\\]|$)/.test(below)) return false;
  return !(await leavesFolder(folder, below.replaceAll('\\', '/'), realPathOf));
}

function strangeIn(config: Fields, part: string, known: RegExp): string | undefined {
  const entries = Object.entries(fieldsOf(config[part]));
  return entries
    .map(([name, value]) => strange(fieldsOf(value), known, `${part}.${name}.`))
    .find((problem) => problem !== undefined);
}

/** The place of a key that is not among the known ones; the usual drivers may be named. */
function strange(fields: Fields, known: RegExp, place: string): string | undefined {
  const isUsual = (key: string): boolean =>
    key === 'driver' && ['bridge', 'local'].includes(String(fields[key]));
  const key = Object.keys(fields).find((one) => !known.test(one) && !isUsual(one));
  return key === undefined ? undefined : place + key;
}

const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null ? (value as Fields) : {};
const listOf = (value: unknown): Fields[] => (Array.isArray(value) ? value.map(fieldsOf) : []);
