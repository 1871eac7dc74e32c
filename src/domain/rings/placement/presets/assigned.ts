import * as l10n from '@vscode/l10n';
import { crc16, crc32 } from '../hashes/crc';
import { fnv1a32 } from '../hashes/fnv';
import { toHex32, toHex64 } from '../hashes/limbs';
import { murmur2Kafka, murmur3 } from '../hashes/murmur';
import { murmur3x64 } from '../hashes/murmur64';
import { compositeIdHash } from '../hashes/solr';
import { hashTag } from '../hashes/tags';
import { HashRing } from '../lookup/ring';
import { LookupTable } from '../lookup/table';
import type { Preset } from '../types';
import { unownedRing, partitionCells, rangeArcs, slotCells, tokenArcs } from './assignment';
import { choiceOption, number, textValue, integer } from './options';
import {
  type Definition,
  hash32,
  hash64,
  type Input,
  type KeyHash32,
  type PlacementRules,
} from './rules';

const SIGN = 0x80000000;
const partitionsOption = integer(
  'partitions',
  l10n.t('Number of partitions, unless an assignment lists them.'),
  12,
  1,
  1_000_000,
);

function slots(input: Input, key: KeyHash32, count: number): PlacementRules {
  return {
    key,
    answer: (hi) => String(hi % count),
    space: {
      kind: 'lookup',
      build: () => new LookupTable(slotCells(input, count), key.range),
    },
  };
}

function partitions(input: Input, key: KeyHash32): PlacementRules {
  const count = input.assignment?.partitions?.length ?? number(input.options, 'partitions');
  return {
    key,
    answer: (hi) => String(hi % count),
    space: {
      kind: 'lookup',
      build: () => new LookupTable(partitionCells(input, count), key.range),
    },
  };
}

const partitioners: Record<string, KeyHash32> = {
  consistent_random: hash32('crc32', crc32),
  consistent: hash32('crc32', crc32),
  murmur2: hash32('murmur2 (Kafka)', murmur2Kafka, 2 ** 31),
  // Sarama uses the absolute value of the signed hash.
  fnv1a: hash32('fnv1a (Sarama)', (bytes, length) => Math.abs(fnv1a32(bytes, length) | 0), 2 ** 31),
};

/** Converts tokens to ring positions by flipping the sign bit, so the minimum token maps to 0. */
const cassandraToken = hash64('murmur3 (Cassandra)', (bytes, length, out) => {
  murmur3x64(bytes, length, out, true);
  // Long.MIN_VALUE is not a valid token. Cassandra normalizes it to Long.MAX_VALUE.
  if (out[0] === SIGN && out[1] === 0) out.fill(0xffffffff);
  else out[0] = (out[0] ?? 0) ^ SIGN;
});

// Solr's ranges are signed. Flipping the sign bit makes them sort as unsigned numbers.
const solrCompositeId = hash32(
  'compositeId',
  (bytes, length) => (compositeIdHash(bytes, length) ^ SIGN) >>> 0,
);
const solrPlainId = hash32(
  'murmur3 (Solr)',
  (bytes, length) => (murmur3(bytes, length, 0) ^ SIGN) >>> 0,
);
const formatSolrHash = (position: number): string => toHex32(position ^ SIGN);

const about = (
  preset: Omit<Preset, 'weighted' | 'options'> & Partial<Pick<Preset, 'options'>>,
): Preset => ({ weighted: false, options: [], ...preset });

