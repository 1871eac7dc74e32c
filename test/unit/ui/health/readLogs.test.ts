import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { readConnectionLogs } from '../../../../src/ui/health/readLogs';
import { type Answer, ScriptedUser } from '../../../fakes/scriptedUser';

// Test files share a module cache, which must not keep the stand-ins.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());
vi.mock('../../../../src/ui/shared/host/focus', () => ({}));

const LOG = join(import.meta.dirname, '../../../fixtures/logs/no-myid.log.gz');
const printing = (code: string) => `'${process.execPath}' -p '${code}' '${LOG}' {host}`;
const WORKING = printing('String(zlib.gunzipSync(fs.readFileSync(process.argv[1])))');
const TYPO = 'dokcer logs {host}';
const SUGGESTION = { pick: 'docker logs --tail 5000 CONTAINER' };

function setUp(id: string, saved = '', connectString = 'zk1:2181') {
  const setting = { read: () => saved, save: (text: string) => void (saved = text) };
  const connections = {
    find: () => ({ origin: 'user', connectString }),
    commandSetting: () => setting,
  };
  const samplers = { get: () => ({ of() {} }) };
  const read = async (answers: Answer[], askAgain = false) => {
    const ui = new ScriptedUser(...answers);
    await readConnectionLogs({ ui, connections, samplers } as never, id, askAgain);
    ui.finish();
    return ui;
  };

  return { setting, read };
}

it.each([
  ['fails', TYPO],
  ['prints no log', printing('"-- No entries --"')],
])('does not save a command that %s, but offers it for editing', async (id, command) => {
  const { setting, read } = setUp(id);
  await read([SUGGESTION, { type: command }]);
  expect(setting.read()).toBe('');
  const { prefilled } = await read([{ pick: command }, { type: WORKING }]);
  expect([prefilled, setting.read()]).toEqual([[command], WORKING]);
  await expect(read([{ pick: command }], true)).rejects.toThrow('no item');
});

it('keeps the saved command until another one works', async () => {
  const { read } = setUp('saved', WORKING);
  expect((await read([SUGGESTION, { type: TYPO }], true)).notices).toHaveLength(1);
  expect((await read([])).notices).toEqual([]);
});

it('runs a command that was typed into the list, unless it needs correcting', async () => {
  const { setting, read } = setUp('typed');
  await read([{ type: WORKING }]);
  expect(setting.read()).toBe(WORKING);
  const { prefilled } = await read([{ type: 'cat "{host}' }, { type: WORKING }], true);
  expect(prefilled).toEqual(['cat "{host}']);
});

it('selects only the word that must be replaced', async ({ onTestFinished }) => {
  const input = vi.spyOn(ScriptedUser.prototype, 'input');
  onTestFinished(() => input.mockRestore());
  await setUp('selection').read([SUGGESTION, { type: TYPO }]);
  const { value = '', selection = [] } = input.mock.lastCall?.[0] ?? {};
  expect(value.slice(...selection)).toBe('CONTAINER');
});

it('offers files first only for a local server without a saved command', async () => {
  const readFirstChoice = async (id: string, saved: string, connectString: string) => {
    const { offered } = await setUp(id, saved, connectString).read([{ type: TYPO }], true);
    return offered[0]?.[0]?.label;
  };

  expect(await readFirstChoice('local', '', 'localhost:2181')).toBe('Choose Files…');
  expect(await readFirstChoice('local, saved', WORKING, 'localhost:2181')).toBe(WORKING);
  expect(await readFirstChoice('remote', '', 'zk1:2181')).toMatch(/^ssh /);
});
