import { FAILSAFE_SCHEMA, load } from 'js-yaml';
import { isObject } from '../../../base/json';
import { isProblems, joinMessages } from '../../common/problem';
import { baseName, parentPath, parsePath, ROOT, type ZPath } from '../../znodes/path';
import { isEphemeral } from '../../znodes/stat';
import type { Root } from '../application';
import { type ApplicationTree, below, malformed, UnreadableZnode } from '../common/applicationTree';
import { distinct } from '../common/groups';
import { field } from '../common/json';
import {
  parseFailedConsumer,
  addressOf,
  ENCODED_URL,
  listMismatches,
  parameterOf,
  parseServiceUrl,
  type ServiceUrl,
} from './serviceUrl';

export interface Registration extends ServiceUrl {
  readonly path: ZPath;
}

/** An application that registers its instances instead of each interface, as Dubbo 3 can. */
export interface ProviderApplication {
  readonly name: string;
  /** `elsewhere`: only outside of the registry's group. `hidden`: above our chroot. */
  readonly instances: 'some' | 'none' | 'elsewhere' | 'hidden';
}

/** The registrations of one interface. */
export interface Service {
  readonly path: ZPath;
  readonly name: string;
  readonly providers: readonly Registration[];
  readonly persistent: readonly Registration[];
  readonly consumers: readonly Registration[];
  readonly disableRules: readonly DisableRule[];
  /** The applications that `mapping/<interface>` names. */
  readonly mapped: readonly string[];
  /** The mapped applications and those that consumers name in `provided-by`. */
  readonly applications: readonly ProviderApplication[];
}

export const splitList = (text: string | undefined): string[] =>
  (text ?? '')
    .split(',')
    .map((name) => name.trim())
    .filter(Boolean);

/** Whether a name from a value or a file can be appended to a path. */
export const isZnodeName = (name: string): boolean =>
  name !== '' && !name.includes('/') && parsePath(`/${name}`) !== undefined;

/** A dynamic rule that switches providers off. */
interface DisableRule {
  readonly path: ZPath;
  disables(provider: ServiceUrl, consumer: ServiceUrl): boolean;
}

const ANY_HOST = '0.0.0.0';
/** Real rules are a few hundred bytes. */
const MAX_YAML_LENGTH = 64 << 10;

/** @throws {UnreadableZnode} if the name is not a URL */
export function parseRegistration(path: ZPath): Registration {
  const url = parseServiceUrl(baseName(path));
  if (isProblems(url)) throw new UnreadableZnode(path, joinMessages(url));
  return { ...url, path };
}

/** Whether a znode with `providers` or `consumers` really is Dubbo's. Both are common words. */
export const isDubbo = ({ children }: Root, names: readonly string[]): boolean =>
  children.has('configurators') || names.some((name) => ENCODED_URL.test(name));

/** Reads interfaces. What they share, such as the list of rules, is read once. */
export class ServiceReader {
  private readonly listings = new Map<ZPath, Promise<ReadonlySet<string>>>();

  constructor(private readonly tree: ApplicationTree) {}

