import { useEffect, useState } from 'preact/hooks';
import * as l10n from '../../src/base/l10n';
import { Button } from '../shared/components';
import { useRing } from './context';
import { LabeledControl, NumberInput, useHostValue } from './inputs';
import { formatLoadLines, parseLoadLines } from './observedLoad';

/** Takes the observed load of each server, and suggests weights that would even it out. */
export function AdjustPanel() {
  const { snapshot, post } = useRing();
  const savedText = formatLoadLines(snapshot.choices.load ?? {});
  const ref = useHostValue<HTMLTextAreaElement>(savedText);
  const [invalidLines, setInvalidLines] = useState<readonly string[]>([]);
  // Text is posted on blur, but the button must be enabled before the click that causes the blur.
  const [text, setText] = useState(savedText);
  useEffect(() => setText(savedText), [savedText]);
  const postLoad = (lines: string): void => {
    const { load, wrong } = parseLoadLines(lines);
    setInvalidLines(wrong);
    post({ type: 'load', load });
  };
  const importLoad = (from: 'csv' | 'field'): void => post({ type: 'chooseLoad', from });
  return (
    <>
      <LabeledControl label={l10n.t('Observed load: one server and its number per line')}>
        <textarea
          id="load"
          rows={4}
          spellcheck={false}
          placeholder="10.0.0.1:11211, 1200"
          ref={ref}
          onInput={(event) => setText(event.currentTarget.value)}
          onChange={(event) => postLoad(event.currentTarget.value)}
        />
      </LabeledControl>
      <p class="note problem" role="status">
        {invalidLines.join(' · ')}
      </p>
      <div class="controls">
        <Button onClick={() => importLoad('csv')}>{l10n.t('From a CSV file…')}</Button>
        {snapshot.kinds.length > 0 && (
          <Button onClick={() => importLoad('field')}>{l10n.t('From a znode field…')}</Button>
        )}
        {snapshot.isWeighted && (
          <button disabled={text.trim() === ''} onClick={() => post({ type: 'suggestWeights' })}>
            {l10n.t('Suggest weights')}
          </button>
        )}
      </div>
      <Rates />
    </>
  );
}

/** The inputs of the M/M/c model. Both rates are required; the concurrency defaults to 1. */
function Rates() {
  const { snapshot, post } = useRing();
  const postRates = (group: HTMLElement): void => {
    const values = [...group.querySelectorAll('input')].map((input) => input.valueAsNumber);
    const [arrivals = NaN, parallel = NaN, service = NaN] = values;
    if (arrivals > 0 && service > 0) {
      post({ type: 'rates', rates: { arrivals, parallel: parallel > 0 ? parallel : 1, service } });
    } else if (values.every((value) => Number.isNaN(value))) post({ type: 'rates' });
  };
  const field = (name: 'arrivals' | 'parallel' | 'service', label: string) => (
    <LabeledControl label={label}>
      <NumberInput id={`rate-${name}`} min={0} step="any" value={snapshot.choices.rates?.[name]} />
    </LabeledControl>
  );
  return (
    <div class="controls" onChange={(event) => postRates(event.currentTarget)}>
      {field('arrivals', l10n.t('Total requests/s'))}
      {field('parallel', l10n.t('Workers per server'))}
      {field('service', l10n.t('Requests/s per worker'))}
    </div>
  );
}