export const assigned: readonly Definition[] = [
  {
    preset: about({
      id: 'redis-cluster',
      program: 'Redis Cluster',
      version: '7.0.15',
      title: l10n.t('Redis Cluster slots'),
      description: l10n.t('CRC-16 of the key or of its {tag}, 16,384 slots.'),
      source: 'Redis Cluster specification; redis-server CLUSTER KEYSLOT',
      status: 'proved',
      picture: 'slots',
      assignment: 'slots',
    }),
    rules: (input) => ({
      ...slots(input, hash32('crc16', crc16, 2 ** 16), 16_384),
      part: (key) => hashTag(key, 'wholeKey'),
    }),
  },
  {
    preset: about({
      id: 'codis',
      program: 'Codis',
      version: '3',
      title: l10n.t('Codis slots'),
      description: l10n.t('CRC-32 of the key or of its {tag}, even an empty one, 1,024 slots.'),
      source: 'CodisLabs/codis pkg/proxy/mapper.go',
      status: 'experimental',
      picture: 'slots',
      assignment: 'slots',
    }),
    rules: (input) => ({
      ...slots(input, hash32('crc32', crc32), 1024),
      part: (key) => hashTag(key, 'nothing'),
    }),
  },
  {
    preset: about({
      id: 'kafka-murmur2',
      program: 'Apache Kafka',
      version: 'Python client 2.0.2',
      title: l10n.t('Kafka default partitioner'),
      description: l10n.t('murmur2 of the key, sign bit cleared, modulo the number of partitions.'),
      options: [partitionsOption],
      source: 'apache/kafka Utils.murmur2, UtilsTest; kafka-python DefaultPartitioner',
      status: 'proved',
      picture: 'slots',
      assignment: 'partitions',
    }),
    rules: (input) => partitions(input, hash32('murmur2 (Kafka)', murmur2Kafka, 2 ** 31)),
  },
  {
    preset: about({
      id: 'librdkafka-consistent',
      program: 'librdkafka',
      version: '2.0.2',
      title: l10n.t('librdkafka partitioner'),
      description: l10n.t(
        "The client's own default is CRC-32, so it disagrees with the Java client. It places empty keys at random.",
      ),
      options: [
        choiceOption(
          'partitioner',
          l10n.t('The "partitioner" setting.'),
          Object.keys(partitioners),
        ),
        partitionsOption,
      ],
      source: 'librdkafka rd_kafka_msg_partitioner_*',
      status: 'proved',
      picture: 'slots',
      assignment: 'partitions',
    }),
    rules: (input) => {
      const name = textValue(input.options, 'partitioner');
      return {
        ...partitions(input, partitioners[name] ?? hash32('crc32', crc32)),
        fallback: 'random',
        skipsEmptyKey: name === 'consistent_random',
      };
    },
  },
  {
    preset: about({
      id: 'solr-compositeid',
      program: 'SolrCloud',
      version: '9.10.1',
      title: l10n.t('Solr compositeId'),
      description: l10n.t('murmur3 of the parts of an id, signed 32-bit ranges of shards.'),
      options: [
        choiceOption('router', l10n.t('The collection’s router.name.'), ['compositeId', 'plain']),
      ],
      source: 'apache/solr CompositeIdRouter.java and its tests',
      status: 'proved',
      picture: 'ranges',
      assignment: 'ranges',
    }),
    rules: (input) => ({
      key: textValue(input.options, 'router') === 'plain' ? solrPlainId : solrCompositeId,
      answer: formatSolrHash,
      formatHash: formatSolrHash,
      space: {
        kind: 'lookup',
        build: () => {
          const arcs = rangeArcs(input);
          return arcs instanceof Array ? arcs : new HashRing(arcs, 'ge');
        },
      },
    }),
  },
  {
    preset: about({
      id: 'cassandra-murmur3',
      program: 'Apache Cassandra',
      version: 'Python driver 3.25',
      title: l10n.t('Cassandra tokens'),
      description: l10n.t(
        'murmur3 x64 with signed tail bytes; a node owns the ranges that end at its tokens.',
      ),
      source: 'apache/cassandra MurmurHash.java; python driver 3.25',
      status: 'proved',
      picture: 'ring',
      assignment: 'tokens',
    }),
    rules: (input) => ({
      key: cassandraToken,
      answer: (hi, lo) => BigInt.asIntN(64, BigInt(`0x${toHex64(hi ^ SIGN, lo)}`)).toString(),
      space: {
        kind: 'lookup',
        build: () => new HashRing(tokenArcs(input) ?? unownedRing(64), 'ge'),
      },
    }),
  },
];
