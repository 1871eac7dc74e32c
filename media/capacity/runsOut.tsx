import * as l10n from '../../src/base/l10n';
import { MAX_HEADROOM } from '../../src/domain/capacity/plan/growth';
import type { ReportRunsOut } from '../../src/domain/capacity/report/types';

const TICKS = [1, 10, 100, MAX_HEADROOM];

/** Returns a factor's position on the logarithmic axis, as a CSS percentage. */
const toOffset = (factor: number): string =>
  `${100 * Math.max(0, Math.min(1, Math.log(factor) / Math.log(MAX_HEADROOM)))}%`;

/** The resources as bars, in the order in which they run out. To a screen reader, it is a table. */
export function RunsOut({ rows, horizon, note }: ReportRunsOut) {
  const title = l10n.t('What runs out first');
  const lines = (
    <>
      {TICKS.map((tick) => (
        <span class="tick" style={{ left: toOffset(tick) }} />
      ))}
      {horizon && <span class="tick horizon" style={{ left: toOffset(horizon.factor) }} />}
    </>
  );
  return (
    <section class="runs-out">
      <h2>
        {title} <span class="note">{l10n.t('estimated multiples of this load')}</span>
      </h2>
      <table aria-label={title}>
        <tbody>
          {horizon && <Axis marks={[horizon]} />}
          {rows.map(({ label, factor, text, basis, isTight }, at) => (
            <tr class={at === 0 ? 'first' : undefined} data-tone={isTight ? 'warning' : undefined}>
              <th scope="row">{label}</th>
              <td>
                <div class="track">
                  {lines}
                  <span class="length" style={{ width: toOffset(factor) }} />
                  <span class="factor">
                    {text} <span class="note">{basis}</span>
                  </span>
                </div>
              </td>
            </tr>
          ))}
          <Axis
            marks={TICKS.map((factor) => ({
              factor,
              text: factor === 1 ? l10n.t('today') : `${factor}×`,
            }))}
          />
        </tbody>
      </table>
      <p class="note">{note}</p>
    </section>
  );
}

const Axis = ({ marks }: { readonly marks: readonly { factor: number; text: string }[] }) => (
  <tr class="axis" aria-hidden="true">
    <td />
    <td>
      <div class="track note">
        {marks.map(({ factor, text }) => (
          <span style={{ left: toOffset(factor) }}>{text}</span>
        ))}
      </div>
    </td>
  </tr>
);
