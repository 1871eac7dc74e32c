/** Browsers clip very tall elements, and the limit drops at high zoom levels. */
const MAX_HEIGHT = 8_000_000;

/** The range of rows rendered in the DOM, and the padding above and below them. */
export interface RowWindow {
  readonly first: number;
  /** Exclusive. */
  readonly end: number;
  readonly above: number;
  readonly below: number;
}

export interface ListShape {
  readonly total: number;
  readonly rowHeight: number;
  /** Viewport height. All heights are in pixels. */
  readonly height: number;
}

const EXTRA_ROWS = 8;

/** The total height of all rows, capped at the browser's limit. */
export const listHeight = ({ total, rowHeight }: ListShape): number =>
  Math.min(MAX_HEIGHT, total * rowHeight);

/**
 * Returns the visible rows plus a few on either side. If the list exceeds the browser's height
 * limit, the scroll position is scaled so the last row stays reachable.
 */
export function rowWindow(scrollTop: number, shape: ListShape): RowWindow {
  const { total, rowHeight, height } = shape;
  const real = total * rowHeight;
  const shown = listHeight(shape);
  const top = Math.max(0, Math.min(scrollTop, shown - height));
  const ratio = shown > height ? (real - height) / (shown - height) : 1;
  const firstVisible = Math.max(0, Math.floor((top * ratio) / rowHeight));
  const first = Math.max(0, Math.min(total, firstVisible - EXTRA_ROWS));
  const visible = Math.ceil(height / rowHeight) + 1;
  const end = Math.min(total, firstVisible + visible + EXTRA_ROWS);
  // The offset inside a row is kept, so that scrolling stays smooth.
  const above = Math.max(0, top - (top * ratio - first * rowHeight));
  const below = Math.max(0, shown - above - (end - first) * rowHeight);
  return { first, end, above, below };
}

/**
 * Returns the scroll position that brings a row into view, or `scrollTop` if the row is already
 * visible.
 */
export function scrollToRow(row: number, scrollTop: number, shape: ListShape): number {
  const { total, rowHeight, height } = shape;
  const shown = listHeight(shape);
  const ratio = shown > height ? (total * rowHeight - height) / (shown - height) : 1;
  const top = scrollTop * ratio;
  if (row * rowHeight >= top && (row + 1) * rowHeight <= top + height) return scrollTop;

  // On a narrow page, only the top of the list is on the first screen.
  const wanted = (row - 1) * rowHeight;
  return Math.max(0, Math.min(shown - height, wanted / ratio));
}
