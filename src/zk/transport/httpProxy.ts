/** Tells whether kubectl uses a proxy from the environment, by the rules of Go's `httpproxy`. */

import { BlockList, isIP } from 'node:net';
import { bareHost } from '../../base/hosts';
import type { Variables } from './findProgram';

const NEVER_PROXIED = ['127.0.0.0/8', '::1'];

/** @param server the URL of the API server, to which kubectl adds a missing scheme */
export function usesProxyVariable(server: string, variables: Variables = process.env): boolean {
  const read = (name: string): string =>
    [variables[name], variables[name.toLowerCase()]].find(Boolean) ?? '';
  const address = server.includes('://') ? server : `https://${server}`;
  if (!URL.canParse(address)) return read('HTTPS_PROXY') !== '';

  const url = new URL(address);
  const isPlain = url.protocol === 'http:';
  const host = bareHost(url.hostname);
  if (host === 'localhost' || read(isPlain ? 'HTTP_PROXY' : 'HTTPS_PROXY') === '') return false;

  const port = url.port || (isPlain ? '80' : '443');
  const entries = [...NEVER_PROXIED, ...read('NO_PROXY').toLowerCase().split(',')];
  return !entries.some((entry) => exempts(entry.trim(), host, port));
}

/** Whether an entry of `NO_PROXY` matches: `*`, a range, or an address or domain with an optional port. */
function exempts(entry: string, host: string, port: string): boolean {
  if (entry === '*') return true;

  const [, network, bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (network !== undefined) return isInRange(host, network, Number(bits));

  const name = isIP(entry) ? entry : bareHost(entry.replace(new RegExp(`:${port}$`), ''));
  if (isIP(host)) return isInRange(host, name, isIP(host) === 4 ? 32 : 128);

  // `example.com` also matches its subdomains, while `.example.com` matches only those.
  const domain = name.replace(/^\*\./, '.');
  if (domain.startsWith('.')) return host.endsWith(domain);
  return domain !== '' && (host === domain || host.endsWith(`.${domain}`));
}

function isInRange(host: string, network: string, bits: number): boolean {
  const version = isIP(network);
  if (version === 0 || version !== isIP(host) || bits > (version === 4 ? 32 : 128)) return false;

  const family = version === 4 ? 'ipv4' : 'ipv6';
  const range = new BlockList();
  range.addSubnet(network, bits, family);
  return range.check(host, family);
}
