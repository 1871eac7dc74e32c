import { expect, it } from 'vitest';
import { nameServers, shortenHost } from '../../../../../src/domain/health/monitoring/serverNames';
import { checkServers } from '../../../../../src/domain/health/rules/serverRules';
import { readState } from '../../../../../src/domain/operations/rollout/liveState';
import { describePicture } from '../../../../../src/ui/health/picture';
import { down, observe, type Script } from '../rules/claims/ensembles';
import { failingWith, listOf } from './samples';

it.each([
  ['zk-0.zk.svc', 'zk-1.zk.svc', 'zk-0'],
  ['zk.east.example', 'zk.west.example', 'zk.east.example'],
  ['1.zk.example', '2.zk.example', '1.zk.example'],
  ['10.0.0.1', '11.0.0.1', '10.0.0.1'],
  ['fd00::1.2.3.4', 'fd00::2', 'fd00::1.2.3.4'],
  ['host.docker.internal', 'host.docker.internal', 'host.docker.internal'],
])('beside another host, calls %s (and %s) %s', (host, other, name) => {
  expect(shortenHost(host, [host, other])).toBe(name);
});

it('counts 0 as the ID of a member, but not of a standalone server', () => {
  const names = [true, false, undefined].map((isVoter) =>
    nameServers([{ id: 0, isVoter, address: 'zk:2181' }]),
  );
  expect(names).toEqual(['server 0', 'server 0', 'zk:2181']);
});

/** Checks three pods whose IDs start at 0. */
function checkPods(script: Script) {
  const samples = observe(script, { members: listOf(0, 1, 2) }).map((sample) => ({
    ...sample,
    members: sample.members.map((member, at) => ({ ...member, address: `zk-${at}.zk.svc:2181` })),
  }));
  return { samples, finding: checkServers({ samples, details: new Map() }).findings[0] };
}

it('names a server alike in the headline, the picture and a rollout', () => {
  const { samples, finding } = checkPods((id) => id === 0 && down(id));
  expect(finding?.title).toMatch(/\bzk-0[ ,]/);
  expect(finding?.shortTitle).toBe('Server 0 is not serving');
  expect(describePicture(samples, []).servers[0]).toMatchObject({
    name: 'zk-0',
    alias: 'Server 0',
    mark: 'down',
  });
  expect(readState(samples).map(({ label }) => label)).toEqual(['0', '1', '2']);
});

it('leaves the full addresses to the evidence when every server is down', () => {
  const { finding } = checkPods((id) => ({ member: failingWith(`s${id}`, 'closedPort') }));
  expect(finding?.title).toBe('Nothing is listening at zk-0, zk-1, zk-2');
  expect(finding?.evidence).toContain('zk-2.zk.svc:2181');
});
