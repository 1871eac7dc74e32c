import * as l10n from '../../../base/l10n';
import { group, labeled, underHeading, type ValueOf } from '../../common/fields/fields';
import { BYTES, PER_SECOND } from '../../common/quantity';
import { profileFields } from '../load/profiles/profiles';
import { ensemble } from './ensembleFields';
import { listHosts } from './hosts';
import { loadTestField, observedPeakField } from './loadTestFields';
import { coordination, pool } from './poolFields';
import { POOL_USES } from './scenarioFields';

const ownLoad = labeled.group(
  l10n.t('Custom numbers'),
  l10n.t('Your own load, added to that from “uses”.'),
  {
    sessions: labeled.integer(
      l10n.t('Client sessions'),
      l10n.t('Open client sessions. Each takes a connection, heap and pings.'),
      { max: 1e7, default: 0, typical: [50, 5000], example: 200 },
      l10n.t('How many client sessions at peak?'),
    ),
    readsPerSecond: labeled.number(
      l10n.t('Reads at peak'),
      l10n.t('Total reads per second. Any server can answer them.'),
      { unit: PER_SECOND, max: 1e9, default: 0, typical: [100, 50_000], example: 2000 },
      l10n.t('How many reads per second at peak?'),
    ),
    writesPerSecond: labeled.number(
      l10n.t('Writes at peak'),
      l10n.t('Total writes per second. A majority must store each on disk.'),
      { unit: PER_SECOND, max: 1e7, default: 0, typical: [10, 5000], example: 200 },
      l10n.t('How many writes per second at peak?'),
    ),
    averageWritesPerSecond: labeled.open(
      l10n.t('Writes on average'),
      l10n.t(
        'Writes per second over a whole day, which fill the disk. Default: a third of the peak.',
      ),
      { unit: PER_SECOND, max: 1e7, typical: [5, 2000] },
    ),
    znodes: labeled.integer(
      l10n.t('Znodes'),
      l10n.t('Total znodes. Every server keeps them all in memory.'),
      { max: 1e10, default: 0, typical: [1000, 1e6], example: 10_000 },
      l10n.t('How many znodes in total?'),
    ),
    pathBytes: labeled.count(l10n.t('Mean path length'), l10n.t('Mean length of a path.'), {
      unit: BYTES,
      max: 100_000,
      default: 40,
    }),
    nameBytes: labeled.count(
      l10n.t('Mean znode name length'),
      l10n.t("Mean length of a path's last part."),
      {
        unit: BYTES,
        max: 10_000,
        default: 12,
      },
    ),
    dataBytes: labeled.integer(
      l10n.t('Mean znode size'),
      l10n.t('Mean znode data size. Determines heap and snapshot sizes.'),
      { unit: BYTES, max: 1e8, default: 100, typical: [50, 10_000], example: 100 },
      l10n.t('How large is a znode’s data, on average?'),
    ),
    writeBytes: labeled.open(
      l10n.t('Mean write size'),
      l10n.t('Mean data size of a write, which fills the log. Default: the mean znode size.'),
      { unit: BYTES, max: 1e8, typical: [100, 100_000], example: 0 },
      l10n.t('How large is a write, on average?'),
    ),
    largestDataBytes: labeled.open(
      l10n.t('Data in the largest znode'),
      l10n.t("Largest znode's data, which must fit in one reply. Default: the mean size."),
      { unit: BYTES, max: 1e9, typical: [1000, 500_000], example: 0 },
      l10n.t('How large is the largest znode?'),
    ),
    largestTransactionBytes: labeled.open(
      l10n.t('Data in the largest transaction'),
      l10n.t(
        'Largest multi request. Every server keeps its last 500 transactions in memory. Default: the largest znode.',
      ),
      { unit: BYTES, max: 1e9, typical: [10_000, 1e6] },
    ),
    distinctAcls: labeled.integer(
      l10n.t('Distinct ACLs'),
      l10n.t('Different ACLs on all znodes. Each takes heap.'),
      { max: 1e10, default: 0, typical: [100, 100_000] },
    ),
    watchedPaths: labeled.open(
      l10n.t('Distinct watched paths'),
      l10n.t('Distinct watched paths. Default: one per watch.'),
      { max: 1e9 },
    ),
    watches: labeled.integer(
      l10n.t('Watches'),
      l10n.t('Watches of all clients. Each takes heap, and an event when it fires.'),
      { max: 1e10, default: 0, typical: [100, 100_000], example: 2000 },
      l10n.t('How many watches in total?'),
    ),
    watchersPerWrite: labeled.open(
      l10n.t('Watchers notified per write'),
      l10n.t(
        'Mean watch notifications that a write fires. Default: the watches per znode, but at most the reads per write. Enter it for persistent watches.',
      ),
      { max: 1e7 },
    ),
    maxChildren: labeled.open(
      l10n.t('Children of the largest parent'),
      l10n.t(
        'Most children under one parent. Their list must fit in one reply. Not checked if omitted.',
      ),
      { max: 1e9 },
    ),
  },
);

/** Describes all inputs of a plan file. */
export const PLAN_FIELD = group(
  l10n.t('A capacity plan for Workbench for Apache ZooKeeper. Enter only what you know.'),
  {
    title: labeled.text(l10n.t('Title'), l10n.t('Title of the plan.'), { default: '' }),
    configFolder: labeled.text(
      l10n.t('Config folder'),
      l10n.t('Folder of the config files, relative to the plan. Default: NAME.zkconfig.'),
      { default: '' },
    ),
    uses: group(l10n.t('The systems that use the ensemble.'), {
      ...profileFields,
      ...POOL_USES,
    }),
    ...underHeading(l10n.t('Pool'), { pool, coordination }),
    ownLoad,
    ensemble,
    loadTest: loadTestField,
    observedPeak: observedPeakField,
  },
);

export type PlanInput = ValueOf<typeof PLAN_FIELD> & {
  /** Set if the pool has one type of server, whose size the user entered. Its addresses then have that size. */
  readonly countsAddresses?: boolean;
};
export type PoolInput = PlanInput['pool'];
export type EnsembleInput = PlanInput['ensemble'];
export type InputOf<K extends keyof typeof POOL_USES> = NonNullable<PlanInput['uses'][K]>;

/** Returns the name of the plan's workload that needs its own server pool, if any. */
export const poolUse = ({ uses }: PlanInput): keyof typeof POOL_USES | undefined =>
  (Object.keys(POOL_USES) as (keyof typeof POOL_USES)[]).find((name) => uses[name] !== undefined);

/** Whether the plan lists any systems under `uses`. */
export const hasUses = ({ uses }: PlanInput): boolean => Object.keys(uses).length > 0;

/** Whether the plan was saved from a running ensemble, whose ports it keeps. */
export const hasRunningServers = ({ ensemble }: PlanInput): boolean =>
  Object.keys(ensemble.keptSettings).length > 0 || listHosts(ensemble).some(({ line }) => line);
