import * as l10n from '../../base/l10n';
import { parseRegistryAddress } from '../../domain/applications/dubbo/registryAddress';
import { invalid, isProblems, type Problem, type Result } from '../../domain/common/problem';
import { gatewayOf, type AddressMap } from '../../domain/znodes/connection/addressMap';
import { hasAddressPassword } from '../../domain/znodes/connection/addressPassword';
import { isLoopbackHost } from '../../domain/znodes/connection/loopback';
import { findPathProblem, type PathProblem } from '../../domain/znodes/path';

export const DEFAULT_PORT = 2181;

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

export interface ConnectString {
  readonly hosts: readonly HostPort[];
  /** `/a/b`, or the empty string when the connection sees the whole tree. */
  readonly chroot: string;
}

/** URL schemes that other tools put in front of the host list. */
const SCHEME = /^(?:zookeeper|zk):\/\//i;

/**
 * Parses a connect string such as `host1:2181,host2,[2001:db8::1]:2181/chroot`. Also accepts forms
 * that people paste from other tools: a `zookeeper://` prefix, spaces between hosts, a trailing
 * slash, Dubbo's `?backup=`, the chroot repeated after each host, and whatever `normalizeAddress`
 * corrects. The port defaults to 2181, and a chroot of `/` means no chroot.
 * @param options.isScripted refuses a trailing slash, since `host/apps/$name` must not mean all of
 *   `/apps` if the variable is empty
 * @returns the hosts and chroot, or the first problem found
 */
export function parseConnectString(
  typed: string,
  { isScripted = false } = {},
): Result<ConnectString, [Problem]> {
  const text = normalizeAddress(typed);
  const refusal = checkForPassword(text);
  if (refusal) return invalid(refusal);
  if (isScripted && /\/\s*(?:,|$)/.test(text)) {
    return invalid(describeChroot({ kind: 'trailingSlash' }));
  }

  const dubboHosts = /^\s*zookeeper:\/\/[^/?]*\?/.test(text)
    ? parseRegistryAddress(text)?.hosts
    : undefined;
  const trimmed = dubboHosts ?? text.trim().replace(SCHEME, '');
  if (trimmed === '') {
    return invalid(l10n.t('Enter at least one host, for example localhost:2181.'));
  }

  const [scheme] = /^[a-z][a-z0-9+.-]*:\/\//i.exec(trimmed) ?? [];
  if (scheme !== undefined) {
    return invalid(
      scheme === 'dns-srv://'
        ? l10n.t(
            'Edit the connection to look up the servers for "dns-srv://", or enter their addresses.',
          )
        : l10n.t('Remove "{0}" and start with the first host.', shorten(scheme)),
    );
  }

  const { hostPart, chroots } = splitChroots(trimmed);
  const [chroot = '', another] = chroots;
  if (another !== undefined) {
    return invalid(
      l10n.t(
        'The hosts have different chroots, {0} and {1}. Enter just one, after the last host.',
        shorten(chroot),
        shorten(another),
      ),
    );
  }

  const problem = chroot === '' ? undefined : findPathProblem(chroot);
  if (problem) return invalid(describeChroot(problem));

  const hosts: HostPort[] = [];
  for (const [index, item] of hostPart.split(/\s*,\s*|\s+/).entries()) {
    if (item === '') {
      return invalid(l10n.t('Host {0} is empty. Enter it or remove the comma.', index + 1));
    }

    const parsed = parseHost(item);
    if (isProblems(parsed)) return parsed;
    hosts.push(parsed);
  }

  return { hosts, chroot };
}

/**
 * Returns a refusal if an address contains a password, as Dubbo's can. Addresses are shown, logged and
 * saved, so check this before any message quotes one.
 */
export function checkForPassword(typed: string): string | undefined {
  return hasAddressPassword(normalizeAddress(typed))
    ? l10n.t('Remove the username and password from the address, and sign in separately.')
    : undefined;
}

/** The characters that a Chinese input method types for `.`, `,` and brackets, and NFKC keeps. */
const CHINESE_PUNCTUATION: Readonly<Record<string, string>> = {
  '。': '.',
  '、': ',',
  '【': '[',
  '】': ']',
};

/**
 * Corrects how an address was typed or pasted: quotes around it, a sentence's final punctuation,
 * invisible characters, spaces around a colon, semicolons between hosts, and the full-width
 * characters of an input method. A chroot stays as it is, because its names may contain any of them.
 */
