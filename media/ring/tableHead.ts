import { select } from 'd3';

/** What rows are sorted by, and how another column is chosen. */
export interface SortOrder {
  readonly by: string;
  readonly isDescending: boolean;
  readonly choose: (title: string) => void;
}

/** The titles of the columns of a table that has a row for them; buttons where they sort it. */
export function showHead(
  table: HTMLTableElement,
  titles: readonly string[],
  sorting?: SortOrder,
): void {
  const heads = select(table.tHead?.rows[0] ?? null)
    .selectAll('th')
    .data(titles)
    .join('th')
    .attr('scope', 'col');
  if (!sorting) return void heads.text((title) => title);
  const order = sorting.isDescending ? 'descending' : 'ascending';
  heads
    .attr('aria-sort', (title) => (title === sorting.by ? order : null))
    .selectAll('button')
    .data((title) => [title])
    .join('button')
    .attr('type', 'button')
    .text((title) => title)
    .on('click', (_, title) => sorting.choose(title));
}
