import { PLAN_FIELD } from '../../../src/domain/capacity/inputs/inputFields';
import { DOCUMENT_VERSION, MEASURED_FIELD } from '../../../src/domain/capacity/plan/document';
import { type Schema, toJsonSchema } from './jsonSchema';

/** A minimal example plan for editors to show. */
const EXAMPLE = {
  version: DOCUMENT_VERSION,
  title: 'Search',
  uses: { solr: { nodes: 6, collections: 20, shards: 2, replicas: 2 } },
};

/**
 * Generates the JSON Schema (draft-07) for `*.zkplan.json`. It is checked in as
 * `media/zkplan.schema.json`.
 */
export function planSchema(): Schema {
  const inputs = toJsonSchema(PLAN_FIELD) as {
    readonly properties: Schema;
    readonly required: readonly string[];
  };
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Capacity plan for ZooKeeper',
    ...inputs,
    properties: {
      $schema: { description: 'This schema.', type: 'string' },
      version: { description: 'Version of this file format.', const: DOCUMENT_VERSION },
      ...inputs.properties,
      measured: toJsonSchema(MEASURED_FIELD),
    },
    required: ['version', ...inputs.required],
    examples: [EXAMPLE],
  };
}
