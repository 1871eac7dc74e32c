import { expect, it } from 'vitest';
import { checkServers } from '../../../../src/domain/health/rules/serverRules';
import { buildTiles } from '../../../../src/ui/health/tiles';
import {
  answered,
  electing,
  ensembleOf,
  notAsked,
  unreachable,
} from '../../domain/health/monitoring/samples';
import { clientsOn, observeClients } from '../../domain/operations/balance/surveys';

const [leader, follower] = [answered('s1', 'leader'), answered('s2', 'follower')];

it.each([
  ['3 of 3: survives 1 failure', [leader, follower, answered('s3', 'follower')]],
  ['2 of 3: may not survive another failure', [leader, follower, unreachable('s3')]],
  ['2 of 3: cannot survive another failure', [leader, follower, electing('s3')]],
  ['2 of 3: fault tolerance unknown', [leader, follower, notAsked('s3')]],
  ['–: no server is responding', [notAsked('s1'), unreachable('s2')]],
  ['Standalone: no redundancy', [answered('s1', 'standalone')]],
  ['Lost: writes are not possible', [electing('s1'), electing('s2'), unreachable('s3')]],
])('the quorum tile says "%s"', (expected, members) => {
  const [tile] = buildTiles([{ sample: ensembleOf(...members), window: undefined }], []);
  expect(`${tile?.value}: ${tile?.detail}`).toBe(expected);
});

it('never calls uneven clients balanced, even if a rollout hides the finding', () => {
  const clients = clientsOn(20, 100, 60);
  const { samples } = observeClients(3, clients, clients);
  const readings = samples.map((sample) => ({ sample, window: undefined }));
  expect(buildTiles(readings, [])[2]?.detail).toBe('');
});

it.each([
  ['33 / 13 / 0: uneven', [33, 13, 0]],
  ['94 / 90 / 116: balanced', [94, 90, 116]],
  ['90–116: balanced', [94, 90, 116, 100, 100]],
  ['3 / 1 / 0: ', [3, 1, 0]],
])('the client tile says "%s"', (expected, counts) => {
  const clients = clientsOn(...counts);
  const observations = observeClients(counts.length, clients, clients);
  const readings = observations.samples.map((sample) => ({ sample, window: undefined }));
  const tile = buildTiles(readings, checkServers(observations).findings)[2];
  expect(`${tile?.value}: ${tile?.detail}`).toBe(expected);
});