function normalizeAddress(text: string): string {
  const unquoted = text.trim().replace(/^["'`“‘「](.*)["'`”’」][,;，；。]?$/su, '$1');
  const [, hosts = '', chroot = ''] =
    /^((?:[^/／]*[:：][/／]{2})?[^/／]*)(.*)$/su.exec(unquoted) ?? [];
  const plainHosts = hosts
    .normalize('NFKC')
    .replace(/\p{Cf}/gu, '')
    .replace(/[;。]$/, '')
    .replace(/[。、【】]/g, (character) => CHINESE_PUNCTUATION[character] ?? character)
    .replace(/(?<![\s:]) *: *(?=\d)/g, ':');
  // In a Dubbo address, a semicolon starts another registry.
  const separated = plainHosts.includes('?') ? plainHosts : plainHosts.replaceAll(';', ',');
  return separated + chroot.replace(/^／/, '/');
}

/**
 * Splits a connect string into its host list and distinct chroots. ZooKeeper treats everything
 * after the first slash as one chroot, even `/app,zk2:2181/app`, which is never what the user
 * meant.
 */
function splitChroots(text: string): { hostPart: string; chroots: string[] } {
  const slash = text.indexOf('/');
  if (slash < 0) return { hostPart: text, chroots: [] };

  const [first = '', ...others] = text.slice(slash).split(',').map(trimTrailingSlashes);
  const more = others.map((other) => {
    const [host = ''] = other.split('/', 1);
    return { host: host.trim(), chroot: other.slice(host.length) };
  });
  const areHosts = more.every(({ host, chroot }) => /:\d+$/.test(host) || chroot === first);
  if (!areHosts) {
    return { hostPart: text.slice(0, slash), chroots: [trimTrailingSlashes(text.slice(slash))] };
  }

  const chroots = [first, ...more.map(({ chroot }) => chroot)].filter((chroot) => chroot !== '');
  const hostPart = [text.slice(0, slash), ...more.map(({ host }) => host)].join();
  return { hostPart, chroots: [...new Set(chroots)] };
}

function trimTrailingSlashes(path: string): string {
  return path.trimEnd().replace(/\/+$/, '');
}

function parseHost(text: string): Result<HostPort, [Problem]> {
  const bracketed = /^\[([0-9a-fA-F:.]+(?:%[\w.-]+)?)\](?::(.*))?$/.exec(text);
  if (!bracketed && text.split(':').length > 2) {
    return invalid(
      l10n.t(
        '"{0}" has several colons. Put an IPv6 address in brackets, for example [::1]:2181.',
        shorten(text),
      ),
    );
  }

  const [, host = '', port] = bracketed ?? /^([^:]*)(?::(.*))?$/.exec(text) ?? [];
  if (host === '') return invalid(l10n.t('A host is missing before the colon.'));
  // A number is a port after a mistyped colon, as in `localhost;2182`.
  if (!bracketed && (!/^\w([\w.-]*[\w.])?$/.test(host) || /^\d+$/.test(host))) {
    return invalid(l10n.t('"{0}" is not a host name or address.', shorten(host)));
  }

  if (port === undefined) return { host, port: DEFAULT_PORT };
  if (port === '') {
    return invalid(l10n.t('A port is missing after the colon. Enter one or remove the colon.'));
  }

  const number = Number(port);
  if (!/^\d{1,5}$/.test(port) || number < 1 || number > 65535) {
    return invalid(l10n.t('"{0}" is not a port. Use a number from 1 to 65535.', shorten(port)));
  }

  return { host, port: number };
}

function describeChroot(problem: PathProblem): string {
  switch (problem.kind) {
    case 'notAbsolute':
      return l10n.t('The chroot must start with a slash.');
    case 'trailingSlash':
      return l10n.t('It ends with a slash. Add the missing name, or remove the slash.');
    case 'emptySegment':
      return l10n.t('The chroot has two slashes in a row. Remove one.');
    case 'relativeSegment':
      return l10n.t('The chroot cannot contain the names "." or "..". Enter the full path.');
    case 'character':
      return l10n.t(
        'ZooKeeper does not allow the character U+{0} at position {1} of the chroot. Remove it.',
        problem.code.toString(16).toUpperCase().padStart(4, '0'),
        problem.index + 1,
      );
  }
}

function shorten(text: string): string {
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}

/**
 * Parses a ZooKeeper 3.10 DNS SRV address such as `dns-srv://service.example.com/app`. Returns
 * undefined for any other text.
 */
export function parseService(text: string): { service: string; chroot: string } | undefined {
  const [, service, chroot = ''] = /^dns-srv:\/\/([\w.-]+)(\/.*)?$/i.exec(text.trim()) ?? [];
  return service === undefined ? undefined : { service, chroot };
}

/** Formats `host:port`, with brackets around an IPv6 address. */
export function formatHost({ host, port }: HostPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Formats a connect string in canonical form. */
export function formatConnectString({ hosts, chroot }: ConnectString): string {
  return hosts.map(formatHost).join(',') + chroot;
}

/**
 * Returns the chroot of a connect string (`/a/b`), or the empty string if it has none or is
 * invalid.
 */
export function chrootOf(connectString: string): string {
  const parsed = parseConnectString(connectString);
  return isProblems(parsed) ? '' : parsed.chroot;
}

/** Returns the hosts of a connect string, or none if it is invalid. */
export function hostsOf(connectString: string): readonly HostPort[] {
  const parsed = parseConnectString(connectString);
  return isProblems(parsed) ? [] : parsed.hosts;
}

/** Whether every host is a loopback address or `localhost`. */
export function isLoopback({ hosts }: ConnectString): boolean {
  return hosts.every(({ host }) => isLoopbackHost(host));
}

/**
 * Returns the address to dial for a server, which is its own address unless the map overrides it.
 */
export function applyAddressMap(server: HostPort, map: AddressMap | undefined): HostPort {
  const text = map?.[formatHost(server)];
  if (text === undefined) return server;

  const { hostname, port } = new URL(`tcp://${text}`);
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || server.port) };
}

/** Builds a key from the servers and the route to them, ignoring host order and case. */
export function canonicalHosts({ hosts }: ConnectString, map: AddressMap | undefined): string {
  const texts = hosts.map((host) => {
    const named = formatHost(host);
    const target = formatHost(applyAddressMap(host, map));
    return (named === target ? named : `${named}=${target}`).toLowerCase();
  });
  const gateway = gatewayOf(map);
  return [...new Set(texts)].sort().join(',') + (gateway === undefined ? '' : ` ${gateway}`);
}

/**
 * Identifies the tree that a connection shows: its servers and its chroot. Undefined for an invalid
 * connect string.
 */
export function canonicalAddress(connection: {
  readonly connectString: string;
  readonly addressMap?: AddressMap | undefined;
}): string | undefined {
  const parsed = parseConnectString(connection.connectString);
  return isProblems(parsed)
    ? undefined
    : canonicalHosts(parsed, connection.addressMap) + parsed.chroot;
}
