/** A label that is wanted at a place on the circle (0 at the top, clockwise, to 1). */
export interface LabelRequest {
  readonly place: number;
  /** Who has more stays when there is no room for all. */
  readonly priority: number;
}

/** Where a label goes: beside the circle at height `y`, 0 in its middle. */
export type PlacedLabel<W> = W & {
  readonly side: 'left' | 'right';
  readonly y: number;
};

export interface LabelRoom {
  /** Of the circle that labels stand on. */
  readonly radius: number;
  readonly lineHeight: number;
  /** Labels stay between -height and height. */
  readonly height: number;
}

/** Labels on both sides of a circle, none over another; some of them where there is no room for all. */
export function placeLabels<W extends LabelRequest>(
  wanted: readonly W[],
  room: LabelRoom,
): PlacedLabel<W>[] {
  const fitting = Math.max(0, Math.floor((2 * room.height) / room.lineHeight));
  return (['right', 'left'] as const).flatMap((side) => {
    const all = wanted
      .filter(({ place }) => side === (place < 0.5 ? 'right' : 'left'))
      .sort((a, b) => b.priority - a.priority || a.place - b.place);
    return column(all.length <= fitting ? all : spread(all, room), side, room);
  });
}

/** Between labels that are but some, in lines. */
const APART = 2;

/** Of many, those that can stay beside their arcs: leader lines shall not run across the ring. */
function spread<W extends LabelRequest>(wanted: readonly W[], room: LabelRoom): W[] {
  const kept: W[] = [];
  for (const one of wanted) {
    const y = heightOf(one, room);
    const isFree = kept.every(
      (other) => Math.abs(heightOf(other, room) - y) >= APART * room.lineHeight,
    );
    if (isFree) kept.push(one);
  }
  return kept;
}

const heightOf = ({ place }: LabelRequest, { radius }: LabelRoom): number =>
  -radius * Math.cos(2 * Math.PI * place);

/** One pass down pushes labels apart, one pass up brings back those that went below the edge. */
function column<W extends LabelRequest>(
  wanted: readonly W[],
  side: 'left' | 'right',
  room: LabelRoom,
): PlacedLabel<W>[] {
  const { lineHeight, height } = room;
  const yOf = (one: LabelRequest): number => heightOf(one, room);
  const sorted = [...wanted].sort((a, b) => yOf(a) - yOf(b));
  const edge = height - lineHeight / 2;
  const ys = sorted.map((one) => Math.max(-edge, Math.min(edge, yOf(one))));
  for (let i = 1; i < ys.length; i++) {
    ys[i] = Math.max(ys[i] ?? 0, (ys[i - 1] ?? 0) + lineHeight);
  }
  let limit = edge;
  for (let i = ys.length - 1; i >= 0; i--) {
    ys[i] = Math.min(ys[i] ?? 0, limit);
    limit = (ys[i] ?? 0) - lineHeight;
  }
  return sorted.map((one, i) => ({ ...one, side, y: ys[i] ?? 0 }));
}

/** Names without the ending (domain, port) that all of them share: only what differs needs room. */
export function shortNames(names: readonly string[]): string[] {
  const [first = ''] = names;
  if (names.length < 2) return [...names];
  let cut = 0;
  for (let i = 1; i < first.length; i++) {
    const ending = first.slice(-i);
    if (!names.every((name) => name.length > i && name.endsWith(ending))) break;
    if (ending.startsWith('.') || ending.startsWith(':')) cut = i;
  }
  // An address cut in the middle of its numbers is none.
  const port = /:\d+$/.exec(first)?.[0].length ?? 0;
  const isNumeric = names.some((name) => /^[\d.]+(:\d+)?$/.test(name));
  const length = isNumeric ? Math.min(cut, port) : cut;
  return names.map((name) => (length === 0 ? name : name.slice(0, -length)));
}
