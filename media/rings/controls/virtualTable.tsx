import type { ComponentProps } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Table } from '../../shared/components';
import { rowWindow, scrollToRow } from './rowWindow';

/** In pixels. Must match the style sheet. */
const ROW_HEIGHT = 26;
/** The number of rows that fit without scrolling. */
export const VISIBLE_ROWS = 12;
const HEIGHT = VISIBLE_ROWS * ROW_HEIGHT;

/** Tracks which of `total` rows are in or near the viewport of a `VirtualTable`. */
export function useRowWindow(total: number) {
  const ref = useRef<HTMLDivElement>(null);
  const [scrollTop, setScrollTop] = useState(0);
  const shape = { total, rowHeight: ROW_HEIGHT, height: HEIGHT };
  const { first, end, above, below } = rowWindow(scrollTop, shape);
  const reveal = (row: number): void => {
    if (ref.current) ref.current.scrollTop = scrollToRow(row, ref.current.scrollTop, shape);
  };

  return { ref, total, first, count: end - first, above, below, setScrollTop, reveal };
}

type VirtualTableProps<Row> = ComponentProps<typeof Table<Row>> & {
  readonly view: ReturnType<typeof useRowWindow>;
  /** The index of `rows[0]` among all rows. */
  readonly from: number;
};

/** A table of any length that renders only the given rows, and empty space for the others. */
export function VirtualTable<Row>({ view, from, rowProps, ...table }: VirtualTableProps<Row>) {
  // Moving or removing a row drops the keyboard focus, so restore it.
  const focused = document.activeElement;
  const hadFocus =
    document.hasFocus() && focused instanceof HTMLElement && view.ref.current?.contains(focused);
  useLayoutEffect(() => {
    if (!hadFocus || document.activeElement !== document.body) return;

    const scroller = view.ref.current?.querySelector<HTMLElement>('.scroll');
    (focused.isConnected ? focused : scroller)?.focus({ preventScroll: true });
  });
  return (
    <div
      class="rows"
      ref={view.ref}
      style={{ maxHeight: `${HEIGHT + 2 * ROW_HEIGHT}px` }}
      onScroll={(event) => view.setScrollTop(event.currentTarget.scrollTop)}
    >
      <div
        style={{
          paddingTop: `${view.above}px`,
          paddingBottom: `${view.below}px`,
          // Rows can arrive late. Without their space, End would stop short of the last one.
          boxSizing: 'content-box',
          minHeight: `${view.count * ROW_HEIGHT}px`,
        }}
      >
        <Table
          {...table}
          rowCount={view.total}
          rowProps={(row) => ({
            ...rowProps?.(row),
            'aria-rowindex': from + table.rows.indexOf(row) + 2,
          })}
        />
      </div>
    </div>
  );
}
