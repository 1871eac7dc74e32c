import * as l10n from '../../../base/l10n';
import { TAG } from '../../applications/dubbo/balancing';
import { sumOf } from '../../common/arithmetic';
import { sentences } from '../../common/joinText';
import { parseAddress } from '../../znodes/connection/address';
import type { Budget } from './budget';
import { DEFAULTS, type Section } from './dubboSections';
import type { Pool, RegistryLink, RingOrReason } from './pool';
import {
  asAssumption,
  changesAtRunTime,
  defaultNotHashed,
  findPlaceholder,
  listWarnings,
  invalidConfig,
  notHashed,
  notInFile,
  quote,
  unsupported,
} from './reasons';

const RING_SETTINGS = ['loadbalance', 'hash.nodes', 'hash.arguments'];
const NOT_HASHED = /^(?:random|roundrobin|leastactive|shortestresponse|adaptive|p2c)$/i;
const REGISTRY_URL = /^(?:zookeeper|nacos|registry|multicast|redis|consul)[\w-]*:\/\//;
/** The settings that a live ring takes from the file. */
const CALL_SETTINGS = ['group', 'version', 'tag', 'loadbalance', 'hash.arguments'];

/** Finds a section by its id, or else the first of its kind. */
type FindSection = (kind: string, id?: string) => Section | undefined;

/** A reference, a service, one of their methods, or the defaults for either. */
interface Target {
  readonly section: Section;
  readonly method?: string | undefined;
  /** The settings that apply, most specific first. */
  readonly layers: readonly (ReadonlyMap<string, string> | undefined)[];
}

/**
 * Reads Dubbo's references and services, and those of their methods that have load-balancing
 * settings of their own. Only references with a `url` list their providers in the file. The rest get
 * theirs from the registry, so their ring must be opened from there.
 * @param inherited the sections that a Spring profile builds on
 */
export function readDubboPools(
  sections: readonly Section[],
  budget: Budget,
  inherited: readonly Section[] = [],
): Pool[] {
  if (sections.length === 0) return [];
  budget.addRepeatedText(sumOf(inherited, ({ id }) => id.length + 1));
  const index = new Map<string, Section>();
  for (const section of [...sections, ...inherited].reverse()) {
    index.set(section.kind, section).set(`${section.kind} ${section.id}`, section);
  }

  const find: FindSection = (kind, id = '') => index.get(`${kind} ${id}`) ?? index.get(kind);
  const used = new Set(sections.map(({ kind }) => DEFAULTS[kind]));
  const pools = sections.filter(
    ({ kind, values, methods }) =>
      kind in DEFAULTS ||
      (!used.has(kind) && (values.has('loadbalance') || values.has('url') || methods.size > 0)),
  );
  return (pools.length > 0 ? pools : sections.slice(0, 1)).flatMap((section) => {
    const { kind, id, values, methods } = section;
    const defaultsKind = DEFAULTS[kind] ?? '';
    const defaults = section.parent ?? find(defaultsKind, values.get(defaultsKind));
    // A registry's own group and version say nothing about the calls.
    const isServer = kind === 'registry' || kind === 'config-center';
    const layers = isServer ? [find('consumer')?.values] : [values, defaults?.values];
    const name = pools.length === 0 ? 'dubbo' : id || `dubbo.${kind}`;
    const toPool = (target: Target, line: number): Pool => {
      budget.addPool();
      budget.addRepeatedText(name.length);
      const fullName = target.method === undefined ? name : `${name}.${target.method}`;
      return { name: fullName, line, ...toRing(target, find, budget) };
    };

    return [
      toPool({ section, layers }, section.line),
      ...[...methods]
        .filter(([, method]) => RING_SETTINGS.some((setting) => method.values.has(setting)))
        .map(([key, { values: own, line }]) =>
          toPool({ section, method: own.get('name') ?? key, layers: [own, ...layers] }, line),
        ),
    ];
  });
}

/** A Spring placeholder with a default value: `${name:default}`. */
const WITH_DEFAULT = /\$\{[^{}:]*:([^{}]*)\}/g;

