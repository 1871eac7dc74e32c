import * as l10n from '../../../base/l10n';
import { sentences } from '../../common/joinText';
import type { Risk } from '../common/hazard';
import {
  type InternalState,
  MAY_DISRUPT,
  MAY_LOSE_DATA,
  type WriteVerdict,
  guardStates,
} from '../common/internalState';
import { adviseDataFolder } from '../common/manuals';
import type { PlannedTree, RootedWrite } from '../common/plannedTree';
import { coverageOf, parseTask, TABLE_CHILDREN } from './formats';
import { rebuildZnodes } from './wording';

const TABLE_DELETED: Risk = {
  severity: 'dataLoss',
  effect: (names) =>
    l10n.t(
      'These ClickHouse tables will stop working, and silently discard inserts if their znodes are re-created: {0}.',
      names,
    ),
};

/** Sequence counters restart at 0, so new parts look like ones that were merged long ago. */
const RESTORED: Risk = {
  severity: 'dataLoss',
  withCounters: MAY_LOSE_DATA,
  effect: (names) =>
    l10n.t(
      'Re-created znodes restart their sequence counters, so ClickHouse will silently discard inserts: {0}.',
      names,
    ),
  remedy: () => sentences(adviseDataFolder(), rebuildZnodes()),
};

const LOG_CHANGED: Risk = {
  severity: 'dataLoss',
  effect: (names) =>
    l10n.t(
      'Replicas have not read these log entries yet, so they will miss inserts or apply the wrong ones: {0}.',
      names,
    ),
  remedy: () =>
    l10n.t('Run SYSTEM SYNC REPLICA on each replica. ClickHouse trims the log by itself.'),
};

const SHARED_DATA_UNLOCKED: Risk = {
  severity: 'dataLoss',
  effect: (names) =>
    l10n.t(
      'Without the zero-copy locks in {0}, a ClickHouse replica can delete objects that others still use.',
      names,
    ),
};

const SCHEMA_CHANGED: Risk = {
  severity: 'dataLoss',
  effect: (names) =>
    l10n.t('ClickHouse can apply this schema to {0}, and erase the columns that it lacks.', names),
};

const MUTATION_CHANGED: Risk = {
  severity: 'warning',
  isMinor: true,
  effect: (names) =>
    l10n.t('An unfinished ClickHouse mutation can stay partly applied in {0}.', names),
};

const MUTATION_SUBMITTED: Risk = {
  severity: 'dataLoss',
  effect: (names) =>
    l10n.t('ClickHouse can run this mutation, which rewrites or deletes rows in {0}.', names),
};

const DEDUPLICATION_CHANGED: Risk = {
  severity: 'warning',
  isMinor: true,
  effect: (names) => l10n.t('ClickHouse can duplicate repeated inserts into {0}.', names),
};

const DATABASE_CHANGED: Risk = {
  severity: 'warning',
  effect: (names) =>
    l10n.t('Replicas of the ClickHouse database in {0} can stop or detach tables.', names),
};

/** Znodes whose sequence counter or version ClickHouse relies on. Neither survives re-creation. */
const COUNTER = /^(?:block_numbers(?:\/[^/]+)?|log|mutations|metadata|replicas)$/;
const DEDUPLICATION_HASH = /^(?:blocks|async_blocks|deduplication_hashes)\//;

