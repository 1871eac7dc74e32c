import { afterEach, expect, it, vi } from 'vitest';
import { UserError } from '../../../../src/base/userError';
import * as rolloutCommand from '../../../../src/cli/operations/rolloutCommand';
import { EXIT } from '../../../../src/cli/shared/command';
import { resolveEnsemble } from '../../../../src/cli/shared/ensemble';
import * as memberRules from '../../../../src/domain/operations/rollout/members';
import * as resizing from '../../../../src/services/operations/rollout/prepareResize';
import * as preview from '../../../../src/services/operations/rollout/preview';
import * as rollout from '../../../../src/services/operations/rollout/rollout';
import { reportingClient } from '../../../fakes/reportingClient';
import { zkwInProcess } from '../../../integration/zkwProcess';
import { saveConnections } from '../../../tools/zkw/savedConnections';

afterEach(() => void vi.restoreAllMocks());

/** Stands in for servers that would take any change. */
function fakeServers(flags: object = {}) {
  saveConnections([{ id: 'prod', connectString: 'zk1', readOnly: false, ...flags }]);
  vi.spyOn(rolloutCommand, 'withServers').mockImplementation(async (name, values, _, task) =>
    task({
      sampler: {} as never,
      client: reportingClient('server.1=zk1:2888:3888;2181'),
      ensemble: await resolveEnsemble(name, values),
    }),
  );
  vi.spyOn(memberRules, 'describeMemberChange').mockReturnValue([]);
  vi.spyOn(preview, 'previewRollout').mockResolvedValue({
    rows: [],
    remaining: [],
    lackOfRoom: [],
  } as never);
  const prepare = vi.spyOn(resizing, 'prepareResize').mockImplementation(({ remove, replace }) => {
    const change = { removed: new Map(remove?.map((id) => [id, {}])), replaced: replace?.id };
    return Promise.resolve({ change, notes: [] } as never);
  });
  const act = vi.spyOn(rollout, 'runRollout').mockRejectedValue(new UserError('started'));
  return { prepare, act };
}

const members = (line: string) => zkwInProcess(['members', 'prod', ...line.split(' ')]);

it.each([
  ['--add zk4,zk;5', 'zk;5 is not a host'],
  ['--replace zk4', '--replace takes one ID'],
  ['--replace 2=zk4,3=zk5', '--replace takes one ID'],
  ['--replace 3=zk4 --gone 2', '--gone takes the ID'],
  ['--remove 3 --gone 3', '--gone takes the ID'],
  ['--apply', 'choose one of --add'],
  ['--manual', 'choose one of --add'],
])('refuses `%s` before it connects', async (line, message) => {
  fakeServers();
  const { code, stderr } = await members(line);
  expect(stderr).toContain(message);
  expect(code).toBe(EXIT.usage);
  expect(rolloutCommand.withServers).not.toHaveBeenCalled();
});

it.each([
  [{ readOnly: true }, '--apply --confirm prod', 'prod is read-only'],
  [{ production: true }, '--apply', 'add --confirm prod'],
  [{ production: true }, '--manual', 'add --confirm prod'],
])('does not even test reconfig on %j with %s', async (flags, line, message) => {
  const { prepare } = fakeServers(flags);
  expect((await members(`--add zk4 ${line}`)).stderr).toContain(message);
  expect(prepare.mock.calls.filter(([, { writer }]) => writer)).toEqual([]);
});

it('gives the reason that no flag can fix before it asks for --confirm', async () => {
  fakeServers({ production: true }).prepare.mockRejectedValue(new UserError('It is standalone.'));
  const { stdout, stderr } = await members('--add zk4 --manual');
  expect([stdout, stderr]).toEqual([expect.stringContaining('It is standalone.'), '']);
});

it.each([
  ['--replace 3=zk4', '--gone 3'],
  ['--remove 3', '--clients-moved'],
])('starts `%s` only with %s', async (line, flag) => {
  const { act } = fakeServers();
  expect((await members(`${line} --manual --json`)).stderr).toContain(`If so, add ${flag}`);
  expect(act).not.toHaveBeenCalled();
  await members(`${line} --manual --json ${flag}`);
  expect(act).toHaveBeenCalledOnce();
});

it('says why a change is unsafe, and previews it without a writer', async () => {
  const { prepare, act } = fakeServers({ production: true });
  prepare.mockRejectedValue(new UserError('No quorum.'));
  expect(await members('--remove 3')).toEqual({
    code: EXIT.failed,
    stdout: 'Refused. Nothing was changed.\nNo quorum.\n',
    stderr:
      'zkw: this was only a preview, so nothing was changed; resolve the problem above, then run this again\n',
  });
  expect(prepare.mock.lastCall?.[1].writer).toBeUndefined();
  const { code, stdout } = await members('--remove 3 --manual --confirm prod --json');
  expect(JSON.parse(stdout)).toEqual({ verdict: 'unsafe', explanation: ['No quorum.'] });
  expect(code).toBe(EXIT.failed);
  expect(act).not.toHaveBeenCalled();
});