  /** Costs three listings and one stat per provider, and a few more if it has consumers or no provider. */
  async read(root: Root): Promise<Service | undefined> {
    const { tree } = this;
    const { path } = root;
    const list = async (folder: string): Promise<ZPath[]> =>
      (root.children.has(folder) ? await tree.children(below(path, folder)) : [])
        .toSorted()
        .map((name) => below(path, folder, name));
    const parse = (paths: readonly ZPath[]): Promise<Registration[]> =>
      tree.readEach(paths, (child) => Promise.resolve(parseRegistration(child)));
    const [providerPaths, consumerPaths] = await Promise.all([
      list('providers'),
      list('consumers'),
    ]);
    if (!isDubbo(root, [...providerPaths, ...consumerPaths].map(baseName))) return undefined;
    const providers = await parse(providerPaths);
    const isPersistent = async (registration: Registration): Promise<boolean> => {
      const stat = await tree.stat(registration.path);
      return stat !== undefined && !isEphemeral(stat);
    };
    const persistent = await tree.readEach(providers, async (provider) =>
      (await isPersistent(provider)) ? provider : undefined,
    );
    const registered = (await parse(consumerPaths)).filter(
      // In Dubbo 3, a consumer that asks for a protocol registers with that scheme.
      (url) => url.scheme === 'consumer' || parameterOf(url, 'side') === 'consumer',
    );
    // A persistent consumer may be long gone. That matters only if it has no provider.
    const consumers = await tree.readEach(registered, async (consumer) =>
      providers.some((provider) => listMismatches(consumer, provider).length === 0) ||
      !(await isPersistent(consumer))
        ? consumer
        : undefined,
    );
    const name = baseName(tree.absolute(path) as ZPath);
    const failed = parseFailedConsumer(tree.errorText, name);
    // A registered consumer says more about itself than its message does.
    if (failed && consumers.every((consumer) => listMismatches(consumer, failed).length > 0))
      consumers.push({ ...failed, path });
    const service = { path, name, providers, persistent, consumers };
    if (consumers.length === 0 && providers.length > 0)
      return { ...service, disableRules: [], mapped: [], applications: [] };
    const registry = parentPath(path) ?? ROOT;
    const mapped = await this.readMapping(registry, name);
    const named = consumers.flatMap((consumer) => splitList(parameterOf(consumer, 'provided-by')));
    return {
      ...service,
      disableRules: await this.readDisableRules(path, providers),
      mapped,
      applications: await tree.readAll(distinct([...mapped, ...named]), async (application) => ({
        name: application,
        instances: await this.findInstances(registry, application),
      })),
    };
  }

  /** Reads the rules that switch off providers of the interface at `path`. */
  async readDisableRules(path: ZPath, providers: readonly Registration[]): Promise<DisableRule[]> {
    const { tree } = this;
    const folder = below(path, 'configurators');
    const overrides = await tree.readEach((await tree.children(folder)).toSorted(), (child) =>
      Promise.resolve(toDisableRule(parseRegistration(below(folder, child)))),
    );
    const name = baseName(tree.absolute(path) as ZPath);
    const registry = parentPath(path) ?? ROOT;
    return [...overrides, ...(await this.readConfigurators(registry, name, providers))];
  }

  /** Finds the znodes with the instances of the applications that an interface is mapped to. */
  async findApplications(registry: ZPath, name: string): Promise<ZPath[]> {
    const parents = [below(parentPath(registry) ?? ROOT, 'services'), registry];
    const paths = (await this.readMapping(registry, name))
      .filter(isZnodeName)
      .flatMap((application) => parents.map((parent) => below(parent, application)));
    return this.tree.readEach(paths, async (path) =>
      (await this.tree.stat(path))?.numChildren ? path : undefined,
    );
  }

  private list(path: ZPath): Promise<ReadonlySet<string>> {
    const listing =
      this.listings.get(path) ?? this.tree.children(path).then((names) => new Set(names));
    this.listings.set(path, listing);
    return listing;
  }

  /** Dubbo 3 lists the applications in the value, and 2.7 as children. */
  private async readMapping(registry: ZPath, name: string): Promise<string[]> {
    if (!(await this.list(below(registry, 'mapping'))).has(name)) return [];
    const path = below(registry, 'mapping', name);
    const text = await this.tree.text(path);
    return text?.stat.numChildren ? [...(await this.tree.children(path))] : splitList(text?.value);
  }

  /** Instances are in `/services` next to `/dubbo`. With a registry group, they move into it. */
  private async findInstances(
    registry: ZPath,
    application: string,
  ): Promise<ProviderApplication['instances']> {
    if (!isZnodeName(application)) return 'none';
    const hasAny = async (parent: ZPath): Promise<boolean> =>
      (await this.list(below(parent, application))).size > 0;
    const absolute = this.tree.absolute(registry);
    const isDefaultGroup = absolute.endsWith('/dubbo');
    const base = parentPath(registry);
    const isInServices = base !== undefined && (await hasAny(below(base, 'services')));
    if ((isInServices && isDefaultGroup) || (await hasAny(registry))) return 'some';
    if (base === undefined && isDefaultGroup) return 'hidden';
    return isInServices || (await hasAny(below(registry, 'services'))) ? 'elsewhere' : 'none';
  }

