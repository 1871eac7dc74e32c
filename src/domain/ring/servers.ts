import * as l10n from '@vscode/l10n';
import { isObject } from '../membership/json';
import type { Server } from '../placement/types';

type FieldType = 'string' | 'number' | 'boolean';
const FIELDS: ReadonlyMap<string, FieldType> = new Map<keyof Server, FieldType>([
  ['address', 'string'],
  ['weight', 'number'],
  ['name', 'string'],
  ['id', 'number'],
  ['down', 'boolean'],
  ['zone', 'string'],
]);

/**
 * A server from parsed JSON, or what is wrong with its form. Values are checked against the preset
 * when it gets them.
 */
export function parseServer(value: unknown): Server | string {
  if (!isObject(value)) return l10n.t('not an object');
  if (!Object.hasOwn(value, 'address')) return l10n.t('no "address"');
  for (const [name, one] of Object.entries(value)) {
    const type = FIELDS.get(name);
    if (type === undefined) return l10n.t('unknown field {0}', JSON.stringify(name.slice(0, 40)));
    if (typeof one !== type) return wrongType(name, type);
  }
  return value as unknown as Server;
}

function wrongType(name: string, type: FieldType): string {
  switch (type) {
    case 'string':
      return l10n.t('"{0}" must be a string', name);
    case 'number':
      return l10n.t('"{0}" must be a number', name);
    case 'boolean':
      return l10n.t('"{0}" must be true or false', name);
  }
}

/** The servers in parsed JSON, or the first thing that is wrong with its form. */
export function parseServerList(value: unknown): Server[] | string {
  if (!Array.isArray(value))
    return l10n.t('Not a list of servers such as [{"address":"10.0.1.1:11211"}]');
  const servers: Server[] = [];
  for (const [index, one] of (value as unknown[]).entries()) {
    const server = parseServer(one);
    if (typeof server === 'string') return l10n.t('Server {0}: {1}', index + 1, server);
    servers.push(server);
  }
  return servers;
}