function toRing(target: Target, find: FindSection, budget: Budget): RingOrReason {
  const placeholders: string[] = [];
  const resolve = (value: string | undefined): string | undefined => {
    budget.addRepeatedText(value?.length ?? 0);
    return value?.replace(WITH_DEFAULT, (placeholder, fallback: string) => {
      placeholders.push(placeholder);
      return fallback;
    });
  };

  const own = (name: string) => resolve(target.layers.find((layer) => layer?.has(name))?.get(name));
  const url = own('url') ?? '';
  const query = new Map(url.split(/[?&;]/).map((pair) => pair.split('=', 2) as [string, string]));
  const get = (name: string): string | undefined => {
    const isInherited = target.method !== undefined && !target.layers[0]?.has(name);
    const ofMethod = isInherited ? query.get(`${target.method}.${name}`) : undefined;
    return ofMethod ?? own(name) ?? query.get(name);
  };

  const loadbalance = get('loadbalance');
  const nodes = get('hash.nodes');
  if (NOT_HASHED.test(loadbalance ?? '') && placeholders.length === 0) {
    return notHashed(loadbalance ?? '');
  }

  const placeholder = findPlaceholder([loadbalance, nodes, url]);
  if (placeholder) return placeholder;
  if (loadbalance !== undefined && loadbalance !== 'consistenthash') {
    if (!NOT_HASHED.test(loadbalance)) return unsupported(`loadbalance ${loadbalance}`);

    const { reason } = notHashed(loadbalance);
    return notInFile(sentences(reason, describeDefault(placeholders[0] ?? '')));
  }

  const options = nodes === undefined ? {} : { 'hash.nodes': Number(nodes) };
  if (url === '' || REGISTRY_URL.test(url)) {
    const ids = own('registry') ?? own('registry-ids') ?? own('registryIds');
    const settings = find('registry', ids?.split(',')[0])?.values;
    const parameters = CALL_SETTINGS.flatMap((name) => {
      const value = own(name);
      return value === undefined ? [] : [[name === 'tag' ? TAG : name, value] as const];
    });
    const { section, method } = target;
    const [address, protocol, group] = ['address', 'protocol', 'group'].map((name) =>
      resolve(settings?.get(name)),
    );
    const service = section.kind in DEFAULTS ? (own('interface') ?? section.id) : undefined;
    const registry: RegistryLink = {
      address: url || withProtocol(address, protocol),
      ...(group !== undefined && { group }),
      ...(service !== undefined && { service }),
      ...(method !== undefined && { method }),
      options,
      parameters: Object.fromEntries(parameters),
    };
    return { ...notInFile(describeRegistry(registry, section)), registry };
  }

  if (loadbalance === undefined) return defaultNotHashed('random');

  const urls = url
    .split(';')
    .map((part) => part.trim())
    .filter((part) => part !== '');
  budget.addServers(urls.length);
  const servers = urls.flatMap((text) => {
    const address = parseAddress(/^(?:\w+:\/\/)?([^/?]+)/.exec(text)?.[1]);
    return address === undefined ? [] : { address };
  });
  if (servers.length < urls.length) {
    return invalidConfig(l10n.t('Each url needs a host and a port.'));
  }

  const warnings = listWarnings(
    placeholders[0] !== undefined &&
      asAssumption(
        describeDefault(placeholders[0]),
        l10n.t('the placeholders keep their default values'),
      ),
    find('config-center') && changesAtRunTime('config-center'),
  );
  return { preset: 'dubbo-consistent', options, servers, warnings };
}

const describeDefault = (placeholder: string): string =>
  l10n.t('This assumes the default value of {0}.', quote(placeholder));

function withProtocol(address = '', protocol?: string): string {
  if (address.toUpperCase() === 'N/A') return '';
  return address === '' || !protocol || address.includes('://')
    ? address
    : `${protocol}://${address}`;
}

function describeRegistry({ address, parameters }: RegistryLink, { kind }: Section): string {
  if (parameters['loadbalance'] === undefined) {
    return kind === 'reference'
      ? l10n.t(
          'It sets no loadbalance, so its providers decide. The default, random, does not hash keys.',
        )
      : l10n.t('No loadbalance is set here. The default, random, does not hash keys.');
  }

  // Leave out credentials, which can precede the host or be in the query.
  const shown = address.replace(/\?.*/s, '').replace(/(^|\/\/)[^/]*@/g, '$1');
  const where =
    shown === ''
      ? l10n.t('Its providers are in a registry that this file does not name.')
      : l10n.t('Its providers are in the registry {0}.', quote(shown));
  if (/^(?!zookeeper)\w+:\/\//.test(shown)) return where;
  return sentences(where, l10n.t('Use Show Hash Ring on their providers znode.'));
}