  /** Reads the YAML rules of the providers' services and applications from the config center. */
  private async readConfigurators(
    registry: ZPath,
    name: string,
    providers: readonly Registration[],
  ): Promise<DisableRule[]> {
    const base = parentPath(registry) ?? ROOT;
    const folders = distinct([
      below(registry, 'config', 'dubbo'),
      below(base, 'dubbo', 'config', 'dubbo'),
    ]);
    const rules: DisableRule[][] = [];
    for (const folder of folders) {
      const names = await this.list(folder);
      if (names.size === 0) continue;
      const owners = new Map<string, Set<ServiceUrl>>();
      for (const provider of providers) {
        const [version = '', group = '', application] = ['version', 'group', 'application'].map(
          (key) => parameterOf(provider, key),
        );
        for (const key of [`${name}:${version}:${group}`, application]) {
          const file = `${key}.configurators`;
          if (key !== undefined && names.has(file))
            owners.set(file, (owners.get(file) ?? new Set()).add(provider));
        }
      }
      const found = await this.tree.readEach([...owners], async ([file, affected]) => {
        const path = below(folder, file);
        const text = await this.tree.text(path);
        return text && parseConfigurator(path, text.value, name, affected);
      });
      rules.push(found.flat());
    }
    return rules.flat();
  }
}

/** An address with a port selects providers, and one without selects consumers (`AbstractConfigurator`). */
function matchesAddress(address: string, provider: ServiceUrl, consumer: ServiceUrl): boolean {
  const selected = [
    addressOf(provider),
    `${ANY_HOST}:${provider.port}`,
    consumer.host,
    ANY_HOST,
    `${ANY_HOST}:0`,
  ];
  return selected.includes(address);
}

/** Interprets a child of `configurators`. Its own `enabled=false` switches off the rule. */
function toDisableRule(url: ServiceUrl & { readonly path: ZPath }): DisableRule | undefined {
  const { parameters, scheme, path } = url;
  if (
    scheme !== 'override' ||
    parameters.get('disabled') !== 'true' ||
    parameters.get('enabled') === 'false'
  ) {
    return undefined;
  }
  const application = parameters.get('application') ?? '*';
  return {
    path,
    disables: (provider, consumer) =>
      matchesAddress(addressOf(url), provider, consumer) &&
      listMismatches(consumer, url).length === 0 &&
      [provider, consumer].some((side) =>
        ['*', parameterOf(side, 'application')].includes(application),
      ),
  };
}

/**
 * Parses a YAML rule from the config center (`ConfiguratorConfig`).
 * @param affected the providers that the rule's key selects
 * @throws {UnreadableZnode} if it is malformed
 */
function parseConfigurator(
  path: ZPath,
  text: string,
  serviceName: string,
  affected: ReadonlySet<ServiceUrl>,
): DisableRule[] {
  if (text.trim() === '') return [];
  const rule = parseYaml(text);
  const configs = field(rule, 'configs');
  if (!Array.isArray(configs) || !configs.every(isObject)) throw malformed(path);
  if (field(rule, 'enabled') === 'false') return [];
  const allows = (list: unknown, test: (item: string) => boolean): boolean =>
    !Array.isArray(list) ||
    list.length === 0 ||
    list.some((item) => typeof item === 'string' && (item === '*' || test(item)));
  return configs
    .filter(
      (config) =>
        field(config, 'enabled') !== 'false' &&
        field(field(config, 'parameters'), 'disabled') === 'true',
    )
    .map((config) => ({
      path,
      disables: (provider, consumer) =>
        affected.has(provider) &&
        allows(field(config, 'addresses'), (address) =>
          matchesAddress(address, provider, consumer),
        ) &&
        allows(field(config, 'providerAddresses'), (address) => address === addressOf(provider)) &&
        allows(field(config, 'services'), (service) =>
          service.split(/[/:]/).includes(serviceName),
        ) &&
        allows(field(config, 'applications'), (name) =>
          [provider, consumer].some((side) => parameterOf(side, 'application') === name),
        ),
    }));
}

function parseYaml(text: string): unknown {
  try {
    return text.length > MAX_YAML_LENGTH ? undefined : load(text, { schema: FAILSAFE_SCHEMA });
  } catch {
    return undefined;
  }
}
