import * as l10n from '../../../src/base/l10n';
import { formatCount } from '../../../src/domain/common/numbers';
import { formatTime } from '../../../src/domain/common/time';
import { sharePercent } from '../../../src/domain/rings/placement/loadLevel';
import type { RingEvent, RingView } from '../../../src/protocol/ring';
import { Disclosure } from '../../shared/components';
import { useRing, useShownKey } from '../state/context';
import { PlacementOptions } from './placementControls';

/** How the placement was verified, its options, the key's steps, and the membership changes. */
export function PlacementDetails() {
  const { snapshot } = useRing();
  const { state, presetNote, isAssigned, warnings, events, servers, message } = snapshot;
  const key = useShownKey();
  const notes = [...(state?.notes ?? []), ...warnings.map(({ message }) => message)];
  return (
    <Disclosure
      id="details"
      title={l10n.t('Details')}
      hint={
        notes.length > 0 &&
        (notes.length === 1 ? l10n.t('1 note') : l10n.t('{0} notes', notes.length))
      }
      // Without servers, the format or the server list is what the user needs next.
      startsOpen={servers.length === 0 && message !== ''}
    >
      <p class="basis">
        {state?.kind === 'exact' && message === '' && state.reason}{' '}
        {/* Next to an assumption, "verified" would mislead. */}
        {(state?.kind === 'exact' || state?.kind === 'chosen') &&
          !isAssigned &&
          !snapshot.policy &&
          presetNote}
      </p>
      <p class="note points">{describePoints(snapshot.after ?? snapshot.now)}</p>
      <TextList name="notes" label={l10n.t('Notes')} items={notes} />
      {!isAssigned && <PlacementOptions />}
      {key && key.steps.length > 0 && (
        <>
          <h2>{l10n.t('How {0} is placed', key.key)}</h2>
          <dl class="chain">
            {key.steps.map(({ label, value }) => (
              <>
                <dt class="note">{label}</dt>
                <dd>{value}</dd>
              </>
            ))}
          </dl>
        </>
      )}
      {events.length > 0 && <h2>{l10n.t('Events')}</h2>}
      <TextList name="events" label={l10n.t('Events')} items={events.map(formatEvent)} />
    </Disclosure>
  );
}

/** A list that scrolls if it is long. `name` is its CSS class. */
export function TextList(props: { name: string; label: string; items: readonly string[] }) {
  if (props.items.length === 0) return null;
  return (
    <ul class={`list ${props.name}`} tabIndex={0} aria-label={props.label}>
      {props.items.map((item) => (
        <li>{item}</li>
      ))}
    </ul>
  );
}

function describePoints(view: RingView | undefined): string {
  if (!view?.pointsPerServer) return '';

  const [fewest, most] = view.pointsPerServer;
  if (fewest < most) {
    return l10n.t('{0} to {1} points per server', formatCount(fewest), formatCount(most));
  }

  return most === 1
    ? l10n.t('1 point per server')
    : l10n.t('{0} points per server', formatCount(most));
}

function formatEvent({ time, text, moved }: RingEvent): string {
  const event = `${formatTime(time, Date.now())} ${text}`;
  if (moved === undefined) return event;

  const share = sharePercent(moved);
  return l10n.t('{0}, {1}', event, l10n.t('{0} of the hash space moved', share));
}
