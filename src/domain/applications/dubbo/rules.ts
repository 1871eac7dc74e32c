import * as l10n from '../../../base/l10n';
import { sentences } from '../../common/joinText';
import type { RuleOutcome, RuleFinding, RuleStep } from '../../findings/rule';
import { displayName } from '../../znodes/displayName';
import { parentPath, ROOT, type ZPath } from '../../znodes/path';
import { distinct, listGroups } from '../common/groups';
import { exportZnodes, withLastResort } from '../common/lastResort';
import { reportStopped } from '../common/sharedRules';
import { listItems, listNames, nameFirst } from '../common/text';
import { type Registration, type Service, splitList } from './read';
import {
  addressOf,
  isSwitchedOff,
  listMismatches,
  offerOf,
  parameterOf,
  type ServiceUrl,
} from './serviceUrl';

/** Why a consumer has no provider. Misses with the same explanation share a finding. */
interface Explanation {
  readonly cause: string;
  readonly remedy: readonly RuleStep[];
  readonly rulePaths?: readonly ZPath[];
  /** `unsure` if the consumer may be served after all, and `unknown` if we can't see enough. */
  readonly doubt?: 'unsure' | 'unknown' | undefined;
}

/** Names a provider or consumer: `orders (10.0.1.11:20880)`. */
function nameParty(url: ServiceUrl): string {
  const application = parameterOf(url, 'application');
  return displayName(
    application === undefined ? addressOf(url) : `${application} (${addressOf(url)})`,
  );
}

const describeParameters = (url: ServiceUrl, names: readonly string[]): string =>
  names
    .map((name) => `${name}=${displayName(offerOf(url, name) ?? l10n.t('(none)'), 80)}`)
    .join(' ');

const startProvider = (): RuleStep =>
  l10n.t('Start the provider. If it is running, check its registry address and group.');

/** Reports registered consumers that match no enabled provider, with the nearest miss. */
export function noProvider(services: readonly Service[]): RuleOutcome[] {
  // Unused interfaces stay behind, so only a registry without any process is suspect.
  const isEmpty = ({ providers, consumers, applications }: Service): boolean =>
    providers.length + consumers.length === 0 &&
    applications.every(({ instances }) => instances === 'none');
  const [first] = services;
  if (first && services.every(isEmpty)) {
    const path = services.length > 1 ? (parentPath(first.path) ?? ROOT) : first.path;
    return reportStopped('Dubbo', path, l10n.t('No provider is registered.'), [startProvider()]);
  }
  const misses = services.flatMap((service) =>
    service.consumers.flatMap((consumer) => {
      const explanation = explain(service, consumer);
      return explanation ? [{ ...explanation, service, consumer }] : [];
    }),
  );
  return listGroups(misses, ({ cause }) => cause).map((group) => {
    const [{ cause, remedy, doubt }] = group;
    const names = group.map(({ service }) => service.name);
    const paths = distinct([
      ...group.map(({ service }) => service.path),
      ...group.flatMap(({ rulePaths = [] }) => rulePaths),
    ]);
    if (doubt === 'unknown') {
      return { subject: l10n.t('Dubbo providers of {0}', nameFirst(names)), reason: cause, paths };
    }
    const consumers = distinct(group.map(({ consumer }) => nameParty(consumer)));
    return {
      severity: doubt === 'unsure' ? 'info' : 'error',
      title: l10n.t('No Dubbo provider for {0}', nameFirst(names)),
      shortTitle: l10n.t('No Dubbo provider'),
      evidence: sentences(
        l10n.t(
          'These consumers find no usable provider of {0}: {1}.',
          listNames(names),
          listItems(consumers, String),
        ),
        l10n.t('Routing rules and other registries were not checked.'),
      ),
      cause,
      remedy,
      paths,
    };
  });
}

/** Returns undefined if the consumer has a provider. */
function explain(service: Service, consumer: Registration): Explanation | undefined {
  const isMatch = (provider: Registration): boolean =>
    listMismatches(consumer, provider).length === 0;
  const rulesFor = (provider: Registration) =>
    service.disableRules.filter((rule) => rule.disables(provider, consumer));
  const isUsable = (provider: Registration): boolean =>
    isMatch(provider) && !isSwitchedOff(provider) && rulesFor(provider).length === 0;
  if (service.providers.some(isUsable)) return undefined;
  const matching = service.providers.filter(isMatch);
  if (matching.length > 0) {
    return {
      cause: l10n.t('Every matching provider is disabled: {0}.', listItems(matching, nameParty)),
      remedy: [
        l10n.t('Enable the provider in Dubbo Admin or its configuration, or start another.'),
      ],
      rulePaths: matching.flatMap(rulesFor).map(({ path }) => path),
    };
  }
  const names = splitList(parameterOf(consumer, 'provided-by'));
  const applications = service.applications.filter(({ name }) =>
    (names.length > 0 ? names : service.mapped).includes(name),
  );
  // Instances don't reveal their groups and versions, but an application's interface-level
  // registrations do. Such an application was already compared above.
  const compared = new Set(
    service.providers.map((provider) => parameterOf(provider, 'application')),
  );
  const withInstances = (state: string): string[] =>
    applications
      .filter(({ name, instances }) => instances === state && !compared.has(name))
      .map(({ name }) => name);
  const running = withInstances('some');
  const isDubbo3 = Number.parseInt(parameterOf(consumer, 'release') ?? '', 10) >= 3;
  if (isDubbo3 && running.length > 0) return undefined;
  if (isDubbo3 && withInstances('hidden').length > 0) {
    const cause = l10n.t(
      "Their instances would be in /services, which is outside this connection's chroot.",
    );
    return { cause, remedy: [], doubt: 'unknown' };
  }
  if (running.length > 0) {
    return {
      cause: l10n.t(
        '{0} registers only its instances, which consumers before Dubbo 3 ignore.',
        listNames(running),
      ),
      remedy: [
        {
          text: l10n.t('Register the provider both ways, or upgrade the consumer.'),
          command: 'dubbo.application.register-mode=all',
        },
      ],
    };
  }
  if (service.providers.length > 0) return explainMismatch(service.providers, consumer);
  const elsewhere = withInstances('elsewhere');
  if (elsewhere.length > 0) {
    return {
      cause: l10n.t(
        '{0} has instances in /services, but not in this registry group.',
        listNames(elsewhere),
      ),
      remedy: [l10n.t('Give the provider and the consumer the same registry group.')],
      doubt: isDubbo3 ? 'unsure' : undefined,
    };
  }
  return {
    cause:
      applications.length > 0
        ? l10n.t(
            'The provider {0} has no instances.',
            listNames(applications.map(({ name }) => name)),
          )
        : l10n.t('No provider is registered.'),
    remedy: [startProvider()],
  };
}

