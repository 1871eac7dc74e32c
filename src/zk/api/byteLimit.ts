/**
 * The server builds each reply in memory, and answers a session in order. So whatever is in flight
 * takes its heap, and delays every other request. This much takes 8 seconds at 2 Mbit/s, which is
 * within the request timeout.
 */
const MAX_BYTES_IN_FLIGHT = 2 * 1024 * 1024;
/** Smaller transfers never wait. Their callers keep at most a few hundred of them in flight. */
const SMALL_BYTES = 8 * 1024;

/** The assumed size of a name in a list of children. A UUID takes this much. */
export const BYTES_PER_NAME = 40;

class BytesInFlight {
  private total = 0;
  private readonly waiting: { readonly bytes: number; readonly start: () => void }[] = [];

  acquire(bytes: number): Promise<void> {
    return new Promise((start) => {
      this.waiting.push({ bytes, start });
      this.startNext();
    });
  }

  release(bytes: number): void {
    this.total -= bytes;
    this.startNext();
  }

  private startNext(): void {
    for (let next = this.waiting[0]; next; next = this.waiting[0]) {
      if (this.total > 0 && this.total + next.bytes > MAX_BYTES_IN_FLIGHT) return;
      this.waiting.shift();
      this.total += next.bytes;
      next.start();
    }
  }
}

const byClient = new WeakMap<object, BytesInFlight>();

function bytesInFlightOf(client: object): BytesInFlight {
  const inFlight = byClient.get(client) ?? new BytesInFlight();
  byClient.set(client, inFlight);
  return inFlight;
}

/** Counts the transfers of a client's wrapper toward that client's limit. */
export function shareByteLimit(client: object, wrapper: object): void {
  byClient.set(wrapper, bytesInFlightOf(client));
}

/**
 * Runs a transfer as soon as a connection has room for it. All features share that room, in order
 * of arrival. A transfer that exceeds it runs alone.
 *
 * `transfer` must not wait for another transfer or for a slot of the caller's rate limiter, or it
 * can deadlock. So call this inside `RateLimiter.run`, and not around it.
 *
 * @param bytes the expected size of the values or names that it reads or writes
 * @throws the signal's reason, without running the transfer, if it has aborted while waiting
 */
export async function withinByteLimit<T>(
  client: object,
  bytes: number,
  transfer: () => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  if (!(bytes > SMALL_BYTES)) return transfer();

  const inFlight = bytesInFlightOf(client);
  const wholeBytes = Math.ceil(bytes);
  await inFlight.acquire(wholeBytes);
  try {
    signal?.throwIfAborted();
    return await transfer();
  } finally {
    inFlight.release(wholeBytes);
  }
}
