const reduceKnown =
  (combine: (a: number, b: number) => number) =>
  (values: readonly (number | undefined)[]): number | undefined => {
    const known = values.filter((value) => value !== undefined);
    return known.length > 0 ? known.reduce(combine) : undefined;
  };

/** Each of these combines the values that servers have reported. Undefined if there is none. */
export const maxKnown = reduceKnown((a, b) => Math.max(a, b));
export const minKnown = reduceKnown((a, b) => Math.min(a, b));
export const sumKnown = reduceKnown((a, b) => a + b);
