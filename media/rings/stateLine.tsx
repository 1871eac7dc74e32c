import { labelRingState } from '../../src/domain/rings/descriptions';
import { useRing } from './context';

/** Says, right above the answer, how far it can be trusted and what can change it. */
export function StateLine() {
  const { state, message } = useRing().snapshot;
  if (!state) return null;
  return (
    <div class="ring-state" data-state={state.kind} role="status">
      {/* A message means that the ring is missing or outdated, so "Exact" would be false. */}
      {message === '' && state.kind !== 'none' && (
        <p>
          <strong>{labelRingState(state)}</strong> · {state.reason}
        </p>
      )}
      {state.caveats.map((caveat) => (
        <p>{caveat}</p>
      ))}
    </div>
  );
}
