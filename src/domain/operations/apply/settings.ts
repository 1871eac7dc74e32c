import * as l10n from '@vscode/l10n';
import { plannedHeapMiB } from '../../capacity/config/common/facts';
import { isSameFolder, PORT_KEYS } from '../../capacity/config/common/hostKeys';
import { isListKey } from '../../capacity/config/common/serverList';
import { parseZooCfg } from '../../capacity/config/common/zooCfgParse';
import { defaultValue, limitKeys, timeoutKeys } from '../../capacity/config/common/zooKeys';
import type { PlanFacts } from '../../capacity/report/plan';
import { MIB } from '../../common/numbers';
import type { ServerLine } from '../../common/serverLine';
import { HEAP_SLACK } from '../../health/rules/plan/planSettings';
import { DEFAULT_MAX_BUFFER } from '../../znodes/maxBuffer';
import { isSecretName } from '../../znodes/values/secrets';

/** A server's `zoo.cfg` keys and Java system properties, plus `heap` in MiB. */
export type FileSettings = Readonly<Record<string, string>>;

/** The settings that a running server reports. */
export interface ReportedSettings {
  readonly conf: ReadonlyMap<string, string>;
  readonly heapBytes: number | undefined;
}

export interface SettingChange {
  readonly name: string;
  /** Undefined if the setting is absent. Both are undefined if the value may be secret. */
  readonly from: string | undefined;
  readonly to: string | undefined;
}

/** The settings that `conf` reports and that a restart may change. */
const REPORTED = /^(?:(?:init|sync)Limit|(?:min|max)SessionTimeout|maxClientCnxns)$/;

/** The other settings that may differ between the servers of a working ensemble. */
const SAFE =
  /^(?:jute\.maxbuffer|globalOutstandingLimit|snapCount|snapSizeLimitInKb|preAllocSize|commitLogCount|leaderServes|standaloneEnabled|maxCnxns|4lw\.commands\.whitelist|admin\.(?:enableServer|server(?:Address|Port))|(?:autopurge|jvm\.pause|audit|log|root)\..*|metricsProvider\.(?:className|http\w+|exportJvmInfo))$/;

/** `SAFE` has whole families of keys, and a log appender's may hold credentials. */
const isHarmless = (key: string, value: string): boolean =>
  (SAFE.test(key) || REPORTED.test(key)) && !isSecretName(key) && !/[@?=]/.test(value);

/** The settings that `findUnsafeChanges` and the server list cover. */
const isCheckedLive = (key: string): boolean =>
  isListKey(key) ||
  /^(?:data(?:Log)?Dir|dynamicConfigFile|tickTime)$/.test(key) ||
  PORT_KEYS.includes(key);

/** Returns a config file's entries. */
export const listEntries = (text = ''): [string, string][] =>
  [...parseZooCfg(text).values].map(([key, { value }]) => [key, value]);

/**
 * Returns the settings in a `zoo.cfg` and in Java's flags.
 * @param digest hides a value that may be secret
 */
export function readServerSettings(
  zooCfg: string,
  javaFlags: string | undefined,
  digest: (value: string) => string,
): FileSettings {
  const flags = [...(javaFlags ?? '').matchAll(/-D(?:zookeeper\.)?([\w.]+)=([^\s"'$]*)/g)];
  const entries = [
    ...flags.map(([, key = '', value = '']) => [key, value] as const),
    ...listEntries(zooCfg).filter(([key]) => !isCheckedLive(key)),
  ].map(([key, value]) => [key, isHarmless(key, value) ? value : digest(value)]);
  return Object.fromEntries(entries) as FileSettings;
}

/** Returns the planned values of the settings that servers report, as for `compareReported`. */
export const listPlannedSettings = (facts: PlanFacts): FileSettings => ({
  ...Object.fromEntries(
    [...timeoutKeys(facts), ...limitKeys(facts)].map(({ key, value }) => [key, `${value}`]),
  ),
  heap: `${plannedHeapMiB(facts)}`,
});

/** Returns the settings that a server reports with another value. */
export function compareReported(wanted: FileSettings, live: ReportedSettings): SettingChange[] {
  const changes = [...live.conf].flatMap(([name, from]) => {
    const to = wanted[name] ?? defaultValue(name, Number(live.conf.get('tickTime')))?.toString();
    return REPORTED.test(name) && to !== undefined && to !== from ? [{ name, from, to }] : [];
  });
  const [heap, planned] = [(live.heapBytes ?? NaN) / MIB, Number(wanted['heap'])];
  // Java also rounds the heap up to whole regions.
  const differs = heap < (1 - HEAP_SLACK) * planned || heap > planned + 32;
  return differs ? [...changes, { name: 'heap', from: `${heap}`, to: `${planned}` }] : changes;
}

/** Returns the changes from `last` to `wanted`, without the values that may be secret. */
export const compareSettings = (wanted: FileSettings, last: FileSettings): SettingChange[] =>
  Object.keys({ ...last, ...wanted })
    .filter((name) => last[name] !== wanted[name])
    .map((name) =>
      SAFE.test(name) || REPORTED.test(name)
        ? { name, from: last[name], to: wanted[name] }
        : { name, from: undefined, to: undefined },
    );

/** Refuses the changes that are not known to be safe in one rolling pass. */
export const refuseChanges = (changes: readonly SettingChange[]): string[] =>
  changes.flatMap(({ name, from = DEFAULT_MAX_BUFFER, to = DEFAULT_MAX_BUFFER }) => {
    if (name === 'jute.maxbuffer' && Number(to) < Number(from))
      return [l10n.t('With a lower jute.maxbuffer, servers may be unable to load their data.')];
    if (SAFE.test(name) || REPORTED.test(name)) return [];
    return /ssl|sasl|auth|kerberos|portUnification/i.test(name)
      ? l10n.t(
          '{0} has changed. Changing TLS, a CA or SASL takes several rolling restarts. Make them first.',
          name,
        )
      : l10n.t(
          '{0} has changed, and one rolling pass is not known to be safe for it. Change it on the servers first.',
          name,
        );
  });

/** Refuses a `zoo.cfg` that would move a running server's data or client ports. */
export function findUnsafeChanges(
  label: string,
  zooCfg: string,
  line: ServerLine | undefined,
  { conf }: ReportedSettings,
): string[] {
  const cfg = new Map(listEntries(zooCfg));
  const wanted = {
    dataDir: cfg.get('dataDir'),
    dataLogDir: cfg.get('dataLogDir') ?? cfg.get('dataDir'),
    clientPort: cfg.get('clientPort') ?? line?.clientPort,
    secureClientPort: cfg.get('secureClientPort') ?? line?.secureClientPort,
  };
  return Object.entries(wanted).flatMap(([key, value = -1]) => {
    const [now, to] = [conf.get(key)?.replace(/[\\/]version-2$/, ''), String(value)];
    // A relative folder is reported below the server's working folder.
    const depth = /^(?:[\\/]|\w:)/.test(to) ? 0 : to.split(/[\\/]/).length;
    const end = now?.split(/[\\/]/).slice(-depth).join('/');
    if (end === undefined || isSameFolder(end, to)) return [];
    return l10n.t(
      'Server {0} runs with {1}={2}, but its zoo.cfg would have {3}. One rolling pass can’t move data folders or client ports.',
      label,
      key,
      now ?? '',
      to,
    );
  });
}
