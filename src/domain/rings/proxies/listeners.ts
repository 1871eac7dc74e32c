/** Decides in which form a proxy sees the addresses of a pool's IPv4 clients. */

import * as l10n from '../../../base/l10n';
import { dualStackOption } from '../placement/presets/dualStack';
import type { Options } from '../placement/types';
import type { PoolWarning } from './pool';
import { asAssumption } from './reasons';

/**
 * How a listener gets an IPv4 client's address. `mapped`: with `::ffff:` before it. `plain`: as it
 * is, also from a header or the PROXY protocol. `none`: it takes only IPv6 clients.
 */
export type Ipv4Form = 'mapped' | 'plain' | 'none';

export interface ClientAddresses {
  readonly options: Options;
  readonly warning?: PoolWarning;
}

/** @param forms those of all listeners that lead to a pool which hashes client addresses */
export function describeClientAddresses(forms: readonly Ipv4Form[]): ClientAddresses {
  if (!forms.includes('mapped')) return { options: {} };
  if (!forms.includes('plain')) return { options: { [dualStackOption.name]: true } };

  const text = l10n.t(
    'On an IPv6 socket, an IPv4 client is hashed as ::ffff: followed by its address.',
  );
  return {
    options: {},
    warning: asAssumption(text, l10n.t('IPv4 clients connect to an IPv4 socket')),
  };
}
