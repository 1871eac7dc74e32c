import { afterAll, expect, it, vi } from 'vitest';
import { chooseRestoreTarget } from '../../../../../src/ui/znodes/history/historyTargets';
import { ScriptedUser } from '../../../../fakes/scriptedUser';

// Test files share a module cache, which must not keep the stand-ins.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());

vi.mock('../../../../../src/ui/znodes/history/chooseFolder', () => ({}));

it.each([
  ['staging', 0],
  [undefined, 0],
  ['prod', 1],
])(
  'restores a backup of %s to the only open connection after %i prompts',
  async (liveId, count) => {
    const staging = { id: 'staging' };
    const ui = new ScriptedUser({ pick: 'staging' });
    const services = {
      sessions: { all: () => [staging], get: () => undefined },
      connections: { find: () => undefined },
      ui,
    } as unknown as Parameters<typeof chooseRestoreTarget>[2];
    expect(await chooseRestoreTarget({ liveId }, { get: () => undefined }, services)).toBe(staging);
    expect(ui.asked).toHaveLength(count);
  },
);
