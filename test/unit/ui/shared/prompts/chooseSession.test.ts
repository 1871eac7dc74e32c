import { expect, it } from 'vitest';
import {
  chooseRealSession,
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

it.each([
  { open: ['sandbox'], selected: 'sandbox', chosen: undefined, shown: ['Connect…'] },
  { open: ['dataFolder'], selected: undefined, chosen: undefined, shown: ['Connect…'] },
  { open: ['sandbox', 'user'], selected: undefined, chosen: 'user', shown: [] },
  { open: ['sandbox', 'user'], selected: 'sandbox', chosen: 'asked', shown: ['user'] },
])(
  'looks for real servers among $open, with $selected selected',
  async ({ open, selected, ...expected }) => {
    type Labeled = readonly { readonly label: string }[];
    const shown: string[] = [];
    const show = (items: Labeled) => shown.push(...items.map(({ label }) => label));
    const sessions = open.map((id) => ({ id }));
    const context = {
      sessions: { all: () => sessions, get: (id: string) => sessions.find((it) => it.id === id) },
      connections: { find: (id: string) => ({ name: id, origin: id }) },
      selection: { connectionId: () => selected },
      ui: {
        notify: ({ actions }: { actions: Labeled }) => show(actions),
        pick: ({ items }: { items: Labeled }) => {
          show(items);
          return Promise.resolve({ id: 'asked' });
        },
      },
    } as unknown as Parameters<typeof chooseRealSession>[0];
    expect({ chosen: (await chooseRealSession(context))?.id, shown }).toEqual(expected);
  },
);
