import { expect, test } from 'vitest';
import { runCheck } from '../../../../src/services/health/check/runCheck';
import { alarmsOf } from '../../../tools/recordings/recordedIncidents';
import { planFor } from '../../../unit/domain/health/rules/plan/live';
import { reconfigure, until } from '../../engineSupport';
import { openSessions, startServers, watch } from './scene';

test('a check finds a different setting, compares a plan, ignores pings and follows a reconfig', async () => {
  const { ensemble, leader, follower } = await startServers({
    extraConfig: (id) => ({ minSessionTimeout: id === 2 ? 3_000 : 2_000, skipACL: 'yes' }),
  });
  const health = await watch(leader.connectString);
  const { client, sampler } = health;

  // These sessions ping far more often than ours, and all at the same moment.
  await openSessions(leader.connectString, 40, 6_000);
  const start = sampler.readings.length + 1;
  // Our own reads fall into some windows, so look for one that has nothing but pings.
  const hasOnlyPings = () =>
    sampler.readings.slice(start).some(({ window }) => {
      const pings = window?.servers.get(leader.connectString)?.pings ?? 0;
      return pings > 5 && (window?.reads ?? NaN) < 1;
    });
  await until('pings that are not counted as reads', hasOnlyPings, 30_000);
  const plan = planFor({ writesPerSecond: 100, sessions: 100 }, { voters: 3, writeGoalMs: 5_000 });
  const report = await runCheck({ sampler, durationMs: 3_000, plan, tree: { client, now: 0 } });

  // The test servers' small heap and short tick differ from the plan, but they are enough.
  const alarms = alarmsOf(report).filter((alarm) => !alarm.includes('clients-unbalanced'));
  expect(alarms).toEqual([]);
  expect(health.find('config-differs')).toMatchObject({
    isAdvice: true,
    title: 'Different settings on server 2: minSessionTimeout',
    servers: [ensemble.servers[1]?.connectString],
  });
  const isAboutPlan = ({ rule }: { rule: string }) => /^plan-|^ensemble-too-small$/.test(rule);
  expect(report.findings.filter(isAboutPlan)).toMatchObject([
    { rule: 'plan-differs', severity: 'info' },
  ]);
  expect(report.notChecked.filter(isAboutPlan)).toEqual([]);

  // Start a new cache period, so that only the change itself can reveal the new members.
  await sampler.include(follower.connectString);
  await health.samples(2);
  await reconfigure(client, { leaving: `${follower.id}` });
  await until('the removal shows', () => health.find('members-changed') !== undefined, 20_000);
  expect(health.find('members-changed')?.title).toContain(`removed server ${follower.id}`);
  expect(sampler.latest?.sample.members).toHaveLength(2);
});
