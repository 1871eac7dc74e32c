import { sumOf } from '../../src/domain/common/arithmetic';
import { sentences } from '../../src/domain/common/joinText';
import { sharePercent } from '../../src/domain/rings/placement/loadLevel';
import { shorten } from '../../src/domain/znodes/displayName';
import type { Arc } from './arcs';
import type { Distribution } from './distribution';
import { abbreviateName } from './labels';
import type { ChartSummary } from './summary';

/** Pixels to add to the body's font size. Must match page.css. */
const SIZES = { small: -1, body: 0, large: 5, huge: 11 } as const;
type Size = keyof typeof SIZES;

/** Gap between the ring and the middle of a name, in pixels. */
const NAME_GAP = 11;
/** A name is shortened to its arc only if the arc has at least this many pixels. */
const MIN_NAME_WIDTH = 80;
const MAX_SUMMARY_LINES = 4;
const KEY_ROW_HEIGHT = 20;

const context = document.createElement('canvas').getContext('2d');
/** Read once, because reading a style in the middle of drawing forces a recalculation. */
let font: { readonly family: string; readonly size: number } | undefined;

function toPixels(size: Size): number {
  if (!font) {
    const { fontFamily, fontSize } = getComputedStyle(document.body);
    font = { family: fontFamily, size: parseFloat(fontSize) };
  }
  return font.size + SIZES[size];
}

/** Measures semibold text in pixels. Counting characters would be far off for Chinese. */
export function measureWidth(text: string, size: Size = 'small'): number {
  if (!context) return 0.6 * toPixels(size) * text.length;
  context.font = `600 ${toPixels(size)}px ${font?.family}`;
  return context.measureText(text).width;
}

/** Shortens text in the middle until it fits `width` pixels. */
export function fit(text: string, width: number, size: Size = 'small'): string {
  let length = text.length;
  while (length > 3 && measureWidth(shorten(text, length), size) > width) length--;
  return shorten(text, length);
}

/** Like `fit`, but a server's name keeps the part that tells it from the others. */
export function fitName(
  text: string,
  { all }: Distribution,
  width: number,
  size: Size = 'small',
): string {
  const fitted = fit(text, width, size);
  if (fitted === text) return text;
  const names = all.map(({ name }) => name);
  return names.includes(text) ? abbreviateName(text, names, fitted.length) : fitted;
}

/** Writes the owner's name along each arc that is long enough, just outside `radius`. */
export function drawNames(arcs: readonly Arc[], parts: Distribution, radius: number) {
  return arcs.flatMap(({ from, to, owner }) => {
    const name = parts.byIndex[owner]?.name;
    // A straight name that is longer than the radius would stray from its arc.
    const room = Math.min(radius, 2 * Math.PI * radius * (to - from) - NAME_GAP);
    if (!name || room < NAME_GAP || room < Math.min(MIN_NAME_WIDTH, measureWidth(name))) return [];
    const degrees = 180 * (from + to);
    const upright = degrees > 90 && degrees < 270 ? 180 : 0;
    return (
      <text transform={`rotate(${degrees}) translate(0,${-radius - NAME_GAP}) rotate(${upright})`}>
        {fitName(name, parts, room)}
      </text>
    );
  });
}

/**
 * Lists the servers' colors and shares in two columns, from `top` down. Only exported images show
 * this, because the page has the table.
 */
export function drawColorKey(parts: Distribution, width: number, top: number) {
  return (
    <g class="color-key">
      {parts.all.map(({ name, color, after }, i) => {
        const share = ` · ${sharePercent(after)}`;
        const x = (i % 2 === 0 ? -width / 2 : 0) + KEY_ROW_HEIGHT;
        const y = top + KEY_ROW_HEIGHT * (Math.floor(i / 2) + 0.5);
        return (
          <>
            <circle cx={x} cy={y} r={6} style={{ fill: color }} />
            <text x={x + 12} y={y}>
              {fitName(name, parts, width / 2 - 2 * KEY_ROW_HEIGHT - measureWidth(share)) + share}
            </text>
          </>
        );
      })}
    </g>
  );
}

/** Draws the summary in the center of the ring, in the largest font that fits. */
export function drawSummary(
  { caption = '', title, figure, lines }: ChartSummary,
  parts: Distribution,
  radius: number,
) {
  const room = 1.2 * radius;
  const figureSize = (['huge', 'large'] as const).find(
    (size) => measureWidth(figure, size) <= room,
  );
  const line = (name: string, text: string, size: Size) => ({
    name,
    size,
    text: fitName(text, parts, room, size),
  });
  const details = lines.flatMap((text) => wrapText(text, room));
  const rest = sentences(details.splice(MAX_SUMMARY_LINES - 1));
  const all = [
    line('detail', caption, 'small'),
    line('title', title, 'body'),
    ...(figureSize ? [figure] : wrapText(figure, room, 'body')).map((text) =>
      line('figure', text, figureSize ?? 'body'),
    ),
    ...[...details, rest].map((text) => line('detail', text, 'small')),
  ].filter(({ text }) => text !== '');
  const heightOf = ({ size }: { size: Size }): number => 1.4 * toPixels(size);
  let y = -sumOf(all, heightOf) / 2;
  return all.map((item) => (
    <text class={`${item.name} ${item.size}`} y={(y += heightOf(item)) - heightOf(item) / 2}>
      {item.text}
    </text>
  ));
}

/** Wraps text into lines of at most `width` pixels, after spaces, hyphens and Chinese characters. */
function wrapText(text: string, width: number, size: Size = 'small'): string[] {
  const lines: string[] = [];
  for (const word of text.split(/(?<=[- ：\p{Script=Han}])(?!\p{P})/u)) {
    const last = lines.at(-1);
    if (last === undefined || measureWidth((last + word).trim(), size) > width) lines.push(word);
    else lines[lines.length - 1] = last + word;
  }
  return lines.map((line) => line.trim());
}
