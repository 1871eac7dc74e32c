import { describe, expect, it } from 'vitest';
import { memberAt } from '../../../../../src/domain/health/monitoring/ensembleSample';
import { checkServers } from '../../../../../src/domain/health/rules/serverRules';
import { alarmsOf, loadIncident } from '../../../../tools/recordings/recordedIncidents';

/** Replays a recording, and returns every error and warning that any of its samples causes. */
function replay(name: string): string[] {
  const observations = loadIncident(name);
  const reports = observations.samples.map((_, index) =>
    checkServers({ ...observations, samples: observations.samples.slice(0, index + 1) }),
  );
  return [...new Set(reports.flatMap(alarmsOf))];
}

describe('a recorded incident', () => {
  // The roles are those of the named servers in the first sample.
  it.each([
    ['leader-pause', 'error sessions-expired', ['leader']],
    ['leader-pause-unmonitored', 'error sessions-expired', ['leader']],
    ['leader-deposed', 'warning server-paused', ['leader']],
    ['follower-pause', 'warning server-paused', ['follower']],
    ['client-pause', 'info sessions-expired', []],
    ['clients-cut-off', 'info sessions-expired', []],
    ['slow-disk', 'warning slow-disk', ['leader']],
    ['slow-disks', 'error slow-disk', ['follower', 'leader']],
    ['srvr-only', 'warning overloaded', ['follower']],
    ['sync-failing', 'error quorum-at-risk sync-failing', ['follower']],
    ['connection-rejected', 'error connection-limit', ['follower']],
    ['connection-hang-up', 'error not-serving connection-limit', ['follower']],
    ['long-child-list', 'info large-child-list', ['standalone']],
    ['zxid-rollover', 'info zxid-rollover', ['leader']],
  ])('%s puts "%s" first', (name, expected, roles) => {
    const observations = loadIncident(name);
    // The machine that made the recording had short pauses of its own.
    const [first] = checkServers(observations).findings.filter(
      ({ rule, severity }) => rule !== 'server-paused' || severity !== 'info',
    );
    const named = (first?.servers ?? []).map((address) => {
      const member = memberAt(observations.samples[0], address);
      return member?.kind === 'answered' ? member.sample.role : member?.kind;
    });
    const kind = [first?.severity, first?.rule, ...(first?.causeRules ?? [])].join(' ');
    expect([kind, named.sort()]).toEqual([expected, roles]);
  });

  it('of a deposed leader never reports the expirations that it counted', () => {
    expect(replay('leader-deposed').join()).not.toContain('sessions-expired');
  });
});

describe('a recording of a healthy ensemble', () => {
  it.each([
    ['healthy-idle', []],
    ['healthy-steady', []],
    // One address has more connections than one server accepts, but they fit on any two.
    ['connection-excess', []],
    ['rolling-restart', ['warning quorum-at-risk']],
  ])('%s causes only %j', (name, expected) => {
    expect(replay(name)).toEqual(expected);
    expect(alarmsOf(checkServers(loadIncident(name)))).toEqual([]);
  });
});

describe('a recorded round of the fault campaign', () => {
  // The letters are the claims' statuses: confirmed, violated or unknown.
  it.each([
    [5, 'whole and busy, with only srvr', 'ccccc', []],
    [19, 'whole, with leaderServes=no', 'ccccc', []],
    [4, 'one server restarted standalone', 'vuucc', ['error ensemble-split']],
    [43, 'one server joined another ensemble', 'vuucc', ['error ensemble-split']],
    [16, 'one server out of file descriptors', 'cuuvc', ['warning quorum-at-risk']],
    [28, 'a lost transaction log, with only srvr', 'ccvcc', ['error data-differs']],
  ])('seed %i: %s', (seed, _, statuses, alarms) => {
    const report = checkServers(loadIncident(`campaign-${seed}`));
    const letters = report.claims?.map(({ status }) => status[0]).join('');
    expect([letters, alarmsOf(report)]).toEqual([statuses, alarms]);
  });
});
