import { expect, it } from 'vitest';
import {
  chooseSession,
  type SessionChoices,
} from '../../../../../src/ui/shared/prompts/chooseSession';

it.each([
  { open: ['a', 'b'], selected: 'b', clicked: undefined, chosen: 'b' },
  { open: ['a', 'b'], selected: 'b', clicked: 'a', chosen: 'a' },
  { open: ['a'], selected: undefined, clicked: undefined, chosen: 'a' },
  { open: ['a', 'b'], selected: undefined, clicked: undefined, chosen: 'asked' },
  { open: ['a'], selected: 'closed', clicked: undefined, chosen: 'asked' },
])(
  'chooses $chosen of $open, with $selected selected and $clicked clicked',
  async ({ open, selected, clicked, chosen }) => {
    const sessions = open.map((id) => ({ id }));
    const context = {
      sessions: { all: () => sessions, get: (id: string) => sessions.find((it) => it.id === id) },
      connections: { find: () => undefined },
      selection: { connectionId: () => selected },
      ui: { pick: () => Promise.resolve({ id: 'asked' }) },
    } as unknown as SessionChoices;
    expect((await chooseSession(context, clicked))?.id).toBe(chosen);
  },
);
