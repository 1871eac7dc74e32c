/*
 * The text of *Show All Values*. A znode's line starts with `/`, and each of ours with `#`. The lines
 * of a value that has several are indented. Names and values are escaped so that they can't pass for
 * anything else, which `values.tmLanguage.json` relies on.
 */

import * as l10n from '../../../../base/l10n';
import { bytes, formatCount } from '../../../../domain/common/numbers';
import { displayName } from '../../../../domain/znodes/displayName';
import type { ZPath } from '../../../../domain/znodes/path';
import { maskUrlNames } from '../../../../domain/znodes/values/secrets';
import { escapeDeceptive } from '../../../../domain/znodes/visibleText';
import {
  isDisclosed,
  type ValueDisclosure,
  type ListedValue,
} from '../../../../services/znodes/subtree/listedValue';
import type {
  ListedSubtree,
  ListedZnode,
  ValueListing,
} from '../../../../services/znodes/subtree/liveValues';
import { describeError } from '../../../../zk/api/errorText';

/** The action of a line's link. It is plain data, because it travels in the link's URI. */
export type LineAction =
  | { readonly kind: 'open'; readonly path: ZPath }
  | { readonly kind: 'list'; readonly subtree: ListedSubtree }
  | { readonly kind: 'reveal' | 'conceal' | 'connect' };

export interface ValueLine {
  readonly text: string;
  /** The columns are UTF-16 offsets, and `end` is exclusive. An empty link works only by Enter. */
  readonly link?: { readonly start: number; readonly end: number; readonly action: LineAction };
}

export interface ValuesView {
  readonly subtree: ListedSubtree;
  readonly connectionName: string;
  readonly connection: 'live' | 'paused' | 'interrupted' | 'closed';
  readonly listing: ValueListing;
  readonly disclosure: ValueDisclosure;
}

export interface ValuesText {
  readonly lines: readonly ValueLine[];
  /** The button that shows the hidden values, or hides them again. */
  readonly toggle?: { readonly title: string; readonly action: LineAction } | undefined;
}

const MAX_PATH_LENGTH = 500;
/** A value with more lines than this stays on one, so that the document's length has a limit. */
const MAX_VALUE_LINES = 50;
const INDENT = '    ';

/** By value, which stays the same object while its znode does. Masking names takes time. */
const formattedLines = new WeakMap<ListedValue, { isHidden: boolean; lines: ValueLine[] }>();

export function formatValues(view: ValuesView): ValuesText {
  const { subtree, listing, disclosure } = view;
  const heading = comment(
    l10n.t(
      '{0} on {1}, read-only. To edit a znode, follow its name’s link, or press Enter on its line.',
      formatPath(subtree.top),
      displayName(view.connectionName),
    ),
  );
  if (view.connection === 'closed') {
    const text = l10n.t('Connect to {0} to see these values.', displayName(view.connectionName));
    return { lines: [heading, comment(text, { kind: 'connect' })] };
  }

  const notes = [heading, ...describeConnection(view.connection)];
  if (listing.kind !== 'listed') return { lines: [...notes, comment(describeAbsence(listing))] };

  const body: ValueLine[] = [];
  let hidden = 0;
  const add = (znode: ListedZnode, skip = 0): void => {
    const isHidden = isHiddenValue(znode.value, disclosure);
    if (isHidden) hidden++;
    body.push(...formatZnode(znode, isHidden));
    if (skip > 0) body.push(formatSkipped(znode.path, skip));
    for (const child of znode.children) add(child);
    if (znode.omitted > 0) body.push(formatOmitted(znode, skip));
  };

  add(listing.top, subtree.skip);

  const toggle = createToggle(hidden, disclosure);
  if (toggle) notes.push(comment(toggle.title, toggle.action));
  if (listing.unlisted.count > 0) notes.push(comment(describeUnlisted(listing)));
  return { lines: [...notes, { text: '' }, ...body], toggle };
}

function comment(sentence: string, action?: LineAction): ValueLine {
  const text = `# ${sentence}`;
  return action ? { text, link: { start: 2, end: text.length, action } } : { text };
}

function describeConnection(connection: ValuesView['connection']): ValueLine[] {
  if (connection === 'live') return [];
  return connection === 'paused'
    ? [comment(l10n.t('Live updates are paused, so these values may be outdated.'))]
    : [comment(l10n.t('The server can’t be reached, so these values may be outdated.'))];
}

function describeAbsence(listing: Exclude<ValueListing, { kind: 'listed' }>): string {
  if (listing.kind === 'failed') {
    return l10n.t('The values could not be read: {0}.', displayName(describeError(listing.error)));
  }

  return listing.kind === 'reading'
    ? l10n.t('Reading the values…')
    : l10n.t('This znode does not exist.');
}

