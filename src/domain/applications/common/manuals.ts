import * as l10n from '../../../base/l10n';

const MANUALS = {
  dubbo: 'https://dubbo.apache.org/en/overview/mannual/java-sdk/',
  solr: 'https://solr.apache.org/guide/solr/latest/deployment-guide/',
  clickHouse: 'https://clickhouse.com/docs/reference/statements/',
  patroni: 'https://patroni.readthedocs.io/en/latest/',
};

/** Adds a link to a step whose command we don't print, because no test runs it. */
export const withManual = (step: string, manual: keyof typeof MANUALS, page: string): string =>
  l10n.t('{0} See {1}', step, MANUALS[manual] + page);

/** Splits off the link that `withManual` added. Other URLs can come from znodes, so they stay text. */
export function splitManual(step: string): { text: string; url?: string } {
  const url = step.slice(step.lastIndexOf(' ') + 1);
  const isManual = Object.values(MANUALS).some((manual) => url.startsWith(manual));
  return isManual ? { text: step.slice(0, -url.length), url } : { text: step };
}

/** The remedy for a copy that loses the versions and counters that an application relies on. */
export const adviseDataFolder = (): string =>
  l10n.t(
    'To keep versions and counters, write a data folder with zkw restore. See “Move, split or restore an ensemble” in the manual.',
  );
