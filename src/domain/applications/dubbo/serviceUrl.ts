import * as l10n from '../../../base/l10n';
import { invalid, type Result } from '../../common/problem';
import { HIDDEN_ADDRESS, MAX_URL_LENGTH, parseUrlName } from '../../znodes/urlName';
import { decodeName } from '../../znodes/visibleText';

/** A provider, consumer or override rule, whose znode name is its percent-encoded URL. */
export interface ServiceUrl {
  readonly scheme: string;
  /** Without the brackets of an IPv6 address. */
  readonly host: string;
  readonly port: string | undefined;
  /** Can contain credentials, so show only selected ones. */
  readonly parameters: ReadonlyMap<string, string>;
}

const HOST_AND_PORT = /^(?:\[([^\]]+)\]|([^:]*))(?::(\d{1,5}))?$/;

/** Matches the percent-encoded URLs that Dubbo and SOFARPC use as znode names. */
export const ENCODED_URL = /^[a-zA-Z][\w.+-]*%3A%2F%2F/i;

/** Parses a znode name written by `ZookeeperRegistry.toUrlPath`. */
export function parseServiceUrl(name: string): Result<ServiceUrl> {
  if (name.length > MAX_URL_LENGTH) return invalid(l10n.t('its name is too long for a URL'));
  if (name.includes('%') && decodeName(name) === undefined) {
    return invalid(l10n.t('not a percent-encoded URL'));
  }

  const url = parseUrlName(name);
  const [, v6, host = v6, port] = HOST_AND_PORT.exec(url?.address ?? ':') ?? [];
  if (!url || host === undefined || host === HIDDEN_ADDRESS) {
    return invalid(l10n.t('not a URL with host and port'));
  }

  // Dubbo treats an empty parameter as an absent one.
  const parameters = new Map([...url.parameters].filter(([, value]) => value !== ''));
  return { scheme: url.scheme, host, port, parameters };
}

/** A parameter, or the application-wide default that versions before 2.7.2 register. */
export const parameterOf = ({ parameters }: ServiceUrl, name: string): string | undefined =>
  parameters.get(name) ?? parameters.get(`default.${name}`);

/** Consumers skip a provider with `disabled=true` or `enabled=false`. */
export const isSwitchedOff = (url: ServiceUrl): boolean =>
  parameterOf(url, 'disabled') === 'true' || parameterOf(url, 'enabled') === 'false';

/** Returns `host:port`, with an IPv6 host in brackets, or only the host if there is no port. */
export const addressOf = ({ host, port }: ServiceUrl): string =>
  port === undefined ? host : `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** Like `parameterOf`, but a provider's `protocol` is its scheme. */
export const offerOf = (url: ServiceUrl, name: string): string | undefined =>
  name === 'protocol' && !['consumer', 'override'].includes(url.scheme)
    ? url.scheme
    : parameterOf(url, name);

/**
 * Lists the parameters that keep a consumer from using a provider or an override rule
 * (`UrlUtils.isMatch`, `RegistryDirectory`). An absent group or version matches only an absent one.
 */
export function listMismatches(consumer: ServiceUrl, offer: ServiceUrl): string[] {
  return ['group', 'version', 'classifier', 'protocol'].filter((name) => {
    const isOptional = name === 'classifier' || name === 'protocol';
    const wanted = parameterOf(consumer, name) ?? (isOptional ? '*' : undefined);
    const offered = offerOf(offer, name);
    if (wanted === '*' || wanted === offered) return false;
    if (offered === undefined) return name !== 'protocol';

    const isList = name === 'group' || name === 'protocol';
    return !(isList && wanted?.split(',').some((item) => item.trim() === offered));
  });
}

/** Dubbo's error. The service is `[group/]interface[:version]`, and group 1 is the interface. */
export const NO_PROVIDER =
  /No provider available (?:from registry .{0,2000}? )?for (?:the )?service (?:[^\s/]{1,200}\/)?([\w.$]*\w)(?::([\w.*-]*[\w*]))?/;

/**
 * Reconstructs the consumer of an interface from its error message. By default (`check=true`), a
 * consumer without a provider fails at startup, so its znode is gone by the time anyone looks.
 */
export function parseFailedConsumer(text: string, service: string): ServiceUrl | undefined {
  const [match = '', name, version] = NO_PROVIDER.exec(text) ?? [];
  if (name !== service) return undefined;

  const parameters = Object.entries({
    group: / ([^\s/]+)\/\S+$/.exec(match)?.[1],
    // Dubbo's placeholder for no version.
    version: version === '0.0.0' ? undefined : version,
    // If the message doesn't state a version, assume Dubbo 3 rather than blame an old release.
    release: /use dubbo version (\d)/.exec(text)?.[1] ?? '3',
  }).filter((entry): entry is [string, string] => entry[1] !== undefined);
  const host = / (?:on|to) (?:the )?consumer ([\w.:-]{1,255})/.exec(text)?.[1] ?? '?';
  return { scheme: 'consumer', host, port: undefined, parameters: new Map(parameters) };
}
