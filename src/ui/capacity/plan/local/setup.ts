import * as l10n from '../../../../base/l10n';
import { relativeFolder } from '../../../../domain/capacity/config/common/inside';
import {
  cfgNumber,
  parseZooCfg,
  type ZooCfg,
} from '../../../../domain/capacity/config/common/zooCfgParse';
import { problem, type Problem, type Result } from '../../../../domain/common/problem';
import {
  addressesOf,
  readServerEntry,
  type ServerEntry,
} from '../../../../domain/common/serverLine';
import { isLocalhost } from '../../../../domain/znodes/connection/loopback';

/** A local server, defined by a folder that contains its `zoo.cfg`. */
export interface LocalServer {
  readonly folder: string;
  readonly id: string;
  readonly port: number;
  /** Data directories relative to `folder`, with the snapshot directory first. */
  readonly dataDirs: readonly string[];
  /** The `server.N` entries in its config. Empty for a standalone server. */
  readonly members: readonly ServerEntry[];
}

/**
 * Parses and validates a server's `zoo.cfg`. `id` is the content of its `myid` file, or empty if
 * there is none. `name` stands for the file in messages.
 */
export function parseLocalServer(
  text: string,
  folder: string,
  id: string,
  name = folder,
): Result<LocalServer> {
  const cfg = parseZooCfg(text);
  if (!isLoopbackOnly(cfg)) {
    const message = l10n.t('{0} was not started: not all of its ports are on 127.0.0.1.', name);
    return [problem('notLoopback', '', message)];
  }

  const dataDirs = ['dataDir', 'dataLogDir'].flatMap((key) => getValues(cfg, key));
  if (dataDirs.length === 0 || !dataDirs.every(relativeFolder)) return dataElsewhere(name);

  const members = parseServerEntries([...cfg.values].map(([key, { value }]) => [key, value]));
  const own = members.find((member) => String(member.id) === id);
  const port = own?.line.clientPort ?? cfgNumber(cfg, 'clientPort');
  if (port !== undefined) return { folder, id, port, dataDirs, members };

  const message = l10n.t('{0} was not started: it does not specify a client port.', name);
  return [problem('noPort', '', message)];
}

export const dataElsewhere = (name: string): Problem[] => [
  problem(
    'dataElsewhere',
    '',
    l10n.t('{0} was not started: its data is not in a folder next to it.', name),
  ),
];

/** Extracts the valid `server.N` entries from config key-value pairs. */
export const parseServerEntries = (pairs: Iterable<readonly [string, string]>): ServerEntry[] =>
  [...pairs].flatMap(([key, value]) => {
    const entry = readServerEntry(key, value);
    return entry === undefined || entry === 'unreadable' ? [] : [entry];
  });

/**
 * Returns the servers listed in the first server's config (or just that server if it is
 * standalone), sorted by port. Folders of removed servers may still be on disk, and starting them
 * would form a second ensemble.
 */
export function currentServers(servers: readonly LocalServer[]): LocalServer[] {
  const sorted = [...servers].sort((a, b) => a.port - b.port);
  const members = sorted[0]?.members ?? [];
  return members.length === 0
    ? sorted.slice(0, 1)
    : sorted.filter((server) => members.some(({ id }) => String(id) === server.id));
}

/**
 * Returns every value of a key. ZooKeeper treats a key with an escaped space as the same key, and
 * which duplicate wins is unpredictable.
 */
const getValues = ({ entries }: ZooCfg, key: string): string[] =>
  entries.flatMap((entry) => (entry.key === key ? [entry.value] : []));

/** Whether every port that the server opens is bound to loopback. */
function isLoopbackOnly(cfg: ZooCfg): boolean {
  // These settings can open addresses that this file doesn't list.
  if (cfg.values.has('dynamicConfigFile')) return false;
  if (!getValues(cfg, 'quorumListenOnAllIPs').every((value) => /^false$/i.test(value))) {
    return false;
  }

  const hosts = cfg.entries.flatMap(({ key, value }) => {
    const read = readServerEntry(key, value);
    if (read === undefined) return [];
    if (read === 'unreadable') return [undefined];

    const { line } = read;
    return [
      ...addressesOf(line).map(({ host }) => host),
      ...(line.clientPort === undefined ? [] : [line.clientHost]),
      ...(line.secureClientPort === undefined ? [] : [line.secureClientHost]),
    ];
  });
  const admin = getValues(cfg, 'admin.enableServer');
  const isAdminOff = admin.length > 0 && admin.every((value) => value === 'false');
  const keys = [
    ...(cfg.values.has('clientPort') ? ['clientPortAddress'] : []),
    ...(cfg.values.has('secureClientPort') ? ['secureClientPortAddress'] : []),
    ...(isAdminOff ? [] : ['admin.serverAddress']),
    ...(cfg.values.has('metricsProvider.className') ? ['metricsProvider.httpHost'] : []),
  ];
  const addresses = keys.flatMap((key) => {
    const values = getValues(cfg, key);
    return values.length === 0 ? [undefined] : values;
  });
  return [...hosts, ...addresses].every((host) => host !== undefined && isLocalhost(host));
}
