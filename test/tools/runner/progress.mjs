// @ts-check
/** Shows that a test run is alive. It prints whole lines, so it needs no terminal. */

const INTERVAL_MS = 25_000;

/** @type {Set<() => string>} */
const activities = new Set();

let start = Date.now();

/** Prints the current activities at intervals, until the process ends. */
export function startProgress() {
  start = Date.now();
  const print = () => printProgress([...activities].map((describe) => describe()).join('; '));
  setInterval(print, INTERVAL_MS).unref();
}

/** Prints a line that begins with the elapsed time. @param {string} text */
export function printProgress(text) {
  const seconds = Math.round((Date.now() - start) / 1000);
  console.log(`${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}  ${text}`);
}

/**
 * Lists some work in the progress lines until it settles.
 * @template T
 * @param {Promise<T>} work
 * @param {() => string} describe called for each line
 */
export function trackProgress(work, describe) {
  activities.add(describe);
  return work.finally(() => activities.delete(describe));
}
