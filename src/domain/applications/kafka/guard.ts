import * as l10n from '../../../base/l10n';
import type { Risk } from '../common/hazard';
import {
  type InternalState,
  MAY_DISRUPT,
  MAY_LOSE_DATA,
  type WriteVerdict,
  guardStates,
} from '../common/internalState';
import { field, jsonEntries, listDifferences, parseJsonObject } from '../common/json';
import { adviseDataFolder } from '../common/manuals';
import type { PlannedTree, RootedWrite } from '../common/plannedTree';

/** Brokers skip notifications with lower numbers, and partition states with lower versions. */
const COPIED: Risk = {
  severity: 'dataLoss',
  withCounters: MAY_LOSE_DATA,
  effect: (names) =>
    l10n.t(
      'The copy in {0} lacks counters and versions that Kafka needs, so it can ignore new settings and ACLs, and lose messages.',
      names,
    ),
  remedy: adviseDataFolder,
};

const PRODUCER_IDS: Risk = {
  severity: 'dataLoss',
  isMinor: true,
  effect: () => l10n.t('Kafka can reuse producer IDs, and drop new messages as duplicates.'),
};

const PARTITIONS_ADDED: Risk = {
  severity: 'warning',
  effect: (names) => l10n.t('Kafka can’t remove new partitions, and keys will move: {0}.', names),
};

const DELETION_REQUESTED: Risk = {
  severity: 'dataLoss',
  effect: (names) => l10n.t('Kafka will delete these topics and all their messages: {0}.', names),
};

const TOPIC_REMOVED: Risk = {
  severity: 'dataLoss',
  effect: (names) => l10n.t("Kafka will lose track of these topics' messages: {0}.", names),
};

/** Only running brokers can carry out the command. */
const LIVE_TOPIC_REMOVED: Risk = {
  ...TOPIC_REMOVED,
  remedy: () =>
    l10n.t(
      'To delete a topic and its messages for good, run: kafka-topics.sh --bootstrap-server BROKER:PORT --delete --topic TOPIC',
    ),
};

const RETENTION_CHANGED: Risk = {
  severity: 'dataLoss',
  effect: (names) =>
    l10n.t('Kafka will delete the messages that the new retention settings exclude: {0}.', names),
};

const CONFIG_CHANGED: Risk = {
  severity: 'warning',
  isMinor: true,
  effect: (names) =>
    l10n.t(
      'Running Kafka brokers are not notified of the new settings, and an invalid one can keep a broker from starting: {0}.',
      names,
    ),
};

const CONTROLLER: Risk = {
  severity: 'warning',
  isMinor: true,
  effect: () => l10n.t('Kafka will elect a new controller, which briefly delays leader changes.'),
};

const REASSIGNMENT: Risk = {
  severity: 'warning',
  isMinor: true,
  effect: () => l10n.t('Kafka can start moving partitions, or leave a reassignment half done.'),
};

const CLUSTER: Risk = {
  severity: 'warning',
  isMinor: true,
  effect: (names) =>
    l10n.t('Kafka brokers that use {0} can drop out of the cluster or refuse to start.', names),
};

const TOPIC_ZNODE = /^(brokers\/topics|config\/topics|admin\/delete_topics)\/([^/]+)(.*)$/s;
const FOLDER =
  /^(?:brokers(?:\/(?:ids|topics|seqid))?|config\/\w+|admin\/delete_topics|\w+_notification)$/;
const REGISTRATION = /^(?:brokers\/ids\/\d+|controller|controller_epoch|cluster\/id)$/;
/** The controller carries out these requests, and keeps the messages. */
const REQUEST = /^(?:admin\/\w+$|\w+_notification\/)/;
/** ACLs, tokens, SCRAM credentials and quotas. Brokers read them when they start or are notified. */
const ACCESS_CONTROL = /^(?:(?:kafka-acl(?:-extended)?|delegation_token)(?:\/|$)|config\/users\/)/;

