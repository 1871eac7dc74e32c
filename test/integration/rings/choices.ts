/** Reads the choices in the JSON of `zkw ring shares`, as a user would read them. */

interface ChoiceJson {
  readonly serversToAdd: number | null;
  readonly newServerWeight?: number;
  readonly setting?: { readonly line: string; readonly scope: string; readonly factor?: number };
  readonly moved?: number;
}

export interface HeadroomJson extends ChoiceJson {
  readonly verdict: string;
  readonly busiest: { readonly utilization: number };
  readonly worstFailure?: { readonly utilization: number };
  readonly alternative?: ChoiceJson;
  readonly needs?: readonly { readonly weight: number; readonly capacity: number }[];
  readonly lines: readonly string[];
}

export interface Choice {
  readonly text: string;
  readonly serversToAdd: number;
  /** The line that the whole pool gets, such as another hash. */
  readonly line: string | undefined;
  /** Returns an existing server's new weight. */
  readonly reweigh: (weight: number) => number;
  /** Undefined if the text names none, so that the user copies a server's line. */
  readonly newServerWeight: number | undefined;
  readonly moved: number | undefined;
}

/** Lists the first choice, and the second if there is one. Their weights come from their texts. */
export function listChoices(headroom: HeadroomJson): Choice[] {
  return [headroom, headroom.alternative].flatMap((choice, index) => {
    if (typeof choice?.serversToAdd !== 'number') return [];

    const { serversToAdd, setting, moved } = choice;
    const text = headroom.lines[index] ?? '';
    const readNumber = (pattern: RegExp) => Number(pattern.exec(text)?.[1]) || undefined;
    const factor = readNumber(/every weight times (\d+)/) ?? 1;
    const sameWeight = readNumber(/weight[ =](\d+)`? on every server/);
    return {
      text,
      serversToAdd,
      line: setting?.scope === 'pool' ? setting.line : undefined,
      reweigh: (weight: number) => (weight === 0 ? 0 : (sameWeight ?? weight * factor)),
      newServerWeight: readNumber(/more servers? with weight (\d+)/),
      moved,
    };
  });
}

/** The highest utilization that the answer names. */
export const findWorstUtilization = ({ busiest, worstFailure }: HeadroomJson): number =>
  Math.max(busiest.utilization, worstFailure?.utilization ?? 0);