const TABLE: InternalState = {
  marker: new RegExp(`/(?:${[...TABLE_CHILDREN].join('|')})(?=/|$)`),
  signature: 'block_numbers',
  isRoot: isTable,
  traces: [
    [
      /^(?:(?:nonincrement_)?block_numbers|deduplication_hashes|quorum\/(?:last_part|failed_parts))(?:\/|$)/,
    ],
    [/^(?:leader_election\/leader_election-|temp\/abandonable_lock-|lightweight_updates\/)/],
    [
      /^replicas\/[^/]+\/(?:log_pointer|mutation_pointer|is_lost|m(?:in_un|ax_)processed_insert_time)$/,
    ],
    [
      /^replicas\/[^/]+\/(?:queue\/queue-\d{10}$|flags\/force_restore_data$|parts\/[^/]+_\d+_\d+_\d+)/,
    ],
    [/^(?:log\/log-|mutations\/)\d{10}$/, /^format version: /],
    [/^(?:replicas\/[^/]+\/)?(?:metadata|columns)$/, /^(?:metadata|columns) format version: /],
    [/^replicas\/[^/]+\/(?:host|is_active)$/, /\ntcp_port: |^pid: \d+, random: |^UUID_'/],
    [/^(?:async_)?blocks\/[^/]+_\d+_\d+$/, /_\d+_\d+_\d+$/],
  ],
  assess: assessTable,
  unknown: 'dataLoss',
};

const DATABASE: InternalState = {
  marker: /\/(?:metadata|replicas|log|counter|max_log_ptr|logs_to_keep)(?=\/|$)/,
  isRoot: (tree, root) => tree.has(`${root}/max_log_ptr`),
  traces: [[/^replicas\/[^/]+\|[^/]+\/log_ptr$/], [/^metadata\/[^/]+$/, /^ATTACH \w+ .*UUID '/]],
  assess: ({ kind }) => (kind === 'delete' ? DATABASE_CHANGED : undefined),
  unknown: 'dataLoss',
};

const ZERO_COPY_LOCKS: InternalState = {
  marker: /\/zero_copy_(?:s3|hdfs)(?=\/)/,
  isRoot: () => Promise.resolve(true),
  assess: ({ kind }) => (kind === 'delete' ? SHARED_DATA_UNLOCKED : undefined),
  unknown: 'warning',
};

const REPLICA_DAMAGED: Risk = {
  severity: 'dataLoss',
  effect: (names) =>
    l10n.t(
      'These ClickHouse replicas will fail or lose track of their parts, even if their znodes are restored: {0}.',
      names,
    ),
  remedy: rebuildZnodes,
};

const LEFTOVER_REMOVED: Risk = {
  severity: 'warning',
  effect: (names) =>
    l10n.t(
      'These inactive ClickHouse replicas cannot rejoin afterward: {0}. The other replicas have all their parts.',
      names,
    ),
};

const QUEUE_CHANGED: Risk = {
  severity: 'dataLoss',
  effect: (names) =>
    l10n.t('These ClickHouse replicas can miss rows for good, or drop the wrong ones: {0}.', names),
  remedy: () =>
    l10n.t('Check system.replication_queue first, and run SYSTEM RESTART REPLICA afterward.'),
};

const FORCED_RESTORE: Risk = {
  severity: 'warning',
  effect: (names) =>
    l10n.t(
      'At their next start, these ClickHouse replicas will detach all parts that ZooKeeper does not list: {0}.',
      names,
    ),
  remedy: () => l10n.t('Afterward, check system.detached_parts.'),
};

const STATE_CHANGED: Risk = {
  severity: 'warning',
  isMinor: true,
  effect: (names) => l10n.t('These ClickHouse replicas can become read-only: {0}.', names),
  remedy: () => l10n.t('Use SYSTEM RESTART REPLICA.'),
};

/** A replica rewrites these when it starts, and they say nothing about its parts. */
const REPLICA_STATUS = /^(?:is_active|min_unprocessed_insert_time|max_processed_insert_time)$/;

// Queries can contain secrets, so the texts about ON CLUSTER tasks name only the tasks.

const DESTRUCTIVE_REPLAY: Risk = {
  severity: 'dataLoss',
  effect: (names) =>
    l10n.t('ClickHouse hosts can rerun these ON CLUSTER tasks, which can drop data: {0}.', names),
  remedy: () => l10n.t('Leave out the task queue.'),
};

const REPLAY: Risk = {
  severity: 'warning',
  isMinor: true,
  effect: (names) => l10n.t('ClickHouse hosts can rerun these ON CLUSTER tasks: {0}.', names),
  remedy: () => l10n.t('Leave out the task queue.'),
};

const CANCELED: Risk = {
  severity: 'warning',
  isMinor: true,
  effect: (names) =>
    l10n.t('Some ClickHouse hosts will never run these ON CLUSTER tasks: {0}.', names),
};

/** Queries that only add something. Modern versions put a comment in front. */
const ADDITIVE_QUERY =
  /^(?:\/\*[^*]*\*\/ *)?(?:CREATE|GRANT|ALTER TABLE .{1,500} ADD (?:COLUMN|INDEX))\b/i;
const DESTRUCTIVE_WORD = /\b(?:DROP|TRUNCATE|DELETE|REPLACE|CLEAR|UPDATE|MODIFY|MOVE|DETACH)\b/i;

/** The distributed DDL queue. Deleting a task that all hosts have finished is harmless. */
const TASKS: InternalState = {
  marker: /\/query-\d{10}(?=\/|$)/,
  async isRoot(tree, queue, writes) {
    for (const name of new Set(writes.map(({ subpath }) => subpath.split('/', 1)[0]))) {
      await tree.pace();
      const task = `${queue}/${name}`;
      if (parseTask(await tree.before(task)) ?? parseTask(await tree.after(task))) return true;
      if (tree.isDenied(task) && (await tree.has(`${task}/finished`))) return true;
    }

    return false;
  },
  traces: [[/^query-\d{10}\/(?:finished|active)\/[^/]+:\d+$/]],
  async assess({ kind, subpath }, tree, queue) {
    const [name = '', child] = subpath.split('/');
    const task = `${queue}/${name}`;
    if (child !== undefined && tree.plans(task, 'create', 'delete')) return 'covered';

    const isWritten = tree.plans(task, 'create', 'setData');
    const { query = '', hosts } =
      parseTask(await (isWritten ? tree.after(task) : tree.before(task))) ?? {};
    if (tree.plans(task, 'delete')) {
      const isFinished = hosts?.every((host) => tree.plans(`${task}/finished/${host}`, 'delete'));
      return isFinished ? 'harmless' : [[CANCELED, task, name]];
    }

    // Without its result or its lock, a host runs the task again.
    if (child !== undefined && kind !== 'delete') return undefined;

    const isAdditive = ADDITIVE_QUERY.test(query) && !DESTRUCTIVE_WORD.test(query);
    return [[isAdditive ? REPLAY : DESTRUCTIVE_REPLAY, task, name]];
  },
  unknown: 'warning',
};

/** ClickHouse. The long tests try every verdict on a table, other than data loss, on 18.16. */
export const guardClickHouse = guardStates(TABLE, DATABASE, ZERO_COPY_LOCKS, TASKS);

async function isTable(tree: PlannedTree, table: string): Promise<boolean> {
  // A replica has the same `metadata`, but neither of these children.
  if ((await tree.value(`${table}/metadata`))?.startsWith('metadata format version:')) {
    return tree.hasAny(table, 'replicas', 'block_numbers');
  }

  return (await tree.has(`${table}/block_numbers`)) && tree.has(`${table}/replicas`);
}

async function assessTable(
  write: RootedWrite,
  tree: PlannedTree,
  table: string,
): Promise<WriteVerdict> {
  const { kind, path, subpath } = write;
  // A table without replicas is a leftover from an interrupted DROP TABLE.
  if (tree.plans(table, 'delete')) {
    return subpath.startsWith('replicas/') ? TABLE_DELETED : 'covered';
  }

  if (tree.plans(table, 'create')) return RESTORED;
  if (kind !== 'setData' && COUNTER.test(subpath)) {
    return kind === 'delete' ? TABLE_DELETED : RESTORED;
  }

  const [folder = ''] = subpath.split('/', 1);
  if (COUNTER.test(folder) && tree.plans(`${table}/${folder}`, 'create', 'delete')) {
    return 'covered';
  }

  if (subpath === 'metadata' || subpath === 'columns') return SCHEMA_CHANGED;
  if (subpath.startsWith('replicas/')) return assessReplica(write, tree, table);
  if (subpath.startsWith('mutations/')) {
    return kind === 'delete' ? MUTATION_CHANGED : MUTATION_SUBMITTED;
  }

  const entry = /^log\/log-(\d+)$/.exec(subpath)?.[1];
  if (entry !== undefined && !(await isReadByAll(tree, table, Number(entry)))) return LOG_CHANGED;
  if (kind !== 'delete') return undefined;
  if (entry !== undefined) return 'harmless';
  if (DEDUPLICATION_HASH.test(subpath)) return DEDUPLICATION_CHANGED;
  return subpath.startsWith('leader_election/') ? [[MAY_DISRUPT, path]] : undefined;
}

/** `log_pointer` is the number of the next entry that a replica will read; empty means 0. */
async function isReadByAll(tree: PlannedTree, table: string, entry: number): Promise<boolean> {
  const replicas = await tree.children(`${table}/replicas`);
  for (const replica of replicas ?? []) {
    const pointer = await tree.before(`${table}/replicas/${replica}/log_pointer`);
    if (!(Number(pointer) > entry)) return false;
  }

  return replicas !== undefined;
}

/** Judges a write at or below `replicas/<name>`, in a table that is neither created nor deleted. */
async function assessReplica(
  { kind, subpath }: RootedWrite,
  tree: PlannedTree,
  table: string,
): Promise<WriteVerdict> {
  const [, name, rest = ''] = /^replicas\/([^/]+)\/?(.*)$/s.exec(subpath) ?? [];
  const replica = `${table}/replicas/${name}`;
  if (tree.plans(replica, 'create', 'delete')) {
    if (rest !== '') return 'covered';

    const isDead = kind === 'delete' && (await isLeftover(tree, table, replica));
    return [[isDead ? LEFTOVER_REMOVED : REPLICA_DAMAGED, replica]];
  }

  if (rest === 'flags/force_restore_data') {
    return kind === 'delete' ? 'harmless' : [[FORCED_RESTORE, replica]];
  }

  if (rest.startsWith('queue/')) return [[QUEUE_CHANGED, replica]];
  if (/^(?:log_pointer$|queue$|parts(?:\/|$))/.test(rest)) return [[REPLICA_DAMAGED, replica]];
  return kind === 'delete' && REPLICA_STATUS.test(rest) ? [[STATE_CHANGED, replica]] : undefined;
}

/**
 * An inactive replica is a leftover if the others have all its parts, and either the table runs
 * without it or an interrupted drop has already removed its `host`. If no replica is active,
 * ClickHouse may just be stopped.
 */
async function isLeftover(tree: PlannedTree, table: string, replica: string): Promise<boolean> {
  const children = await tree.children(replica);
  if (!children || children.includes('is_active')) return false;

  let missing = children.includes('parts') ? await tree.children(`${replica}/parts`) : [];
  let isUnneeded = !children.includes('host');
  for (const name of (await tree.children(`${table}/replicas`)) ?? []) {
    const peer = `${table}/replicas/${name}`;
    if (tree.plans(peer, 'delete')) continue;
    isUnneeded ||= await tree.has(`${peer}/is_active`);
    const parts = (await tree.children(`${peer}/parts`)) ?? [];
    const names = new Set(parts);
    const covers = coverageOf(parts);
    missing = missing?.filter((part) => !names.has(part) && !covers(part));
  }

  return isUnneeded && missing?.length === 0;
}
