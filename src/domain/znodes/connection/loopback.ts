// Which hosts mean this machine. `isLoopbackHost` is the definition, and the other two differ from it
// on purpose. None of them resolves a name, and IPv6 addresses have no brackets here.

import { toLibraryAddress } from './address';

/** Whether a host is `localhost`, in 127.0.0.0/8 or `::1`, however the IPv6 address is spelled. */
export const isLoopbackHost = (host: string): boolean =>
  host.toLowerCase() === 'localhost' || toLibraryAddress(host)?.range() === 'loopback';

/**
 * Narrower: only the loopback addresses that `localhost` stands for. Another one, such as 127.0.0.2,
 * can be a server of its own on the same machine.
 */
export function isLocalhost(host: string): boolean {
  const address = toLibraryAddress(host);
  return address?.kind() === 'ipv4' ? address.toString() === '127.0.0.1' : isLoopbackHost(host);
}

/** Wider: also the wildcard addresses `0.0.0.0` and `::`, which mean "this server" on every machine. */
export const isOwnHost = (host: string): boolean =>
  isLoopbackHost(host) ||
  toLibraryAddress(host)
    ?.toByteArray()
    .every((byte) => byte === 0) === true;
