import { expect, it } from 'vitest';
import { PLAN_FIELD } from '../../../../src/domain/capacity/inputs/inputFields';
import { choiceItems } from '../../../../src/domain/capacity/report/inputs/inputText';
import {
  describeUse,
  titleOf,
  USE_NAMES,
} from '../../../../src/domain/capacity/report/inputs/uses';
import { listClients } from '../../../../src/domain/rings/clientNames';
import { presets } from '../../../../src/domain/rings/placement/presets';
import recorded from '../../../fixtures/clientPlacements.json';
import { place } from './placement/place';

const KEYS = recorded.keys.split(' ').map((key) => Buffer.from(key));
const SERVERS = recorded.servers.map((address) => ({ address }));
const RECORDINGS = new Map(Object.entries(recorded.clients));
const NAMED = presets.flatMap((preset) =>
  listClients(preset.id).map((name) => ({ ...preset, name })),
);

it.each(NAMED)('$id places keys as $name did', ({ id, assignment, name }) => {
  const placement = place(id, SERVERS, assignment ? { partitions: recorded.partitions } : {});
  const owners = KEYS.map((key) => (assignment ? placement.answerOf(key) : placement.ownerOf(key)));
  expect(owners.join('')).toBe(RECORDINGS.get(name)?.owners);
});

it.each([
  ['OPT_LIBKETAMA_COMPATIBLE', ['libmemcached-ketama-weighted']],
  ['pylibmc default', ['libmemcached-modula']],
  ['Redis Cluster', ['even-shards']],
])('a plan’s placements can be searched for %s', (name, ids) => {
  const items = choiceItems(['pool', 'preset'], PLAN_FIELD.fields.pool.fields.preset);
  expect(items.filter((it) => it.description?.includes(name)).map((it) => it.value)).toEqual(ids);
});

it.each([
  ['Kafka', ['kafka', 'queue']],
  ['Hadoop', ['hadoop']],
  ['Cassandra', ['database']],
  ['Redis', ['cache']],
])('a plan’s workloads can be searched for %s', (name, uses) => {
  const found = USE_NAMES.filter((use) => `${titleOf(use)} ${describeUse(use)}`.includes(name));
  expect(found.toSorted()).toEqual(uses);
});
