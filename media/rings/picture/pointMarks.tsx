import { pointRadial, sort } from 'd3';
import * as l10n from '../../../src/base/l10n';
import type { RingTypedKey } from '../../../src/protocol/ring';
import type { Distribution } from '../state/distribution';
import type { MarkedPoint } from './pointLayout';
import { shrinkName } from './svgLabels';

/** The owner's name is this much larger than the other text, if there is room. */
const OWNER_SCALE = 1.5;

/** Marks each point on a circle of `radius` pixels. A point that is gone stays as an outline. */
export function drawPoints(
  points: readonly MarkedPoint[],
  distribution: Distribution,
  radius: number,
) {
  // Where marks overlap, the earlier point goes on top, because it owns the arc that ends there.
  return sort(
    points,
    ({ isGone }) => !isGone,
    ({ at }) => -at,
  ).map(({ at, owner, isGone, size, distance }) => {
    const [x, y] = pointRadial(2 * Math.PI * at, distance * radius);
    return (
      <circle
        class={isGone ? 'ring-point gone' : 'ring-point'}
        cx={x}
        cy={y}
        r={size * radius + (isGone ? 0 : 2)}
        style={{ '--color': distribution.byIndex[owner]?.color }}
      >
        <title>{distribution.byIndex[owner]?.name}</title>
      </circle>
    );
  });
}

/** Names a key and its server in the middle of the ring, within `width` pixels. */
export function drawAnswer(
  title: string,
  key: RingTypedKey,
  distribution: Distribution,
  width: number,
) {
  const before = distribution.byIndex[key.owner];
  const after = distribution.byIndex[key.movesTo ?? key.owner];
  if (!after) return null;

  const heading = shrinkName(title, distribution, width);
  const owner = shrinkName(after.name, distribution, width, {
    largest: OWNER_SCALE,
    phrase: (name) => `→ ${name}`,
  });
  const former =
    before &&
    before !== after &&
    shrinkName(before.name, distribution, width, {
      phrase: (name) => l10n.t('instead of {0}', name),
    });
  return (
    <g class="key-answer">
      <text y={-14} style={{ '--scale': heading.scale }}>
        {heading.text}
      </text>
      <text class="owner" y={10} style={{ fill: after.color, '--scale': owner.scale }}>
        {owner.text}
      </text>
      {former && (
        <text class="detail" y={33} style={{ '--scale': former.scale }}>
          {former.text}
        </text>
      )}
    </g>
  );
}
