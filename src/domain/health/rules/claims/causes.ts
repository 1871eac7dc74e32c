import * as l10n from '../../../../base/l10n';
import { sentences } from '../../../common/joinText';
import type { Finding } from '../../../findings/finding';
import { sortFindings } from '../../../findings/report';
import { type RuleFinding, mergeSteps } from '../../../findings/rule';

/** Adds other findings' servers and remedies to a finding, and makes it an error if one of them is. */
export function absorb<T extends RuleFinding>(finding: T, others: readonly RuleFinding[]): T {
  if (others.length === 0) return finding;

  const all = [finding, ...others];

  return {
    ...finding,
    severity: others.some(({ severity }) => severity === 'error') ? 'error' : finding.severity,
    servers: [...new Set(all.flatMap(({ servers = [] }) => servers))],
    remedy: mergeSteps(...all.map(({ remedy }) => remedy)),
  };
}

/**
 * Moves each current cause, such as a pause, into the first outage that it explains, so that one
 * fault is one finding. A cause that has done no harm yet stays a finding of its own.
 */
export function foldCauses(findings: readonly Finding[]): Finding[] {
  const alarms = findings.filter(({ severity }) => severity !== 'info');
  const outageOf = (cause: Finding): Finding | undefined =>
    cause.isCause === true && !cause.isOver
      ? alarms.find((outage) => outage.isOutage === true && involves(outage, cause))
      : undefined;
  const folded = findings.flatMap((finding) => {
    if (alarms.includes(finding) && outageOf(finding)) return [];

    const causes = alarms.filter((cause) => outageOf(cause) === finding);
    return explainOutage(finding, causes);
  });
  return sortFindings(folded);
}

/**
 * Returns an outage that names all of its causes. Only the first cause says what to do, and its
 * steps come before the outage's own.
 */
function explainOutage(outage: Finding, causes: readonly Finding[]): Finding {
  const [main] = causes;
  if (!main) return outage;

  const explanation = causes.map(({ title }) => l10n.t('{0}.', title));
  if (main.cause !== undefined) explanation.push(main.cause);

  return {
    ...absorb(outage, causes),
    remedy: mergeSteps(main.remedy, outage.remedy),
    cause: sentences(explanation),
    causeRules: causes.map(({ rule }) => rule),
    ...(main.tile && { tile: main.tile }),
    ...(main.operation && { operation: main.operation }),
  };
}

/** Commits wait for a quorum, so any server can delay them. */
const involves = ({ rule, servers = [] }: Finding, cause: Finding): boolean =>
  rule === 'not-committing' || servers.some((address) => cause.servers?.includes(address));
