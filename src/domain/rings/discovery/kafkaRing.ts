/**
 * A Kafka topic's ring: a producer hashes a record's key to a partition, and sends the record to
 * that partition's leader. The znodes are those of Kafka's `ZkData.scala`.
 */

import * as l10n from '../../../base/l10n';
import {
  type ApplicationTree,
  below,
  malformed,
  missing,
} from '../../applications/common/applicationTree';
import { facts, listNames } from '../../applications/common/text';
import {
  type Brokers,
  INTERNAL_TOPICS,
  isGone,
  readAssignment,
  readBrokers,
  readPartition,
  usesKRaft,
} from '../../applications/kafka/read';
import { formatCount } from '../../common/numbers';
import { encodeUtf8 } from '../../common/textCoding';
import { compareNames } from '../../znodes/names';
import { ROOT, type ZPath } from '../../znodes/path';
import { type ApplicationRing, MAX_MEMBERS } from './applicationRing';
import { parseMembers, type RegisteredServer } from './parse';

/** Each partition takes one of a ring's 5,000 watched reads. The rest are for the brokers. */
export const MAX_PARTITIONS = 4_000;

const IN_BROKERS =
  /^(.*?)\/brokers(?:\/ids(?:\/\d+)?|\/topics(?:\/([^/]+)(?:\/partitions(?:\/\d+(?:\/state)?)?)?)?)?$/;

const noRing = (message: string): ApplicationRing => ({ members: [], problems: [], message });

/** Not translated, because it identifies the broker. */
const nameBroker = (id: number): string => `broker ${id}`;

/** Returns the cluster's root and the topic, if any, of a path in Kafka's `brokers` folder. */
export function parseKafkaPath(
  path: ZPath,
): { root: ZPath; topic: string | undefined } | undefined {
  const [, root, topic] = IN_BROKERS.exec(path) ?? [];
  return root === undefined ? undefined : { root: (root || ROOT) as ZPath, topic };
}

/** Lists the topics that have a ring, sorted by name. */
export async function listTopics(root: ZPath, tree: ApplicationTree): Promise<string[]> {
  return (await tree.children(below(root, 'brokers', 'topics')))
    .filter((topic) => !INTERNAL_TOPICS.includes(topic))
    .sort(compareNames);
}

/**
 * Reads the ring of the topic at `<root>/brokers/topics/<name>`. Its members are all registered
 * brokers, even those that lead nothing. A partition without a live leader keeps its keys.
 * @throws {UnreadableZnode} if the topic, the list of brokers or any partition can't be read
 */
export async function readKafkaRing(path: ZPath, tree: ApplicationTree): Promise<ApplicationRing> {
  const { root, topic } = parseKafkaPath(path) ?? {};
  if (root === undefined || topic === undefined) {
    return noRing(l10n.t('Kafka has a ring for each topic. Choose a child of “brokers/topics”.'));
  }

  if (INTERNAL_TOPICS.includes(topic)) {
    return noRing(l10n.t('This topic has no ring: the brokers choose its partitions themselves.'));
  }

  const assignment = await readAssignment(root, topic, tree);
  if (!assignment) throw missing(path);

  const count = assignment.replicas.size;
  if (count > MAX_PARTITIONS) {
    return noRing(
      l10n.t(
        'This topic has {0} partitions. A ring can show at most {1}.',
        formatCount(count),
        formatCount(MAX_PARTITIONS),
      ),
    );
  }

  // Producers take the hash modulo the count, so the numbers must have no gaps.
  const numbers = Array.from({ length: count }, (_, number) => String(number));
  if (count === 0 || !numbers.every((number) => assignment.replicas.has(number))) {
    throw malformed(assignment.path);
  }

  const brokers = await readBrokers(root, tree);
  if (usesKRaft(brokers)) {
    return noRing(l10n.t('Kafka uses KRaft, so its partitions in ZooKeeper may be out of date.'));
  }

  const leaders = await tree.readAll(
    numbers,
    async (number) => (await readPartition(assignment, number, tree))?.leader ?? -1,
  );
  const ids = [...new Set([...brokers.ids, ...leaders.filter((id) => !isGone(id, brokers))])];
  if (ids.length === 0) return noRing(l10n.t('No broker is registered, so writes fail.'));
  if (ids.length > MAX_MEMBERS) {
    return noRing(l10n.t('A ring can show at most {0} brokers.', formatCount(MAX_MEMBERS)));
  }

  ids.sort((a, b) => a - b);
  return {
    members: await tree.readAll(ids, (id) => readBroker(root, id, tree)),
    problems: [],
    program: {
      preset: 'kafka-murmur2',
      options: {},
      assignment: {
        partitions: leaders.map((id) => (isGone(id, brokers) ? null : nameBroker(id))),
      },
    },
    basis: {
      kind: 'hypothetical',
      text: l10n.t(
        'This assumes that your producers use Java’s default partitioner. For librdkafka, choose its algorithm.',
      ),
    },
    keyPrompt: l10n.t('Type a record key to see its partition and broker'),
    caveats: listCaveats(leaders, brokers),
  };
}

/** A broker whose registration is missing or unusable still leads, so it only lacks an address. */
async function readBroker(
  root: ZPath,
  id: number,
  tree: ApplicationTree,
): Promise<RegisteredServer> {
  const path = below(root, 'brokers', 'ids');
  const found = await tree.attempt(() => tree.text(below(path, String(id))));
  const children = found
    ? [{ name: String(id), data: encodeUtf8(found.value), stat: found.stat }]
    : [];
  const [registered] = parseMembers('kafka', { path, children }).members;
  const name = nameBroker(id);
  const { address = name, state = 'unknown', zone } = registered ?? {};
  return { address, name, state, child: '', ...(zone !== undefined && { zone }) };
}

function listCaveats(leaders: readonly number[], brokers: Brokers): string[] {
  const partitions = (test: (leader: number) => boolean): string =>
    listNames(
      leaders.flatMap((leader, number) => (test(leader) ? l10n.t('partition {0}', number) : [])),
    );
  const leaderless = partitions((leader) => leader < 0);
  const orphaned = partitions((leader) => leader >= 0 && isGone(leader, brokers));
  return facts(
    leaderless && l10n.t('No leader, so writes fail: {0}.', leaderless),
    orphaned && l10n.t('The leader is no longer registered: {0}.', orphaned),
    brokers.isKRaftController &&
      l10n.t('The cluster is migrating to KRaft, so the leaders in ZooKeeper may be out of date.'),
  );
}
