import * as l10n from '../../../../base/l10n';
import { PLAN_FIELD } from '../../inputs/inputFields';
import { POOL_USES } from '../../inputs/scenarioFields';
import { type Leaf, listLeaves, parseFieldPath } from '../../plan/paths';

const { uses, ownLoad, ensemble, pool } = PLAN_FIELD.fields;

/** The key of a system under `uses`, or `own` for a custom load. */
export type UseName = keyof typeof uses.fields | 'own';

export const USE_NAMES = [...Object.keys(uses.fields), 'own'] as UseName[];

export const titleOf = (use: UseName): string =>
  use === 'own' ? l10n.t('Custom numbers') : uses.fields[use].help;

/** Returns the path to a system's inputs in a plan. */
export const getUsePath = (use: UseName): readonly string[] =>
  use === 'own' ? ['ownLoad'] : ['uses', use];

/** Returns the inputs to prompt for when creating a plan for a system. */
export function getPromptedInputs(use: UseName): Leaf[] {
  const leaves = listLeaves(use === 'own' ? ownLoad : uses.fields[use], getUsePath(use));
  const prompted = leaves.filter(
    ({ field }) => field.kind === 'number' && field.example !== undefined,
  );
  return use === 'cache'
    ? [...prompted, { path: parseFieldPath('pool.preset'), field: pool.fields.preset }]
    : prompted;
}

/** The ensemble's numbers that every new plan prompts for. They may be left unknown. */
export const PROMPTED_ENSEMBLE_INPUTS = (['zones', 'growthPerYear'] as const).map((name): Leaf => ({
  path: ['ensemble', name],
  field: ensemble.fields[name],
}));

/** Returns the heading that a system is listed under. */
export function groupOfUse(use: UseName): string {
  if (use === 'own') return l10n.t('Something else');
  return use in POOL_USES
    ? l10n.t('Your own service, with a pool of servers')
    : l10n.t('Products that use ZooKeeper');
}

/** Returns a few words on what a system is. */
export function describeUse(use: UseName): string {
  const descriptions: Readonly<Record<UseName, string>> = {
    solr: l10n.t('Search'),
    clickhouse: l10n.t('Replicated tables'),
    hbase: l10n.t('Wide-column store'),
    hadoop: l10n.t('Hadoop’s failover and application state'),
    pulsar: l10n.t('Messaging, with BookKeeper'),
    dubbo: l10n.t('Service registry'),
    spring: l10n.t('Service registry'),
    curator: l10n.t('Locks, caches and discovery in your own code'),
    kafka: l10n.t('ZooKeeper for brokers that do not use KRaft'),
    cache: l10n.t('Such as memcached or Redis'),
    metadata: l10n.t('Files, directories and leases'),
    queue: l10n.t('Such as Kafka: how many brokers and consumers'),
    database: l10n.t('Such as Cassandra: shards and replicas'),
    own: l10n.t('Enter sessions, reads, writes and znodes'),
  };
  return descriptions[use];
}