function describeUnlisted({ count, unlisted }: ValueListing & { kind: 'listed' }): string {
  const counts = [formatCount(count), formatCount(unlisted.count)] as const;
  return unlisted.isExact
    ? l10n.t(
        'Znodes listed: {0}. Missing: {1}. The lines that start with # lead to them.',
        ...counts,
      )
    : l10n.t(
        'Znodes listed: {0}. Missing: at least {1}. The lines that start with # lead to them.',
        ...counts,
      );
}

function createToggle(hidden: number, disclosure: ValueDisclosure): ValuesText['toggle'] {
  if (disclosure === 'all') {
    return { title: l10n.t('Hide the values again'), action: { kind: 'conceal' } };
  }

  if (hidden === 0) return undefined;

  const title =
    hidden === 1
      ? l10n.t('Show 1 hidden value')
      : l10n.t('Show {0} hidden values', formatCount(hidden));
  return { title, action: { kind: 'reveal' } };
}

function formatSkipped(top: ZPath, skip: number): ValueLine {
  const text = l10n.t('Show the earlier children of {0} ({1})', formatPath(top), formatCount(skip));
  return comment(text, { kind: 'list', subtree: { top, skip: 0 } });
}

function formatOmitted({ path, children, omitted }: ListedZnode, skipped: number): ValueLine {
  const args = [formatPath(path), formatCount(omitted)] as const;
  const text =
    children.length === 0
      ? l10n.t('Show the children of {0} ({1})', ...args)
      : l10n.t('Show the remaining children of {0} ({1})', ...args);
  return comment(text, { kind: 'list', subtree: { top: path, skip: skipped + children.length } });
}

function isHiddenValue(value: ListedValue, disclosure: ValueDisclosure): boolean {
  return (
    value.kind === 'unread' ||
    (value.kind === 'text' && !isDisclosed(value.sensitivity, disclosure))
  );
}

function formatZnode({ path, value }: ListedZnode, isHidden: boolean): ValueLine[] {
  const known = formattedLines.get(value);
  if (known?.isHidden === isHidden) return known.lines;

  const name = formatPath(path);
  const isFromWindows = value.kind === 'text' && !isHidden && hasOnlyCrlf(value.text);
  const shown = isFromWindows
    ? formatText(value.text.replaceAll('\r\n', '\n'))
    : formatValue(value, isHidden);
  const link = { start: 0, end: name.length, action: { kind: 'open', path } } as const;
  // A line break at the very end stays visible.
  const parts = shown.split(/↵(?!$)/);
  const isBlock = parts.length > 1 && parts.length <= MAX_VALUE_LINES;
  const rest = isFromWindows ? `«${l10n.t('CRLF line breaks')}»` : isBlock ? '' : shown;
  const lines = [
    { text: rest === '' ? `${name}:` : `${name}: ${rest}`, link },
    ...(isBlock ? parts : []).map((part) => ({ text: INDENT + part, link: { ...link, end: 0 } })),
  ];
  formattedLines.set(value, { isHidden, lines });
  return lines;
}

/** Whether a text is shown as indented lines, all of which end in CRLF. */
function hasOnlyCrlf(text: string): boolean {
  const { length } = text.split(/\r\n(?!$)/);
  return length > 1 && length <= MAX_VALUE_LINES && !/(?<!\r)\n/.test(text);
}

/** A colon with a space after it ends the path. */
function formatPath(path: ZPath): string {
  return displayName(maskUrlNames(path), MAX_PATH_LENGTH).replace(
    /(?<=:)\p{Zs}/gu,
    escapeCharacter,
  );
}

function formatValue(value: ListedValue, isHidden: boolean): string {
  switch (value.kind) {
    case 'empty':
      return '';
    case 'denied':
      return `«${l10n.t('no permission to read')}»`;
    case 'binary':
      return `«${l10n.t('binary, {0}', bytes(value.size))}»`;
    case 'long':
      return `«${l10n.t('long value, {0}', bytes(value.size))}»`;
    case 'text':
    case 'unread':
      if (value.kind === 'text' && !isHidden) return formatText(value.text);
      if (value.sensitivity === 'secret') return `«${l10n.t('hidden: may be a secret')}»`;
      return `«${value.sensitivity ? l10n.t('hidden: restricted ACL') : l10n.t('hidden')}»`;
  }
}

/** Shows a line break as `↵`, which leaves the rest of the value as Ctrl+F expects it. */
function formatText(text: string): string {
  return escapeDeceptive(text.replace(/^«|↵/g, escapeCharacter).replaceAll('\n', '↵'));
}

const escapeCharacter = (character: string): string =>
  `\\u{${character.charCodeAt(0).toString(16)}}`;
