import type { PlanFacts } from '../report/plan';
import type { ConfigTarget, ExistingFiles } from './common/file';
import { DEPLOYMENT_TARGETS } from './deployment';
import { poolFilePath } from './targets/poolFiles';

/**
 * Returns what to write to a folder: the files of the plan's deployment, and the optional ones that
 * were written there before.
 * @param name the ensemble's name
 * @param read returns the contents of the given paths in that folder that exist
 */
export async function findTargets(
  facts: PlanFacts,
  name: string,
  read: (paths: readonly string[]) => Promise<ExistingFiles>,
): Promise<ConfigTarget[]> {
  const targets = [...DEPLOYMENT_TARGETS[facts.input.ensemble.runsOn]];
  const pool = poolFilePath(facts, name);
  const signs = [
    ['metrics', ['zoo.cfg'], /^metricsProvider\.className=.*PrometheusMetricsProvider/m],
    ['prometheus', ['prometheus-rules.yml'], /Workbench for Apache ZooKeeper/],
    ['pool', pool ? [pool] : [], /Workbench for Apache ZooKeeper/],
  ] as const;
  for (const [target, paths, sign] of signs) {
    if ([...(await read(paths)).values()].some((text) => sign.test(text))) targets.push(target);
  }
  return targets;
}
