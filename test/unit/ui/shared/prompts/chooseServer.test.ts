import { expect, it } from 'vitest';
import {
  chooseServer,
  type ServerChoices,
} from '../../../../../src/ui/shared/prompts/chooseServer';
import type { Session } from '../../../../../src/zk/sessions';
import { ScriptedUser } from '../../../../fakes/scriptedUser';
import { answered, ensembleOf, unreachable } from '../../../domain/health/monitoring/samples';

it('offers each server with its ID and role, as far as they are known', async () => {
  const sample = ensembleOf(
    { ...answered('s1', 'leader'), address: 'a:2181' },
    { ...unreachable('s2'), address: 'b:2181', id: undefined },
  );
  const sampler = { sampleNow: () => Promise.resolve({ sample }) };
  const ui = new ScriptedUser({ pick: 'Server 1' });
  const context = { ui, samplers: { get: () => Promise.resolve({ of: () => sampler }) } };
  const session = { options: { connectString: 'a:2181,b:2181,c:2181' } } as Session;
  const chosen = await chooseServer(context as unknown as ServerChoices, session, 'Title');
  expect(chosen).toEqual({ host: 'a', port: 2181 });
  expect(ui.offered[0]?.map(({ label, description }) => [label, description])).toEqual([
    ['Server 1', 'a:2181 · leader'],
    ['b:2181', 'unreachable'],
    ['c:2181', ''],
  ]);
});
