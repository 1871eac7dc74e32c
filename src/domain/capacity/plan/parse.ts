import * as l10n from '@vscode/l10n';
import { type Problem, problem } from '../../problem';
import { formatQuantity } from '../../quantity';
import { type Field, type Fields, HUGE, MAX_ENTRIES, MAX_TEXT, type NumberField } from './fields';
import { measureOf } from './measures';

const MAX_PROBLEMS = 20;

/** The value of a document with every default filled in, or what is wrong and where. */
export function readField(field: Field, value: unknown, where = ''): unknown {
  const reader = new Reader();
  const read = reader.read(field, value, where);
  return reader.problems.length > 0 ? reader.problems.slice(0, MAX_PROBLEMS) : read;
}

type JsonObject = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

class Reader {
  readonly problems: Problem[] = [];

  read(field: Field, value: unknown, where: string): unknown {
    switch (field.kind) {
      case 'number':
        return this.number(field, value, where);
      case 'choice': {
        const isKnown = typeof value === 'string' && field.values.includes(value);
        return isKnown
          ? value
          : this.wrong(where, value, l10n.t('one of {0}', field.values.join(', ')));
      }
      case 'flag':
        return typeof value === 'boolean'
          ? value
          : this.wrong(where, value, l10n.t('true or false'));
      case 'text': {
        const fits = typeof value === 'string' && value.length <= MAX_TEXT;
        return fits
          ? value
          : this.wrong(where, value, l10n.t('a string of up to {0} characters', MAX_TEXT));
      }
      case 'options':
        return this.options(value, where);
      case 'list':
        return this.list(field, value, where);
      case 'group':
      case 'optional':
        if (isObject(value)) return this.group(field.fields, value, where);
        return this.wrong(where, value, l10n.t('an object'));
    }
  }

  private number(field: NumberField, value: unknown, where: string): unknown {
    const { whole, minimum, maximum } = field;
    const isFit =
      typeof value === 'number' &&
      value >= minimum &&
      value <= maximum &&
      (!whole || Number.isInteger(value));
    return isFit ? value : this.wrong(where, value, wantedNumber(field, where));
  }

  private options(value: unknown, where: string): unknown {
    const isFit =
      isObject(value) &&
      Object.keys(value).length <= MAX_ENTRIES &&
      Object.values(value).every((one) => ['string', 'number', 'boolean'].includes(typeof one));
    return isFit
      ? value
      : this.wrong(where, value, l10n.t('an object with strings, numbers, true or false'));
  }

  private list(field: Field & { kind: 'list' }, value: unknown, where: string): unknown {
    const { item, least } = field;
    if (!Array.isArray(value) || value.length < least || value.length > MAX_ENTRIES) {
      return this.wrong(where, value, l10n.t('a list with {0} to {1} entries', least, MAX_ENTRIES));
    }
    return value.map((entry, i) => this.read(item, entry, `${where}[${i}]`));
  }

  private group(fields: Fields, value: JsonObject, where: string): object {
    for (const name of Object.keys(value).filter((name) => !Object.hasOwn(fields, name))) {
      const known = nearestName(name, Object.keys(fields)) ?? '';
      const message = l10n.t('{0} is not recognized. Did you mean {1}?', clip(name), known);
      this.problems.push(problem('unknownField', inside(where, clip(name)), message));
    }
    const entries = Object.entries(fields).map(([name, field]) => {
      const at = inside(where, name);
      if (Object.hasOwn(value, name)) return [name, this.read(field, value[name], at)] as const;
      return [name, this.absent(field, at)] as const;
    });
    return Object.fromEntries(entries.filter(([, read]) => read !== undefined));
  }

  private absent(field: Field, where: string): unknown {
    if ('default' in field) return field.default;
    if (field.kind === 'options') return {};
    if (field.kind === 'list' && field.least === 0) return [];
    if (field.kind === 'group') return this.group(field.fields, {}, where);
    if (field.kind === 'optional') return undefined;
    this.problems.push(problem('missing', where, l10n.t('{0} is missing: {1}', where, field.help)));
    return undefined;
  }

  private wrong(where: string, value: unknown, wanted: string): undefined {
    const name = where === '' ? l10n.t('The plan') : where;
    const message =
      value === undefined
        ? l10n.t('{0} is missing. Expected: {1}.', name, wanted)
        : l10n.t('{0} is {1}. Expected: {2}.', name, clip(shown(value)), wanted);
    this.problems.push(problem('badValue', where, message));
    return undefined;
  }
}

/** `a number from 1000000 (1 MB) up`: in the unit of the file, and as people write it. */
function wantedNumber(field: NumberField, where: string): string {
  const [, name = ''] = /([^.[]+)(?:\[\d+\])*$/.exec(where) ?? [];
  const measure = measureOf(name, field);
  const shown = (value: number): string => {
    const text = formatQuantity(value, measure);
    return value === 0 || text === String(value) ? String(value) : `${value} (${text})`;
  };
  const [least, most] = [shown(field.minimum), shown(field.maximum)];
  if (field.maximum >= HUGE) {
    return field.whole
      ? l10n.t('a whole number of at least {0}', least)
      : l10n.t('a number of at least {0}', least);
  }
  return field.whole
    ? l10n.t('a whole number from {0} to {1}', least, most)
    : l10n.t('a number from {0} to {1}', least, most);
}

/** Lists and objects by their kind alone: a hostile one may be deeper than can be written. */
function shown(value: unknown): string {
  if (Array.isArray(value)) return l10n.t('a list');
  return isObject(value) ? l10n.t('an object') : JSON.stringify(value);
}

const clip = (text: string): string => (text.length > 40 ? `${text.slice(0, 40)}…` : text);
const inside = (where: string, name: string): string => (where === '' ? name : `${where}.${name}`);

/** The known name that shares the most letter pairs with a misspelt one. */
export function nearestName(name: string, known: readonly string[]): string | undefined {
  const pairs = (text: string): string[] =>
    Array.from({ length: Math.max(0, text.length - 1) }, (_, i) =>
      text.slice(i, i + 2).toLowerCase(),
    );
  const asked = new Set(pairs(name.slice(0, MAX_TEXT)));
  const scored = known.map((candidate) => {
    const own = pairs(candidate);
    return { candidate, score: own.filter((pair) => asked.has(pair)).length / (own.length + 1) };
  });
  return scored.sort((a, b) => b.score - a.score)[0]?.candidate;
}
