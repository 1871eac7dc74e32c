import * as l10n from '../../src/base/l10n';
import type { RingTypedKey } from '../../src/protocol/ring';
import type { Distribution, ServerShare } from './distribution';
import { toCssColor } from './serverColors';

/** Each part that a server can play has one color, so that a lost zone needs no more than a server. */
const ROLES = {
  owner: { color: toCssColor(1), label: () => l10n.t('owner') },
  previous: { color: toCssColor(6), label: () => l10n.t('previous owner') },
  removed: { color: toCssColor(5), label: () => l10n.t('taken out') },
  added: { color: toCssColor(2), label: () => l10n.t('added') },
};

/** In a large pool, colors only the key's owners and the servers that come or go. */
export function colorStory(parts: Distribution, key: RingTypedKey | undefined): Distribution {
  if (parts.isColored) return parts;
  const roleOf = ({ index, server: { change } }: ServerShare) => {
    if (index === (key?.movesTo ?? key?.owner)) return ROLES.owner;
    if (change === 'removed' || change === 'drained') return ROLES.removed;
    if (change === 'added') return ROLES.added;
    return index === key?.owner ? ROLES.previous : undefined;
  };
  const byIndex = parts.byIndex.map((part) => {
    const role = roleOf(part);
    return role ? { ...part, color: role.color } : part;
  });
  const all = parts.all.map((part) => byIndex[part.index] ?? part);
  return { ...parts, all, byIndex, mostLoaded: byIndex[parts.mostLoaded?.index ?? -1] };
}

/** Says what each color of `colorStory` means. A small pool's colors are explained by its table. */
export function listStoryColors({
  isColored,
  all,
}: Distribution): { color: string; label: string }[] {
  return Object.values(ROLES)
    .filter(({ color }) => !isColored && all.some((part) => part.color === color))
    .map(({ color, label }) => ({ color, label: label() }));
}
