import { messageOf } from '../../../base/assert';
import * as l10n from '../../../base/l10n';
import type { ServerRefusal, ServerRemedy } from '../../../domain/health/monitoring/ensembleSample';
import type { FourLetterWord } from '../../../zk/admin/fourLetterWords';
import { ServerCommandError } from '../../../zk/api/serverCommandError';

/**
 * Allows the commands that the Health page uses, plus `ruok`, because liveness
 * probes restart the pod without it.
 */
export const WHITELIST: ServerRemedy = {
  line: '4lw.commands.whitelist=srvr,ruok,mntr,conf,cons,dump,envi',
  to: 'zoo.cfg',
};

/** Describes why a four-letter word failed, and the config change that would allow it. */
export function toRefusal(source: FourLetterWord, error: unknown): ServerRefusal {
  const remedy = findRemedy(source, error);
  const reason = remedy ? l10n.t("not in the server's whitelist") : messageOf(error);
  return { source, reason, remedy };
}

function findRemedy(word: FourLetterWord, error: unknown): ServerRemedy | undefined {
  if (ServerCommandError.is(error, 'NotWhitelisted')) return WHITELIST;
  // ClickHouse Keeper allows most commands by default, so suggest adding this command instead of
  // replacing the list.
  if (!ServerCommandError.is(error, 'NotAllowed')) return undefined;
  return { line: word, to: 'four_letter_word_allow_list' };
}
