import type { ComponentChildren } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import * as l10n from '../../../src/base/l10n';
import { useRing } from '../state/context';
import type { RingHighlight } from '../state/highlight';
import { colorDot, type Dot, type DotLayout } from './keyDotLayout';
import { drawTag, fit, fitName, type Frame, placeTag, TAG_HEIGHT } from './svgLabels';

/** Gray dots are also smaller, so that color is not the only cue. */
const GRAY_SIZE = 0.55;

interface KeyDotsProps {
  readonly layout: DotLayout;
  readonly highlight: RingHighlight;
  readonly isNarrowed: boolean;
  readonly frame: Frame;
  /** Drawn above the dots, but below the name of the one under the pointer. */
  readonly children: ComponentChildren;
}

/** The loaded keys. The pointer names and selects them; the key table does so for the keyboard. */
export function KeyDots({ layout, highlight, isNarrowed, frame, children }: KeyDotsProps) {
  const { distribution, summary, typeKey } = useRing();
  const [hovered, setHovered] = useState<number>();
  const { dots, size } = layout;
  const drawDot = ({ key, x, y }: Dot) => {
    const color = colorDot(key, highlight, isNarrowed);
    return (
      <circle
        key={key.index}
        class={color ? 'dot' : 'dot gray'}
        data-key={key.name}
        cx={x}
        cy={y}
        r={color ? size : GRAY_SIZE * size}
        style={{ '--color': color }}
        onPointerEnter={() => setHovered(key.index)}
        onPointerLeave={() => setHovered(undefined)}
        onClick={(event) => {
          event.stopPropagation();
          typeKey(key.text);
        }}
      />
    );
  };

  const latest = useMemo(() => <g>{dots.map(drawDot)}</g>, [layout, highlight, isNarrowed]);
  // The dots stay while the keys are placed on new servers, so that they fade instead of blinking.
  const shown = useRef(latest);
  if (summary) shown.current = latest;

  const nameDot = ({ key: { name, owner, ownerAfter = owner }, x, y }: Dot) => {
    const owners = [...new Set([owner, ownerAfter])].map((server) =>
      fitName(
        distribution.byIndex[server]?.name ?? l10n.t('nobody'),
        distribution,
        frame.right / 2,
      ),
    );
    const text = `${fit(name, 0.7 * frame.right)} · ${owners.join(' → ')}`;
    return (
      <g class="hovered">
        <circle class="halo" cx={x} cy={y} r={size + 2} />
        {drawTag(placeTag(text, [x, y - TAG_HEIGHT], frame))}
      </g>
    );
  };

  const dot = dots.find(({ key }) => key.index === hovered);
  return (
    <>
      {shown.current}
      <g class="selection">{children}</g>
      {dot && nameDot(dot)}
    </>
  );
}
