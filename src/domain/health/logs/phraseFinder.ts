/**
 * Finds many literal phrases in one pass, ignoring ASCII case. It takes one table lookup per
 * character, whatever the text (Aho and Corasick, 1975).
 */
export class PhraseFinder {
  /** Maps a UTF-16 code unit to its column in `next`. Units that no phrase has share column 0. */
  private readonly columns = new Uint8Array(0x10000);
  private readonly width: number;
  private readonly next: Uint16Array;
  /** Like `next`, but with the offset of each state's row, inverted if a phrase ends there. */
  private readonly rows: Int32Array;
  /** The indexes of the phrases that end in each state. */
  private readonly ends: (number[] | undefined)[] = [undefined];

  /** @param phrases in lowercase, with fewer than 65,536 characters in all, and 255 distinct ones */
  constructor(phrases: readonly string[]) {
    const all = phrases.join('');
    const alphabet = [...new Set(all)];
    for (const [index, character] of alphabet.entries()) {
      this.columns[character.charCodeAt(0)] = index + 1;
      this.columns[character.toUpperCase().charCodeAt(0)] = index + 1;
    }
    this.width = alphabet.length + 1;
    this.next = new Uint16Array((all.length + 1) * this.width);
    for (const [index, phrase] of phrases.entries()) this.insert(phrase, index);
    this.linkSuffixes();
    const { width, ends } = this;
    this.rows = Int32Array.from(this.next.subarray(0, ends.length * width), (state) =>
      ends[state] ? ~(state * width) : state * width,
    );
  }

  /** Calls `onFound` with the index of a phrase each time that it occurs. */
  find(text: string, onFound: (phrase: number) => void): void {
    const { columns, width, rows, ends } = this;
    let row = 0;
    for (let at = 0; at < text.length; at++) {
      row = rows[row + (columns[text.charCodeAt(at)] ?? 0)] ?? 0;
      if (row >= 0) continue;
      row = ~row;
      for (const phrase of ends[row / width] ?? []) onFound(phrase);
    }
  }

  private insert(phrase: string, index: number): void {
    let state = 0;
    for (const character of phrase) {
      const cell = state * this.width + (this.columns[character.charCodeAt(0)] ?? 0);
      state = this.next[cell] ||= this.ends.push(undefined) - 1;
    }
    (this.ends[state] ??= []).push(index);
  }

  /** Makes each missing transition continue from the longest suffix that starts a phrase. */
  private linkSuffixes(): void {
    const { width, next, ends } = this;
    const queue = [{ state: 0, suffix: 0 }];
    for (const { state, suffix } of queue) {
      for (let column = 0; column < width; column++) {
        const child = next[state * width + column] ?? 0;
        const fallback = state === 0 ? 0 : (next[suffix * width + column] ?? 0);
        if (child === 0) {
          next[state * width + column] = fallback;
          continue;
        }
        const inherited = ends[fallback];
        if (inherited) (ends[child] ??= []).push(...inherited);
        queue.push({ state: child, suffix: fallback });
      }
    }
  }
}
