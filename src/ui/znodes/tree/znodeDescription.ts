import * as l10n from '../../../base/l10n';
import { bytes, formatCount } from '../../../domain/common/numbers';
import type { Mark } from '../../../domain/findings/marks';
import { isEphemeral, type ZnodeStat } from '../../../domain/znodes/stat';
import type { RowDetail } from './rowDetails';

/** The stat, findings and application details that a tree row's description is built from. */
export interface RowFacts {
  /** Undefined until it is loaded. */
  readonly stat: ZnodeStat | undefined;
  /** The id of our own session, used to recognize the ephemeral znodes that we own. */
  readonly sessionId: bigint | undefined;
  /** Whether the server denies its stat, which hides its child count. */
  readonly isDenied?: boolean;
  readonly mark: Mark | undefined;
  readonly detail: RowDetail | undefined;
}

/** Lists the phrases after a znode's name, most important first, since a side bar cuts off the rest. */
export function listRowPhrases(row: RowFacts): string[] {
  const { detail, mark } = row;
  // If the row's description already reports a problem, it is more specific than the finding's
  // short title.
  const finding = detail?.status === 'problem' ? undefined : mark?.own;
  const problem = finding?.shortTitle ?? [];
  // The icon already warns, so only an error may push aside facts such as a lock's holder.
  const isAfter = detail?.summary !== undefined && finding?.severity !== 'error';
  return (isAfter ? [describeStat(row), problem] : [problem, describeStat(row)]).flat();
}

/** Lists the facts that only a row's icon or badge shows, for screen readers. */
export function listIconFacts(row: RowFacts): string[] {
  const { stat, detail, mark, isDenied } = row;
  const finding = mark?.own ?? mark?.findings[0];
  const isDescribed = !!finding?.shortTitle && listRowPhrases(row).includes(finding.shortTitle);
  return [
    ...(isDenied ? [l10n.t('no permissions')] : []),
    ...(detail?.summary !== undefined && stat && isEphemeral(stat) ? [l10n.t('ephemeral')] : []),
    ...(finding && !isDescribed ? [finding.title] : []),
    ...(!finding && detail?.status === 'problem' ? [l10n.t('Warning')] : []),
  ];
}

function describeStat({ stat, sessionId, detail }: RowFacts): string[] {
  if (detail?.summary !== undefined) return [detail.summary];

  const parts: string[] = [];
  // The parentheses keep a count from merging with a numeric name or passing for a value.
  if (stat?.numChildren) parts.push(`(${formatCount(stat.numChildren)})`);
  if (!stat) return parts;
  if (stat.dataLength > 0) parts.push(detail?.value ?? bytes(stat.dataLength));
  if (isEphemeral(stat)) {
    parts.push(
      stat.ephemeralOwner === sessionId
        ? l10n.t('owned by this window until it disconnects')
        : l10n.t('ephemeral'),
    );
  }

  return parts;
}