function explainMismatch(providers: readonly Registration[], consumer: Registration): Explanation {
  const misses = providers
    .map((provider) => ({ provider, names: listMismatches(consumer, provider) }))
    .sort((a, b) => a.names.length - b.names.length);
  const nearest = misses.filter(({ names }) => names.length === misses[0]?.names.length);
  const offers = listGroups(nearest, ({ provider, names }) => describeParameters(provider, names));
  return {
    cause: l10n.t(
      'The consumer asks for {0}. Nearest miss: {1}.',
      describeParameters(consumer, distinct(nearest.flatMap(({ names }) => names))),
      listItems(
        offers,
        ([{ provider, names }]) =>
          l10n.t('{0} has {1}', nameParty(provider), describeParameters(provider, names)),
        5,
      ),
    ),
    remedy: [l10n.t("Make the consumer's reference match, or start a provider that matches it.")],
  };
}

/** Loopback, link-local, and Docker's default bridge. */
const LOCAL_RANGES = [
  /^(?:127\.\d+\.\d+\.\d+|localhost|::1|(?:0:){7}1)$/,
  /^169\.254\.\d+\.\d+$/,
  /^172\.17\.\d+\.\d+$/,
];

/** Reports providers with a machine-local address and a consumer elsewhere, grouped by process. */
export function providerUnreachableAddress(services: readonly Service[]): RuleFinding[] {
  const found = services.flatMap(({ name, providers, consumers }) =>
    LOCAL_RANGES.flatMap((range) => {
      const outside = consumers.filter(({ host }) => !range.test(host));
      const local = outside.length > 0 ? providers.filter(({ host }) => range.test(host)) : [];
      return local.map((provider) => ({ name, provider, outside }));
    }),
  );
  return listGroups(found, ({ provider }) => nameParty(provider)).map((group) => {
    const [{ provider }] = group;
    const consumers = distinct(group.map(({ outside }) => outside)).flat();
    return {
      severity: 'warning',
      title: l10n.t('Dubbo provider {0} has a local address', nameParty(provider)),
      shortTitle: l10n.t('Dubbo provider unreachable'),
      evidence: l10n.t(
        '{0} is reachable only from its own machine, but {1} has consumers elsewhere: {2}.',
        displayName(provider.host),
        listNames(group.map(({ name }) => name)),
        listItems(distinct(consumers.map(nameParty)), String),
      ),
      cause: l10n.t('The provider registered a loopback, link-local or Docker bridge address.'),
      remedy: [
        {
          text: l10n.t(
            'Set this environment variable to an address that consumers can reach, and restart the provider.',
          ),
          command: 'DUBBO_IP_TO_REGISTRY=HOST_ADDRESS',
        },
      ],
      paths: group.map((item) => item.provider.path),
    };
  });
}

/** Reports providers whose znodes outlive them, grouped by address. */
export function providerPersistent(services: readonly Service[]): RuleFinding[] {
  const found = services.flatMap(({ name, persistent, consumers }) =>
    persistent.map((provider) => ({ name, provider, isCalled: consumers.length > 0 })),
  );
  return listGroups(found, ({ provider }) => addressOf(provider)).map((group) => ({
    severity: group.some(({ isCalled }) => isCalled) ? 'warning' : 'info',
    title: l10n.t('Dubbo provider {0} is registered permanently', nameParty(group[0].provider)),
    shortTitle: l10n.t('Dubbo provider may be stale'),
    evidence: l10n.t(
      'Its znodes are not ephemeral, so consumers keep calling it after it stops: {0}.',
      listNames(group.map(({ name }) => name)),
    ),
    cause: l10n.t('It registered with dynamic=false, the default in Dubbo 2.7.1.'),
    remedy: withLastResort(
      [
        {
          text: l10n.t('Register with ephemeral znodes, and restart the provider.'),
          command: 'dubbo.provider.dynamic=true',
        },
      ],
      {
        confirm: l10n.t("Confirm that nothing listens on the provider's address."),
        copy: exportZnodes(),
        steps: [
          {
            text: l10n.t('Delete the znodes of departed providers.'),
            loss: l10n.t('A running provider gets no calls until it restarts.'),
          },
        ],
      },
    ),
    paths: group.map(({ provider }) => provider.path),
  }));
}
