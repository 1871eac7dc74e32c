import { expect, it } from 'vitest';
import { describeLackOfRoom } from '../../../../../src/domain/operations/rollout/clientRoom';
import { clientsOn, detailsFor, sampleFor } from '../balance/surveys';
import { silent } from './servers';

/** Creates three servers with ten clients each, of which the first restarts. */
function createServers({ perAddress = 0, spareFiles = 100 }, clients = clientsOn(10, 10, 10)) {
  const sample = sampleFor(3, clients, { max_file_descriptor_count: 110 + spareFiles });
  const details = detailsFor(sample, clients, perAddress);
  return sample.members.map((member, at) => ({
    member,
    details: details.get(member.address),
    willRestart: at === 0,
  }));
}

it.each([
  [{ perAddress: 15, spareFiles: 5 }, /^$/],
  [{ perAddress: 14 }, /server 1 restarts, .* 28 of the 30 connections from 10.0.0.7/],
  [{ spareFiles: 4 }, /file descriptors for only 28 of the 30/],
])('judges the limits %o', (limits, text) => {
  expect(describeLackOfRoom(createServers(limits)).join()).toMatch(text);
});

it('counts each address by itself', () => {
  const clients = clientsOn(10, 10, 10).map((one, at) => ({
    ...one,
    address: `10.0.0.${at % 2}:1`,
  }));
  expect(describeLackOfRoom(createServers({ perAddress: 8 }, clients))).toEqual([]);
  expect(describeLackOfRoom(createServers({ perAddress: 7 }, clients))).toHaveLength(1);
});

it('says nothing if a limit is unknown, or there is only one server', () => {
  const servers = createServers({ perAddress: 10, spareFiles: 0 });
  const unseen = { member: silent(4, 'refused'), details: undefined, willRestart: false };
  expect(describeLackOfRoom(servers)).toHaveLength(2);
  expect(describeLackOfRoom([...servers, unseen])).toEqual([]);
  expect(describeLackOfRoom(servers.slice(0, 1))).toEqual([]);
});
