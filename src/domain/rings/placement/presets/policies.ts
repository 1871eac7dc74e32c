import * as l10n from '../../../../base/l10n';
import { LookupTable } from '../lookup/table';
import type { Preset } from '../types';
import { XXH64 } from './hashNames';
import type { Definition, Routing } from './rules';

const policy = (id: string, title: string, description: string, routing: Routing): Definition => ({
  routing,
  preset: {
    id,
    program: l10n.t('Policy'),
    version: '',
    title,
    description: l10n.t(
      '{0} Keys have no fixed owner, so only the balance can be simulated.',
      description,
    ),
    options: [],
    source: 'definition',
    status: 'plain',
    picture: 'none',
    weighted: false,
    policy: true,
  } satisfies Preset,
  rules: () => ({
    key: XXH64,
    space: { kind: 'lookup', build: () => new LookupTable(Int32Array.of(-1), 2 ** 64) },
  }),
});

const inTurn: Routing['pick'] = (loads, request) => request % loads.length;

export const policies: readonly Definition[] = [
  policy('random', l10n.t('Random'), l10n.t('Each request goes to a random server.'), {
    compares: 'none',
    pick: (_loads, _request, draw) => draw(),
  }),
  policy('round-robin', l10n.t('Round robin'), l10n.t('Requests go to each server in turn.'), {
    compares: 'none',
    pick: inTurn,
  }),
  policy(
    'least-request',
    l10n.t('Least requests'),
    l10n.t('Each request goes to the server with the fewest open requests.'),
    // With identical servers and requests that never complete, this is the same as round robin.
    { compares: 'all', pick: inTurn },
  ),
  policy(
    'power-of-two-choices',
    l10n.t('Power of two choices'),
    l10n.t('Each request goes to the less busy of two random servers.'),
    {
      compares: 'two',
      pick(loads, _request, draw) {
        const [first, other] = [draw(), draw()];
        return (loads[other] ?? 0) < (loads[first] ?? 0) ? other : first;
      },
    },
  ),
];
