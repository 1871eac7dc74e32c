// How far the load can grow on the planned servers, with nothing added or reconfigured.

import * as l10n from '@vscode/l10n';
import { isProblems, type Result } from '../../common/problem';
import { DEFAULT_CLIENTS_PER_ADDRESS } from '../inputs/ensembleFields';
import type { PlanInput } from '../inputs/inputFields';
import { growUses } from '../load/profiles/profiles';
import { completeWorkload, computeDemand, evaluateEnsemble, type Evaluation } from './evaluate';

export interface Headroom {
  /** The largest multiple of the stated load that meets every goal. At least 1. */
  readonly factor: number;
  /** Completes "Holds … this load; …". Empty if `factor` is `MAX_HEADROOM`. */
  readonly bottleneck: string;
  /** Whole months until growth reaches `factor`. Omitted without growth, or without a bottleneck. */
  readonly months?: number;
}

export const MAX_HEADROOM = 1000;
/** Narrows the factor to within 0.2%. */
const BISECTIONS = 12;

/** Finds the load at which the first goal is missed. Undefined if the plan already misses one. */
export function findHeadroom(input: PlanInput, planned: Evaluation): Headroom | undefined {
  if (planned.goals.some(({ isMet }) => !isMet)) return undefined;
  let bottleneck = findBottleneck(input, planned, MAX_HEADROOM);
  if (bottleneck === undefined) return { factor: MAX_HEADROOM, bottleneck: '' };
  let [low, high] = [1, MAX_HEADROOM];
  for (let step = 0; step < BISECTIONS; step++) {
    const middle = Math.sqrt(low * high);
    const found = findBottleneck(input, planned, middle);
    if (found === undefined) low = middle;
    else [high, bottleneck] = [middle, found];
  }
  const { growthPerYear } = input.ensemble;
  const months = Math.floor((12 * Math.log(low)) / Math.log1p(growthPerYear));
  return { factor: low, bottleneck, ...(growthPerYear > 0 && { months }) };
}

function findBottleneck(input: PlanInput, planned: Evaluation, factor: number): string | undefined {
  const grown = evaluateGrown(input, planned, factor);
  if (isProblems(grown)) return l10n.t('the servers are overloaded first');
  const { pool, goals, sizing } = grown;
  const full = pool?.load.others.find(({ fits }) => !fits(pool.size.survivors));
  if (full) return l10n.t('the pool is limited by {0} first', full.name);
  // The grown plan derives a longer initLimit, but the servers keep the planned one.
  const { initLimit, tickTime } = planned.sizing.timeouts;
  if (sizing.timeouts.followerStartMs > initLimit * tickTime)
    return l10n.t('initLimit becomes too short first');
  return goals.find(({ isMet, bottleneck }) => !isMet && bottleneck !== undefined)?.bottleneck;
}

/**
 * Evaluates the planned servers at a multiple of the stated load: of its clients, requests, watches
 * and znodes, but not of their sizes. A pool's own data stays as planned.
 */
export function evaluateGrown(
  input: PlanInput,
  planned: Evaluation,
  factor: number,
): Result<Evaluation> {
  const grown = growInput(input, planned, factor);
  const demand = computeDemand(grown, factor, planned.demand);
  if (isProblems(demand)) return demand;
  const { pool: before, shape } = planned;
  const pool = before && {
    ...before,
    load: {
      ...before.load,
      lambda: demand?.lambda?.(before.type) ?? 0,
      others: demand?.constraints(before.type, before.load.spread) ?? [],
    },
  };
  const known = { layout: shape.layout, observers: shape.shape.observers };
  return evaluateEnsemble(grown, completeWorkload(grown, demand, pool), known);
}

function growInput(input: PlanInput, { sizing }: Evaluation, factor: number): PlanInput {
  const { ownLoad, ensemble, coordination } = input;
  const { cores, memory, heap, disk, network } = sizing.machine;
  const { clientsPerAddress } = ensemble;
  return {
    ...input,
    uses: { ...input.uses, ...growUses(input.uses, factor) },
    coordination: { ...coordination, clients: factor * coordination.clients },
    ownLoad: {
      ...ownLoad,
      sessions: factor * ownLoad.sessions,
      readsPerSecond: factor * ownLoad.readsPerSecond,
      writesPerSecond: factor * ownLoad.writesPerSecond,
      averageWritesPerSecond: factor * ownLoad.averageWritesPerSecond,
      znodes: factor * ownLoad.znodes,
      watches: factor * ownLoad.watches,
      watchedPaths: factor * ownLoad.watchedPaths,
      maxChildren: factor * ownLoad.maxChildren,
      distinctAcls: factor * ownLoad.distinctAcls,
    },
    ensemble: {
      ...ensemble,
      cores: cores.size,
      memoryBytes: memory.size,
      heapBytes: heap.size,
      diskBytes: disk.size,
      networkBytesPerSecond: network.size,
      snapCount: sizing.snapCount,
      // The default is a placeholder, and must not decide the headroom.
      clientsPerAddress:
        clientsPerAddress * (clientsPerAddress === DEFAULT_CLIENTS_PER_ADDRESS ? 1 : factor),
    },
  };
}
