import * as l10n from '../../../../base/l10n';
import { doublePoints, equal, float32Points } from './counts';
import { MD5, spymemcachedHashes } from './hashNames';
import { choiceOption, integerOption, numberValue, textValue, tuneHash } from './options';
import { hashedRing, md5Ring } from './ringRules';
import { type Definition, type Input, type PlacementRules, weightOf } from './rules';
import { type VnodePrefix, withoutMemcachedPort } from './vnodes';

/** Java and Scala clients keep the ring in a TreeMap, so the last server wins a point collision. */
const last = { tie: 'last' } as const;

function spymemcached({ options, members }: Input): PlacementRules {
  const key = spymemcachedHashes[textValue(options, 'hash')] ?? MD5;
  const compatible = textValue(options, 'format') === 'LIBMEMCACHED';
  const name: VnodePrefix = ({ server }) =>
    `${compatible ? withoutMemcachedPort(server.address) : server.address}-`;
  if (members.some((member) => weightOf(member) !== 1)) {
    return md5Ring(key, name, float32Points, last);
  }

  return key === MD5 ? md5Ring(key, name, equal(160), last) : hashedRing(key, name, 160, 'last');
}

export const java: readonly Definition[] = [
  {
    preset: {
      id: 'spymemcached-ketama',
      program: 'spymemcached',
      version: '2.12.3',
      title: 'spymemcached ketama',
      description: l10n.t('KetamaNodeLocator: 160 points per server named by InetSocketAddress.'),
      options: [
        choiceOption(
          'hash',
          l10n.t('HashAlgorithm of the locator.'),
          Object.keys(spymemcachedHashes),
        ),
        choiceOption(
          'format',
          l10n.t('KetamaNodeKeyFormatter.Format: how virtual nodes are named.'),
          ['SPYMEMCACHED', 'LIBMEMCACHED'],
        ),
      ],
      source: 'dustin/java-memcached-client@fd1447f KetamaNodeLocator, KetamaNodeKeyFormatter',
      status: 'proved',
      picture: 'ring',
      tuning: tuneHash('KETAMA_HASH'),
      weighted: true,
    },
    rules: spymemcached,
  },
  {
    preset: {
      id: 'dubbo-consistent',
      program: 'Apache Dubbo',
      version: '3.3',
      title: 'Dubbo consistenthash',
      description: l10n.t(
        'ConsistentHashLoadBalance: hash.nodes points per provider; weights are ignored.',
      ),
      options: [
        integerOption(
          'hash.nodes',
          l10n.t('Points per provider, rounded down to a multiple of 4.'),
          160,
          4,
          100_000,
        ),
      ],
      source: 'apache/dubbo@324c6255 ConsistentHashLoadBalance.java',
      status: 'proved',
      picture: 'ring',
      virtualNodes: 'hash.nodes',
      weighted: false,
    },
    rules: ({ options }) =>
      md5Ring(
        MD5,
        ({ server }) => server.address,
        equal(Math.floor(numberValue(options, 'hash.nodes') / 4) * 4),
        last,
      ),
  },
  {
    preset: {
      id: 'finagle-ketama',
      program: 'Finagle',
      version: 'twitter/util develop',
      title: 'Finagle memcached ketama',
      description: l10n.t(
        'ConsistentHashingDistributor: 160 MD5 points per server, weights in double.',
      ),
      options: [
        integerOption(
          'weightless',
          l10n.t('Live members with weight 0. They get no points, but the others get more.'),
          0,
          0,
          2_000,
        ),
      ],
      source: 'twitter/util hashing/ConsistentHashingDistributor.scala and its test',
      status: 'publishedVectors',
      picture: 'ring',
      weighted: true,
      names: 'hashed',
    },
    integerWeights: true,
    rules: ({ options }) =>
      md5Ring(
        MD5,
        ({ server }) => `${server.name ?? withoutMemcachedPort(server.address)}-`,
        doublePoints(40, 1e-10, numberValue(options, 'weightless')),
        last,
      ),
  },
];
