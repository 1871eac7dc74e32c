/** A registry rarely says how its clients hash, so the user's answer is kept by connection and path. */

import type { RingChoices, RingMembers } from '../../domain/rings/choices';
import { EMPTY_WHAT_IF } from '../../domain/rings/placement/whatIf';
import { parseChoices } from '../../domain/rings/ringFields';
import type { Memento } from '../shared/host/memento';
import type { ZnodeMembers } from './chooseRing';

const keyOf = ({ connection, path }: ZnodeMembers): string =>
  `ringChoices:${JSON.stringify([connection, path])}`;

/** Stores a live ring's format, placement and settings, but not its keys or its what-if. */
export function rememberChoices(memento: Memento, choices: RingChoices): void {
  const { members, preset, options, replicas, distinctZones, rates } = choices;
  if (!('path' in members)) return;
  void memento.update(keyOf(members), { members, preset, options, replicas, distinctZones, rates });
}

/** Returns the choices that a ring opens with: the remembered ones, or else the defaults. */
export function recallChoices(memento: Memento, members: RingMembers): RingChoices {
  const kept = 'path' in members ? parseChoices(memento.get(keyOf(members))).choices : undefined;
  if (!kept) return { members, options: {}, whatIf: EMPTY_WHAT_IF };
  const layout = 'path' in kept.members ? kept.members.layout : undefined;
  return { ...kept, members: { ...members, ...(layout && { layout }) } };
}
