import * as l10n from '@vscode/l10n';
import type { ZooKeeperLoad } from '../../domain/capacity/load/zooKeeperLoad';
import { readPlanFacts } from '../../domain/capacity/report/plan';
import { sumOf } from '../../domain/common/arithmetic';
import { isProblems } from '../../domain/common/problem';
import {
  BYTES,
  COUNT,
  type Measure,
  parseQuantity,
  PER_SECOND,
  SECONDS,
} from '../../domain/common/quantity';
import type { LoadRates } from '../../services/capacity/loadTest/generator';
import type { LoadContents } from '../../services/capacity/loadTest/loadZnodes';
import { UsageError } from '../shared/command';
import { readPlanFile } from './planFile';

const countOption = { type: 'string', value: 'count' } as const;

export const LOAD_OPTIONS = {
  plan: {
    type: 'string',
    value: 'file',
    complete: 'file',
    help: l10n.t('take default sizes and rates from this plan'),
  },
  reads: {
    type: 'string',
    value: 'rate',
    help: l10n.t('a rate such as 2k/s, "plan" for the rate in --plan, or "max"'),
  },
  writes: { type: 'string', value: 'rate', help: l10n.t('like --reads') },
  size: { type: 'string', value: 'size', help: l10n.t('size of each value (default 1kB)') },
  sessions: { ...countOption, help: l10n.t('number of clients (default 50)') },
  znodes: { ...countOption, help: l10n.t('number of znodes to read and write (default 100)') },
  watches: { ...countOption, help: l10n.t('persistent watches on them') },
  ephemerals: {
    ...countOption,
    help: l10n.t('create and delete ephemeral znodes with every other write'),
  },
  for: { type: 'string', value: 'time', help: l10n.t('duration (default 30s)') },
  'log-limit': {
    type: 'string',
    value: 'size',
    default: '1GB',
    help: l10n.t('stop when each server has written this much log'),
  },
} as const;

export type LoadValues = {
  readonly [name in keyof typeof LOAD_OPTIONS]?: string;
};

export interface LoadInput extends LoadContents, LoadRates {
  readonly sessions: number;
  readonly seconds: number;
  readonly maxLogBytes: number;
}

/** Stays below the default `maxClientCnxns` of 60 connections per IP address. */
const DEFAULT_SESSIONS = 50;
const DEFAULT_SECONDS = 30;
const DEFAULT_ZNODES = 100;
const DEFAULT_BYTES = 1000;
/**
 * With more children, the `getChildren` reply would be too large and the znodes could not be
 * cleaned up.
 */
const MAX_ZNODES = 50_000;
/** Leaves room for the path within `jute.maxbuffer`. */
const MAX_BYTES = 1_000_000;
const MAX_WATCHES = 100_000;
/**
 * Closing a session deletes its ephemeral znodes in one transaction. If that exceeds
 * `jute.maxbuffer`, no server can read it back and the ensemble goes down permanently
 * (ZOOKEEPER-4306).
 */
const MAX_EPHEMERALS = 1000;
const MAX_PATH_BYTES = 100_000;

/** Whether the user chose the rates. Otherwise `zkw load` looks for the highest ones. */
export const hasRates = ({ reads, writes }: LoadValues): boolean =>
  reads !== undefined || writes !== undefined;

/**
 * Builds the load settings from the options and the plan, if any. Options override the plan.
 * @param pathBytes the path length of an ephemeral znode
 */
export async function readLoadInput(values: LoadValues, pathBytes: number): Promise<LoadInput> {
  const planned = values.plan === undefined ? undefined : await readPlannedLoad(values.plan);
  const count = (name: keyof LoadValues, min: number, max: number, fallback: number): number => {
    const value = quantity(values, name, COUNT) ?? Math.min(max, Math.max(min, fallback));
    if (Number.isInteger(value) && value >= min && value <= max) return value;
    throw new UsageError(l10n.t('--{0} takes a number from {1} to {2}', name, min, max));
  };
  const rate = (name: keyof LoadRates): number =>
    values[name] === 'max'
      ? Infinity
      : ((values[name] === 'plan' ? undefined : quantity(values, name, PER_SECOND)) ??
        planned?.[name] ??
        0);
  const [writes, reads] = [rate('writes'), rate('reads')];
  if (writes + reads === 0 && hasRates(values))
    throw new UsageError(l10n.t('--writes or --reads must be more than 0'));

  const groups = planned?.znodes ?? [];
  const countOf = (isEphemeral: boolean): number =>
    sumOf(groups, (group) => ((group.ephemeral ?? false) === isEphemeral ? group.count : 0));
  const sessions = count(
    'sessions',
    1,
    10_000,
    Math.min(DEFAULT_SESSIONS, planned?.sessions ?? Infinity),
  );
  const znodes = count('znodes', 1, MAX_ZNODES, countOf(false) || DEFAULT_ZNODES);
  const each = Math.min(MAX_EPHEMERALS, Math.floor(MAX_PATH_BYTES / pathBytes));
  const sizeBytes = quantity(values, 'size', BYTES) ?? planned?.dataBytes ?? DEFAULT_BYTES;
  const seconds = quantity(values, 'for', SECONDS) ?? DEFAULT_SECONDS;
  if (!seconds) throw new UsageError(l10n.t('--for takes a time such as 30 s'));
  if (sizeBytes > MAX_BYTES) throw new UsageError(l10n.t('--size takes at most 1 MB'));
  return {
    writes,
    reads,
    sessions,
    znodes,
    sizeBytes: Math.round(sizeBytes),
    watches: count('watches', 0, Math.min(MAX_WATCHES, sessions * znodes), planned?.watches ?? 0),
    ephemerals: count('ephemerals', 0, Math.min(MAX_ZNODES, each * sessions), countOf(true)),
    seconds,
    maxLogBytes: quantity(values, 'log-limit', BYTES) ?? 0,
  };
}

function quantity(
  values: LoadValues,
  name: keyof LoadValues,
  measure: Measure,
): number | undefined {
  const text = values[name];
  if (text === undefined) return undefined;
  const value = parseQuantity(text, measure);
  if (value !== undefined && value >= 0) return value;
  throw new UsageError(
    l10n.t('--{0} takes a value such as {1}', name, measure.examples.join(' or ')),
  );
}

async function readPlannedLoad(path: string): Promise<ZooKeeperLoad> {
  const text = await readPlanFile(path);
  const facts = text === undefined ? undefined : readPlanFacts(text);
  if (facts && !isProblems(facts)) return facts.computed.load;
  throw new UsageError(
    l10n.t(
      '{0} is not a feasible plan: {1}',
      path,
      facts?.[0]?.message ?? l10n.t('it is unreadable'),
    ),
  );
}
