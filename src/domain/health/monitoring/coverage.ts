// Only this file decides whether we see the whole ensemble. While we don't, no code may show or record
// a total, limit or forecast for it, because one server's numbers would be mistaken for the total.

import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { sentences } from '../../common/joinText';
import { capitalize } from '../../common/language';
import { type EnsembleModel, isUnlisted, modelEnsemble, presenceOf } from './ensembleModel';
import { type EnsembleSample, hasContact, isUnqueried, type MemberSample } from './ensembleSample';
import { isVoting } from './presence';
import { hasId, nameServers } from './serverNames';

export const explainNoContact = (sample: EnsembleSample): string =>
  isUnqueried(sample) ? l10n.t('No server was queried.') : l10n.t('No server is responding.');

export const askForOwnAddresses = (): string =>
  l10n.t("List only each server's own address in the connect string.");

/** A refusal that other addresses in the connect string would resolve. */
export class AddressesNeeded extends UserError {}

/**
 * Splits the voters that have their own address. A voter is checked if it answered our query, or is
 * known to be down.
 */
function splitVoters(model: EnsembleModel): Record<'checked' | 'unchecked', MemberSample[]> {
  const voters = model.servers.filter(
    (server) => server.isShared !== true && isVoting(server) && !isUnlisted(server, model),
  );

  const checked = voters.filter((voter) => {
    const { sign, state } = presenceOf(voter, model);
    return sign === 'status' || sign === 'idle' || state === 'down';
  });
  return { checked, unchecked: voters.filter((voter) => !checked.includes(voter)) };
}

/** Returns a sentence that names the unchecked voters, or undefined if there are none. */
export function nameUnchecked(model: EnsembleModel): string | undefined {
  const { checked, unchecked } = splitVoters(model);
  const uncheckedCount = model.voters - checked.length;
  if (uncheckedCount <= 0) return undefined;

  // The member list also has the voters for which we have no address.
  const missingVoters =
    model.list?.members
      .filter(({ id, isVoter }) => isVoter && checked.every((voter) => voter.id !== id))
      .map(({ id, isVoter }) => ({ id, isVoter, address: `server.${id}` })) ?? unchecked;

  // A server that has not told us its ID may be any of the listed voters, so we can only count them.
  if (missingVoters.length !== uncheckedCount) {
    return l10n.t('{0} of {1} voters could not be checked.', uncheckedCount, model.voters);
  }

  const sentence = model.servers.some(({ isShared }) => isShared)
    ? l10n.t('{0} could not be checked through a shared address.', nameServers(missingVoters))
    : l10n.t('{0} could not be checked.', nameServers(missingVoters));
  // Without an ID, the sentence may start with an address, which must keep its case.
  return missingVoters.every(hasId) ? capitalize(sentence) : sentence;
}

/**
 * Says in one line which voters were not checked, and how to reach them. Undefined if the sample
 * covers the whole ensemble, or if there is no sample yet.
 */
export function describeUnchecked(sample: EnsembleSample | undefined): string | undefined {
  if (!sample) return undefined;
  if (!hasContact(sample)) return explainNoContact(sample);

  const model = modelEnsemble(sample);
  const uncheckedText = nameUnchecked(model);
  if (uncheckedText === undefined) return undefined;

  // Don't ask for a server's address if the user has already given it.
  const givenVoter = findGivenVoter(model);
  const { reason, advice } = presenceOf(givenVoter, model);
  return sentences(uncheckedText, givenVoter ? (advice ?? reason) : askForOwnAddresses());
}

/** Whether voters are unchecked only because the connect string doesn't lead to them. */
export function needsOwnAddresses(sample: EnsembleSample | undefined): boolean {
  if (!sample || !hasContact(sample)) return false;

  const model = modelEnsemble(sample);
  return nameUnchecked(model) !== undefined && !findGivenVoter(model);
}

const findGivenVoter = (model: EnsembleModel): MemberSample | undefined =>
  splitVoters(model).unchecked.find(({ isDiscovered }) => !isDiscovered);

/** Like `describeUnchecked`, but undefined if no server responds, since the verdict already says so. */
export const remarkOnUnchecked = (sample: EnsembleSample | undefined): string | undefined =>
  sample && hasContact(sample) ? describeUnchecked(sample) : undefined;

/**
 * Whether a quorum runs on voters that the connect string doesn't lead to, as behind a load balancer
 * or one forwarded port. Neither waiting nor a setting on the servers can help then.
 */
export function isQuorumHidden(model: EnsembleModel): boolean {
  const { unchecked } = splitVoters(model);
  const seen = model.servers.filter(
    (server) => !server.isShared && presenceOf(server, model).sign === 'status' && isVoting(server),
  );
  return (
    model.hasQuorum &&
    nameUnchecked(model) !== undefined &&
    unchecked.every(({ isDiscovered, hasAnswered }) => isDiscovered && !hasAnswered) &&
    (!model.leader || seen.length < (model.needed ?? 1))
  );
}

/** @throws UserError if a voter is unchecked */
export function requireWholeView(sample: EnsembleSample | undefined): void {
  const reason = describeUnchecked(sample);
  if (reason === undefined) return;
  throw needsOwnAddresses(sample) ? new AddressesNeeded(reason) : new UserError(reason);
}

/** Whether the sample leaves a voter unchecked: it gave no answer, and isn't known to be down. */
export const isPartialView = (sample: EnsembleSample | undefined): boolean =>
  describeUnchecked(sample) !== undefined;
