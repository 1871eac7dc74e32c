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

thread.onmessage = ({ data }) => {
  switch (data.type) {
    case 'keys':
      return placer.setKeys(data.list);
    case 'place':
      thread.postMessage({ type: 'summary', summary: placer.place(data) });
      // This withdraws a fix that was for other servers or keys.
      return thread.postMessage({ type: 'fix', fix: placer.knownFix });
    case 'fix':
      return thread.postMessage({ type: 'fix', fix: placer.findFix() ?? null });
    case 'rows':
      return thread.postMessage({ type: 'rows', id: data.id, page: placer.rows(data.query) });
  }
};
