import * as l10n from '../../../../base/l10n';
import type { PlacedServer } from '../lookup/points';
import type { Preset, Warning } from '../types';
import { float32Points, libketamaPoints } from './counts';
import { libmemcachedHashes, MD5 } from './hashNames';
import { choiceOption, textValue, tuneHash } from './options';
import { hashedRing, md5Ring, moduloRules } from './ringRules';
import {
  type Definition,
  type Input,
  type KeyHash32,
  type PlacementRules,
  weightOf,
} from './rules';
import { splitHostPort, type VnodePrefix, withoutMemcachedPort } from './vnodes';

const hashOption = choiceOption(
  'hash',
  'MEMCACHED_BEHAVIOR_HASH.',
  Object.keys(libmemcachedHashes),
);

const preset = (
  id: string,
  title: string,
  description: string,
  more: Partial<Preset> = {},
): Preset => ({
  id,
  program: 'libmemcached',
  version: '1.1.4',
  title,
  description,
  options: [hashOption],
  ...(!more.options && { tuning: tuneHash('md5') }),
  source: 'awesomized/libmemcached@374774d src/libmemcached/hosts.cc, hash.cc',
  status: 'proved',
  picture: 'ring',
  weighted: true,
  ...more,
});

const plainName: VnodePrefix = ({ server }) => `${withoutMemcachedPort(server.address)}-`;

/** spymemcached's virtual node name format, which always includes the port. */
const spyName: VnodePrefix = ({ server }) => {
  const { host, port } = splitHostPort(server.address);
  return `/${host}:${port === '' ? '11211' : port}-`;
};

const keyHash = ({ options }: Input): KeyHash32 =>
  libmemcachedHashes[textValue(options, 'hash')] ?? MD5;

/**
 * Generates 100 points per server with the key hash. If any weight exceeds 1, libmemcached switches
 * to weighted MD5 points.
 */
function ketama(input: Input, name: VnodePrefix): PlacementRules {
  const key = keyHash(input);
  if (input.members.some((member) => weightOf(member) > 1)) {
    return md5Ring(key, name, float32Points);
  }

  return hashedRing(key, name, 100, 'first');
}

const MAX_RING_SERVERS = 100;

const warnAboutSize = (members: readonly PlacedServer[]): Warning | undefined =>
  members.length > MAX_RING_SERVERS
    ? {
        code: 'libmemcached.limit',
        message: l10n.t('libmemcached 1.1.4 aborts when a ketama ring has more than 100 servers.'),
      }
    : undefined;

export const libmemcached: readonly Definition[] = [
  {
    preset: preset(
      'libmemcached-ketama',
      'libmemcached ketama',
      l10n.t('MEMCACHED_DISTRIBUTION_CONSISTENT_KETAMA, 100 points per server without weights.'),
    ),
    warn: warnAboutSize,
    rules: (input) => ketama(input, plainName),
  },
  {
    preset: preset(
      'libmemcached-ketama-weighted',
      l10n.t('libmemcached ketama, weighted'),
      l10n.t('MEMCACHED_BEHAVIOR_KETAMA_WEIGHTED: MD5, 160 points per server, weights in float32.'),
      { options: [] },
    ),
    warn: warnAboutSize,
    rules: () => md5Ring(MD5, plainName, float32Points),
  },
  {
    preset: preset(
      'libmemcached-ketama-spy',
      l10n.t('libmemcached ketama for spymemcached'),
      l10n.t('MEMCACHED_DISTRIBUTION_CONSISTENT_KETAMA_SPY: names as spymemcached writes them.'),
    ),
    warn: warnAboutSize,
    rules: (input) => ketama(input, spyName),
  },
  {
    preset: preset(
      'libmemcached-modula',
      'libmemcached modula',
      l10n.t('MEMCACHED_DISTRIBUTION_MODULA, the hash modulo the number of servers.'),
      {
        picture: 'buckets',
        weighted: false,
        instability: 'modulo',
        consistentPreset: 'libmemcached-ketama',
      },
    ),
    rules: (input) => moduloRules(keyHash(input)),
  },
  {
    preset: {
      ...preset(
        'libketama',
        'libketama (last.fm)',
        l10n.t('The original ketama.c: 160 MD5 points per server.'),
        { options: [] },
      ),
      program: 'libketama',
      version: 'RJ/ketama master',
      source: 'RJ/ketama libketama/ketama.c',
    },
    rules: () => md5Ring(MD5, ({ server }) => `${server.address}-`, libketamaPoints),
  },
];
