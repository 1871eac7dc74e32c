import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { formatCount } from '../../common/numbers';

const MAX_POOLS = 10_000;
const MAX_SERVERS = 100_000;
/** Limits the file's length and, separately, the total text repeated during expansion. */
export const MAX_CHARACTERS = 4_000_000;

/** Thrown when a file exceeds its budget. The message names the limit. */
export class BudgetError extends UserError {}

/**
 * The limits for reading one file. Files are read as soon as they are opened, even in an untrusted
 * workspace, and aliases, templates and inherited settings let a few lines describe millions of
 * servers. Readers charge the budget before they expand anything; each method throws a
 * `BudgetError` once its limit is exceeded.
 */
export class Budget {
  #pools = 0;
  #servers = 0;
  #characters = 0;

  /** Charges one pool. */
  addPool(): void {
    if (++this.#pools <= MAX_POOLS) return;
    throw new BudgetError(
      l10n.t(
        'This file has more than {0} pools. Move yours to its own file.',
        formatCount(MAX_POOLS),
      ),
    );
  }

  /** Charges servers against a limit shared by all pools. */
  addServers(count: number): void {
    this.#servers += count;
    if (this.#servers <= MAX_SERVERS) return;
    throw new BudgetError(
      l10n.t(
        'This file has more than {0} servers. Move your pool to its own file.',
        formatCount(MAX_SERVERS),
      ),
    );
  }

  /**
   * Charges text that appears once in the file but is repeated by an alias, a template or
   * inheritance.
   */
  addRepeatedText(characters: number): void {
    this.#characters += characters;
    if (this.#characters <= MAX_CHARACTERS) return;
    throw new BudgetError(
      l10n.t(
        'Aliases, templates or inherited settings expand this file by more than {0} characters. Move your pool to its own file.',
        formatCount(MAX_CHARACTERS),
      ),
    );
  }
}
