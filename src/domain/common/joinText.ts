import * as l10n from '../../base/l10n';

/** Joins the sentences that apply, with the spacing of their language. */
export const sentences = (
  ...parts: readonly (string | false | undefined | readonly string[])[]
): string => l10n.joinWithSpaces(parts.flat().filter((part): part is string => Boolean(part)));

/** Full-width punctuation includes its own space. */
const withSpaceAfter = (mark: string): string => (mark < '\u0080' ? `${mark} ` : mark);

/** Lists items for a reader: `a, b, c`. Text that a program reads back needs a plain `join`. */
export const commaList = (items: readonly (string | number)[]): string =>
  items.join(withSpaceAfter(l10n.t(',')));

/** Joins the clauses of one sentence with semicolons. */
export const clauses = (parts: readonly string[]): string =>
  parts.join(withSpaceAfter(l10n.t(';')));
