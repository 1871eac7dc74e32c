import '../../shared/language';
import type { HeadroomQuestion } from '../../../src/domain/rings/headroom/question';
import { type FromPlacer, KeyPlacer, type ToPlacer } from './keyPlacer';

/**
 * The worker's global scope. Placing keys here keeps the page responsive without involving the
 * extension host.
 */
interface Thread {
  onmessage: ((event: MessageEvent<ToPlacer>) => void) | null;
  postMessage(message: FromPlacer): void;
}
const thread = self as unknown as Thread;
const placer = new KeyPlacer();
/** Counts the requests that make a running comparison obsolete. */
let generation = 0;
/** The ID of the only search for headroom that may continue. */
let currentSearch: number | undefined;
/** A pause takes a few milliseconds, so a search with many short steps can't pause after each. */
const TIME_SLICE_MS = 30;

const receiveMessages = () => new Promise((resolve) => void setTimeout(resolve));

/** Pauses after each row, so that a change of the servers or keys doesn't wait for the rest. */
async function compare(presets: readonly string[]): Promise<void> {
  const started = ++generation;
  const rows = [];
  for (const row of placer.compare(presets)) {
    rows.push(row);
    await receiveMessages();
    if (started !== generation) return;
  }

  thread.postMessage({ type: 'comparison', rows });
}

async function assessHeadroom(id: number, question: HeadroomQuestion): Promise<void> {
  currentSearch = id;
  const steps = placer.assessHeadroom(question);
  if (!steps) return;

  let resumed = performance.now();
  for (;;) {
    const step = steps.next();
    if (step.done) return thread.postMessage({ type: 'headroom', id, answer: step.value });
    if (performance.now() - resumed < TIME_SLICE_MS) continue;
    await receiveMessages();
    if (currentSearch !== id) return;
    resumed = performance.now();
  }
}

thread.onmessage = ({ data }) => {
  switch (data.type) {
    case 'keys':
      return placer.setKeys(data.list);
    case 'minute':
      generation++;
      return thread.postMessage({ type: 'minuteSummary', summary: placer.showMinute(data.name) });
    case 'place':
      generation++;
      thread.postMessage({ type: 'summary', summary: placer.place(data) });
      // This withdraws a fix that was for other servers or keys.
      return thread.postMessage({ type: 'fix', fix: placer.knownFix });
    case 'fix':
      return thread.postMessage({ type: 'fix', fix: placer.findFix() });
    case 'headroom':
      return void assessHeadroom(data.id, data.question);
    case 'cancelHeadroom':
      currentSearch = undefined;
      return;
    case 'compare':
      return void compare(data.presets);
    case 'rows':
      return thread.postMessage({ type: 'rows', id: data.id, page: placer.rows(data.query) });
  }
};