/** The names from `ZkData`. A root is a cluster's chroot, which other applications may share. */
const METADATA: InternalState = {
  marker:
    /\/(?:(?:brokers|config\/(?:topics|brokers|users)|kafka-acl(?:-extended)?|delegation_token|consumers|admin\/(?:delete_topics|reassign_partitions|preferred_replica_election)|(?:isr_change|log_dir_event)_notification)(?=\/|$)|(?:controller|controller_epoch|cluster\/id|latest_producer_id_block|feature|migration)$)/,
  isRoot: isKafka,
  traces: [
    [
      /^(?:admin\/(?:delete_topics|reassign_partitions|preferred_replica_election)|brokers\/seqid)(?:\/|$)/,
    ],
    [
      /^(?:brokers\/topics\/[^/]+\/partitions\/\d+|controller_epoch$|latest_producer_id_block$|\w+_notification)/,
    ],
    [/^brokers\/topics\/[^/]+$/, /"partitions"\s*:\s*\{\s*"\d+"\s*:\s*\[/],
    [
      /^(?:brokers\/ids\/\d+|controller)$/,
      /"(?:jmx_port|listener_security_protocol_map|brokerid)"/,
    ],
    [/^config\/\w+\/[^/]+$/, /^\{"version":1,"config":\{/],
  ],
  configuration: /^config\//,
  assess,
  unknown: 'dataLoss',
};

/** Apache Kafka in ZooKeeper mode, up to version 3.9. */
export const guardKafka = guardStates(METADATA);

async function assess(write: RootedWrite, tree: PlannedTree, root: string): Promise<WriteVerdict> {
  if (tree.plans(`${root}/brokers`, 'create')) return COPIED;

  const { kind, path, subpath } = write;
  const [, folder, topic = '', rest = ''] = TOPIC_ZNODE.exec(subpath) ?? [];
  if (folder !== undefined) {
    const risk = await (folder === 'brokers/topics'
      ? assessTopic(tree, root, topic, rest, write)
      : assessTopicOption(tree, `${root}/brokers/topics/${topic}`, write));
    return typeof risk === 'string' ? risk : [[risk, `${root}/${folder}/${topic}`, topic]];
  }

  if (subpath === 'consumers') return 'harmless';
  if (tree.plans(root, 'delete')) return CLUSTER;
  if (subpath.startsWith('config/brokers/')) {
    return [[await assessConfig(tree, path), path, subpath]];
  }

  if (FOLDER.test(subpath)) return kind === 'create' ? 'harmless' : CLUSTER;
  if (subpath === 'controller' && kind === 'delete') return CONTROLLER;
  if (subpath === 'admin/reassign_partitions') return REASSIGNMENT;
  if (subpath === 'latest_producer_id_block') return PRODUCER_IDS;
  if (REGISTRATION.test(subpath)) return CLUSTER;
  return REQUEST.test(subpath) || ACCESS_CONTROL.test(subpath) ? [[MAY_DISRUPT, path]] : undefined;
}

async function isKafka(
  tree: PlannedTree,
  root: string,
  writes: readonly RootedWrite[],
): Promise<boolean> {
  if (
    (await tree.has(`${root}/brokers/ids`)) &&
    (await tree.hasAny(root, 'controller_epoch', 'brokers/seqid', 'admin/delete_topics'))
  ) {
    return true;
  }

  // The root is incomplete or lies above the chroot, so go by a topic's znode.
  const topics = new Set(writes.flatMap(({ subpath }) => TOPIC_ZNODE.exec(subpath)?.[2] ?? []));
  return tree.some([...topics], async (topic) => {
    const path = `${root}/brokers/topics/${topic}`;
    return listReplicas(await tree.value(path)).length > 0 || tree.isDenied(path);
  });
}

/** @param rest the path below the topic's znode: '' or `/partitions/0/state` */
async function assessTopic(
  tree: PlannedTree,
  root: string,
  topic: string,
  rest: string,
  { kind, path }: RootedWrite,
): Promise<Risk | 'harmless' | 'covered'> {
  const topicPath = `${root}/brokers/topics/${topic}`;
  if (rest !== '') return tree.plans(topicPath, 'create', 'delete') ? 'covered' : MAY_LOSE_DATA;
  if (kind === 'delete') {
    // Removing the znode by hand is the usual way to finish a deletion that is stuck.
    if (await tree.has(`${root}/admin/delete_topics/${topic}`)) return MAY_DISRUPT;
    // Whoever deletes all topics is removing or moving the cluster, not deleting a topic.
    if (tree.plans(`${root}/brokers/topics`, 'delete')) return TOPIC_REMOVED;

    const brokers = (await tree.children(`${root}/brokers/ids`)) ?? [];
    return brokers.length > 0 ? LIVE_TOPIC_REMOVED : TOPIC_REMOVED;
  }

  const before = await tree.before(path);
  const after = await tree.after(path);
  const replicas = listReplicas(before);
  const kept = new Set(listReplicas(after));
  if (replicas.length === 0 || !replicas.every((id) => kept.has(id))) return MAY_LOSE_DATA;

  // Other fields hold the topic's ID and the replicas that a reassignment will remove.
  const differences = listDifferences(parseJsonObject(before), parseJsonObject(after));
  if (differences.some(({ keys }) => keys[0] !== 'partitions')) return MAY_LOSE_DATA;

  const count = (text?: string) => jsonEntries(parseJsonObject(text)?.['partitions']).length;
  return count(after) > count(before) ? PARTITIONS_ADDED : MAY_DISRUPT;
}

/**
 * Assesses a write to a topic's configuration or deletion request. Neither has any effect if the
 * topic doesn't exist.
 */
async function assessTopicOption(
  tree: PlannedTree,
  topicPath: string,
  { kind, path, subpath }: RootedWrite,
): Promise<Risk | 'harmless' | 'covered'> {
  if (tree.plans(topicPath, 'delete')) return 'covered';
  if (!(await tree.has(topicPath)) && !tree.isHidden(topicPath)) return 'harmless';
  if (subpath.startsWith('admin/')) return kind === 'delete' ? 'harmless' : DELETION_REQUESTED;
  return tree.plans(topicPath, 'create') ? 'covered' : assessConfig(tree, path);
}

/** `partition/broker` for each replica in `{"partitions":{"0":[1,2]}}`. */
function listReplicas(assignment: string | undefined): string[] {
  return jsonEntries(parseJsonObject(assignment)?.['partitions']).flatMap(([partition, brokers]) =>
    Array.isArray(brokers) && /^\d+$/.test(partition)
      ? brokers.map((broker) => `${partition}/${JSON.stringify(broker)}`)
      : [],
  );
}

/** The settings of a topic or broker that decide which messages are kept. */
const RETENTION_SETTING = /retention|cleanup|compaction|unclean|remote/;

/** An absent setting falls back to the broker's default, which we can't see. -1 is unlimited. */
async function assessConfig(tree: PlannedTree, path: string): Promise<Risk> {
  const parse = (text: string | undefined): unknown => parseJsonObject(text)?.['config'];
  const before = tree.plans(path, 'create') ? {} : parse(await tree.before(path));
  const after = tree.plans(path, 'delete') ? {} : parse(await tree.after(path));
  for (const {
    keys: [key],
    value,
  } of listDifferences(before, after ?? null)) {
    if (key === undefined) return MAY_LOSE_DATA;
    if (!RETENTION_SETTING.test(key)) continue;

    const oldLimit = parseLimit(field(before, key));
    const newLimit = parseLimit(value);
    const isLonger = newLimit === -1 || (oldLimit >= 0 && newLimit >= oldLimit);
    if (!key.includes('retention')) {
      return key.includes('cleanup') ? RETENTION_CHANGED : MAY_LOSE_DATA;
    }

    if (!isLonger) return RETENTION_CHANGED;
  }

  return CONFIG_CHANGED;
}

function parseLimit(value: unknown): number {
  return typeof value === 'string' || typeof value === 'number' ? Number(value) : NaN;
}
