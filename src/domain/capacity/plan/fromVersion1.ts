import { isObject, type JsonObject } from '../../../base/json';
import type { Field } from '../../fields/fields';
import { PLAN_FIELD } from './inputFields';

/**
 * A document of version 1 as one of today. It had every default and the results; what is a default
 * was not said by a person, and is left out. Any other value stays as it is.
 */
export function fromVersion1(document: object): object {
  const { version, title, scenario, otherLoad, measured, ...rest } = document as Record<
    string,
    unknown
  >;
  if (version !== 1) return document;
  delete rest['plan'];
  const { kind, ...said } = isObject(scenario) ? scenario : {};
  const inputs = {
    ...(title === undefined ? {} : { title }),
    ...(scenario === undefined ? {} : { uses: { [String(kind)]: said } }),
    ...rest,
    ...(otherLoad === undefined ? {} : { ownLoad: otherLoad }),
  };
  const from = isObject(measured)
    ? Object.entries(measured).map(([at, text]) => [at.replace(/^otherLoad\b/, 'ownLoad'), text])
    : [];
  return {
    version: 2,
    ...(withoutDefaults(PLAN_FIELD, inputs) as object),
    ...(from.length === 0 ? {} : { measured: Object.fromEntries(from) as object }),
  };
}

/** Defaults that have changed since. */
const OLD_DEFAULTS: JsonObject = { commonCauseShare: 0, sessionTimeoutMs: 10_000 };

function withoutDefaults(field: Field, value: unknown): unknown {
  if (field.kind === 'list' && Array.isArray(value)) {
    return value.map((one) => withoutDefaults(field.item, one));
  }
  if (!('fields' in field) || !isObject(value)) return value;
  const entries = Object.entries(value).flatMap(([name, given]) => {
    const own = Object.hasOwn(field.fields, name) ? field.fields[name] : undefined;
    if (own === undefined) return [[name, given] as const];
    const left = withoutDefaults(own, given);
    const initial = OLD_DEFAULTS[name] ?? ('default' in own ? own.default : undefined);
    return left === initial || (!own.isOptional && isEmpty(left)) ? [] : [[name, left] as const];
  });
  return Object.fromEntries(entries);
}

const isEmpty = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && Object.keys(value).length === 0;
