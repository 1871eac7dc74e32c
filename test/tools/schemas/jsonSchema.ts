import {
  ABOVE_ZERO,
  type Field,
  type Fields,
  isRequired,
} from '../../../src/domain/common/fields/fields';

export type Schema = Readonly<Record<string, unknown>>;

/** Converts a field to JSON Schema (draft-07). Custom `rule`s are checked only by the parser. */
export function toJsonSchema(field: Field): Schema {
  return { ...(field.help !== '' && { description: field.help }), ...toConstraints(field) };
}

function toConstraints(field: Field): Schema {
  switch (field.kind) {
    case 'number': {
      const { minimum, maximum } = field;
      const min = minimum === ABOVE_ZERO ? { exclusiveMinimum: 0 } : { minimum };
      return { type: field.whole ? 'integer' : 'number', ...min, maximum, ...defaultOf(field) };
    }
    case 'choice':
      return { enum: field.values, ...defaultOf(field) };
    case 'flag':
      return { type: 'boolean', ...defaultOf(field) };
    case 'text':
      return {
        type: 'string',
        ...(field.isFilled && { minLength: 1 }),
        maxLength: field.max,
        ...defaultOf(field),
      };
    case 'scalar':
      return { type: ['string', 'number', 'boolean'] };
    case 'list': {
      const { item, min, max } = field;
      return { type: 'array', items: toJsonSchema(item), minItems: min, maxItems: max };
    }
    case 'map': {
      const { item, max } = field;
      return { type: 'object', additionalProperties: toJsonSchema(item), maxProperties: max };
    }
    case 'group': {
      const { help, fields, isOptional, allowsOthers = false } = field;
      const entries = Object.entries(fields);
      return {
        type: 'object',
        additionalProperties: allowsOthers,
        properties: Object.fromEntries(entries.map(([name, child]) => [name, toJsonSchema(child)])),
        required: entries.filter(([, child]) => isRequired(child)).map(([name]) => name),
        ...(isOptional && { defaultSnippets: [{ label: help, body: buildSnippet(fields) }] }),
      };
    }
    case 'oneOf':
      return { oneOf: field.variants.map(toJsonSchema) };
  }
}

interface SchemaSuggestions {
  readonly default?: unknown;
  readonly isOpen?: true;
  readonly typical?: readonly unknown[];
}

function defaultOf({ default: value, isOpen, typical }: SchemaSuggestions): Schema {
  if (value !== undefined && !isOpen) return { default: value, examples: [value] };
  return typical ? { examples: typical } : {};
}

/**
 * Builds a VS Code schema snippet with a placeholder for each required field. The `^` prefix
 * inserts a value without quotes. So far, all required fields are numbers.
 */
function buildSnippet(fields: Fields): Schema {
  const required = Object.entries(fields).filter(([, field]) => isRequired(field));
  return Object.fromEntries(
    required.map(([name, field], at) => {
      const value = field.kind === 'number' ? (field.example ?? field.minimum) : '';
      return [name, `^\${${at + 1}:${value}}`];
    }),
  );
}
