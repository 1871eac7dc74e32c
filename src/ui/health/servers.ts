import * as l10n from '../../base/l10n';
import { formatCount, formatLongDuration, formatNumber } from '../../domain/common/numbers';
import { presenceOf } from '../../domain/health/monitoring/ensembleModel';
import {
  type EnsembleSample,
  type MemberSample,
  memberAt,
  roleOf,
  sampleOf,
} from '../../domain/health/monitoring/ensembleSample';
import { type Reading, computeLags } from '../../domain/health/monitoring/ensembleWindow';
import { hasId, labelOf } from '../../domain/health/monitoring/serverNames';
import { displayName } from '../../domain/znodes/displayName';
import { formatZxid } from '../../domain/znodes/format';
import type { Series, TextTable } from '../../protocol/charts';
import type { MemberRow } from '../../protocol/health';
import { describeRole } from '../shared/text/roleText';

const MAX_LABEL = 60;

/**
 * Describes each charted server as of the latest sample. Removed servers are kept, so that their
 * lines stay visible.
 */
export function describeServers(
  addresses: readonly string[],
  sample: EnsembleSample | undefined,
): Series[] {
  // Numbering by position could clash with the IDs of other servers.
  const hasIds = sample?.members.every(hasId) === true;
  return addresses.map((address, index) => {
    const member = memberAt(sample, address);
    const role = member && roleOf(member);
    return {
      key: address,
      label: displayName(address, MAX_LABEL),
      badge: member && (hasIds ? nameMember(member) : `#${index + 1}`),
      isRemoved: !member,
      state: role === undefined ? l10n.t('removed') : describeRole(role),
      isLeader: role === 'leader',
      isFailing: ['down', 'outside'].includes(presenceOf(member, sample).state),
    };
  });
}

/** Names a server by its ID, or by its address if it has none. */
export const nameMember = (member: MemberSample): string =>
  hasId(member) ? l10n.t('Server {0}', labelOf(member)) : displayName(member.address, MAX_LABEL);

/** Describes each member by what the charts don't show. */
export function listMembers({ sample, window }: Reading): MemberRow[] {
  const lags = computeLags(sample, window?.writes);
  return sample.members.map((member) => {
    const { id, address } = member;
    // The next answer at a shared address may come from another server.
    const isShared = member.isShared === true && member.kind === 'answered';
    const own = isShared ? undefined : sampleOf(member);
    const { zxid = -1n, version = '', uptimeMs } = own ?? {};
    const lag = own && lags.get(address);
    const label = displayName(address, MAX_LABEL);
    const behind = lag ? describeLag(lag) : '';
    return {
      id,
      isVoter: member.isVoter,
      address,
      name: hasId(member) && !isShared ? [nameMember(member), label] : [label, ''],
      role: isShared ? l10n.t('shared by several servers') : describeRole(roleOf(member)),
      reason: member.kind === 'answered' ? undefined : member.reason,
      timeInRole: uptimeMs === undefined ? '' : formatLongDuration(uptimeMs / 1000, 2),
      transaction: [zxid < 0n ? '' : formatZxid(zxid), behind],
      version: displayName(version, MAX_LABEL),
      isMonitored: presenceOf(member, sample).sign !== 'skipped',
    };
  });
}

/** Tabulates the latency percentiles that the servers keep since their start or last reset. */
export function tabulatePercentiles(sample: EnsembleSample | undefined): TextTable {
  return {
    title: l10n.t('Percentiles'),
    columns: [
      l10n.t('Server'),
      ...[l10n.t('Reads'), l10n.t('Writes'), 'fsync'].flatMap((kind) =>
        ['p50', 'p99', 'p99.9'].map((percentile) => `${kind} ${percentile}`),
      ),
    ],
    rows: (sample?.members ?? []).map((member) => [
      displayName(member.address, MAX_LABEL),
      ...formatPercentiles(member),
    ]),
  };
}

function formatPercentiles(member: MemberSample): string[] {
  const lifetime = sampleOf(member)?.lifetime;
  const format = (ms: number | undefined): string =>
    ms === undefined ? l10n.t('unknown') : `${formatNumber(ms)} ms`;
  return [lifetime?.read, lifetime?.write, lifetime?.fsync].flatMap((latency) =>
    [latency?.p50, latency?.p99, latency?.p999].map(format),
  );
}

const describeLag = (transactions: number): string =>
  transactions === 1
    ? l10n.t('1 transaction behind')
    : l10n.t('{0} transactions behind', formatCount(transactions));
