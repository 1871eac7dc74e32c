import { mkdtempSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  confirmChange,
  confirmLoad,
  namesToConfirm,
  type WriteConfirmation,
} from '../../../../src/cli/shared/confirmation';
import { resolveEnsemble } from '../../../../src/cli/shared/ensemble';
import * as prompt from '../../../../src/cli/shared/prompt';
import { reportingClient } from '../../../fakes/reportingClient';
import { saveConnections } from '../../../tools/zkw/savedConnections';

const resolveTarget = async (
  name: string,
  config: string | undefined,
  values: { ssh?: string } = {},
) => ({
  client: reportingClient(config),
  ensemble: await resolveEnsemble(name, { rate: 'auto', ...values }),
});
const PROD = { id: 'prod', connectString: '203.0.113.1', production: true, readOnly: false };
const LOCAL = { id: 'local', connectString: '127.0.0.1:1', readOnly: false };
const MEMBER = 'server.1=203.0.113.1:2888:3888;2181';

it('takes a local port for a tunnel if the server does not report its host', async () => {
  await expect(confirmChange(await resolveTarget('127.0.0.1:1', undefined))).rejects.toThrow(
    /could be a tunnel.* add --confirm 127\.0\.0\.1:1$/,
  );
});

it('needs no flag for a standalone server on this machine', async () => {
  saveConnections([LOCAL]);
  await expect(confirmChange(await resolveTarget('localhost:2', ''))).resolves.toBeUndefined();
});

it('does not take a leader without members for standalone, or doubt it any less', async () => {
  const target = await resolveTarget('localhost:5', '');
  Object.assign(target.client, { lastZxid: 0x1_0000_0005n });
  expect(await namesToConfirm(target)).toEqual(['localhost:5']);
  saveConnections([PROD]);
  await expect(confirmChange(target)).rejects.toThrow('may lead to the ensemble of prod.');
});

it('asks once about a standalone server if production has never been opened', async () => {
  saveConnections([PROD, { ...PROD, id: 'eu', connectString: '203.0.113.2' }]);
  const target = await resolveTarget('localhost:2', '');
  await expect(confirmChange(target)).rejects.toThrow('may lead to the ensemble of prod, eu.');
  await confirmChange({ ...target, confirm: 'localhost:2' });
  await confirmChange(target);
});

it.each<[string, { ssh?: string }, string[]]>([
  ['zk-prod:2181', {}, ['zk-prod:2181']],
  ['localhost:2181', { ssh: 'bastion' }, ['localhost:2181']],
  ['localhost:2181', {}, []],
])('for servers at %s %j configured as localhost, requires %j', async (name, values, names) => {
  const target = await resolveTarget(name, 'server.1=localhost:2888:3888;2181', values);
  expect(await namesToConfirm(target)).toEqual(names);
});

it.each(['prod', 'local', '127.0.0.1:1'])(
  'changes production through %s only if --confirm names the production connection',
  async (name) => {
    saveConnections([PROD, LOCAL]);
    const target = await resolveTarget(name, MEMBER);
    for (const wrong of [{}, { confirm: 'local' }, { confirm: '203.0.113.1:2181' }]) {
      await expect(confirmChange({ ...target, ...wrong })).rejects.toThrow(/add --confirm prod$/);
    }

    await confirmChange({ ...target, confirm: 'prod' });
  },
);

it('accepts the new name of a renamed production connection, but not another one’s', async () => {
  saveConnections([{ ...PROD, name: 'Shop' }, LOCAL]);
  await confirmChange({ ...(await resolveTarget('shop', MEMBER)), confirm: 'shop' });
  await expect(
    confirmChange({ ...(await resolveTarget('local', MEMBER)), confirm: 'local' }),
  ).rejects.toThrow(/add --confirm prod$/);
});

it.each([MEMBER, 'server.1=203.0.113.1:2888:3888'])(
  'refuses a tunnel to a read-only connection that was never opened: %s',
  async (config) => {
    saveConnections([{ ...PROD, readOnly: true }, LOCAL]);
    await expect(
      confirmChange({ ...(await resolveTarget('local', config)), confirm: 'prod' }),
    ).rejects.toThrow('local belongs to the read-only connection prod');
  },
);

it('requires --confirm without a terminal if the members only look like production', async () => {
  saveConnections([{ ...PROD, connectString: 'zoo1' }, LOCAL]);
  const target = await resolveTarget('local', 'server.1=zoo1:2888:3888;2181');
  await expect(confirmChange({ ...target, confirm: 'other' })).rejects.toThrow(
    /may lead to the ensemble of prod.*--confirm local$/,
  );
  await confirmChange({ ...target, confirm: 'local' });
  await confirmChange(await resolveTarget('local', ''));
});

it('puts load on production only with both flags', async () => {
  saveConnections([PROD, LOCAL]);
  const target = await resolveTarget('local', MEMBER);
  const confirmed = { ...target, confirm: 'prod' };
  await expect(confirmLoad(confirmed, false)).rejects.toThrow('--allow-production');
  await expect(confirmLoad(target, true)).rejects.toThrow('--confirm prod');
  await confirmLoad(confirmed, true);
});

it.each([confirmChange, (target: WriteConfirmation) => confirmLoad(target, false)])(
  'needs the name of a member, unless an unsaved ensemble is local (%#)',
  async (confirm) => {
    const target = await resolveTarget(
      'zk-prod:2181',
      `${MEMBER}\nserver.2=203.0.113.2:2888:3888;2181`,
    );
    await expect(confirm({ ...target, confirm: 'zk-prod:2181' })).rejects.toThrow(
      /this ensemble, add --confirm 203.0.113.1:2181 or --confirm 203.0.113.2:2181$/,
    );
    await confirm({ ...target, confirm: '203.0.113.2:2181' });
    await confirm(await resolveTarget('localhost:2', ''));
  },
);

it.each([
  ['localhost:2', `${MEMBER}\nserver.2=localhost:2888:3888;2181`],
  ['localhost:2,zk-prod:2', ''],
])('does not take %s for local if any host is remote', async (name, config) => {
  await expect(confirmChange(await resolveTarget(name, config))).rejects.toThrow('add --confirm');
});

it('asks before load, but not before a change, on a saved remote connection', async () => {
  saveConnections([{ ...PROD, production: false }]);
  const target = await resolveTarget('prod', MEMBER);
  const ask = vi.spyOn(prompt, 'askYesNo').mockResolvedValue(false);
  onTestFinished(() => ask.mockRestore());
  await confirmChange(target);
  await expect(confirmLoad(target, false)).rejects.toThrow('to put load');
  ask.mockResolvedValue(true);
  await confirmLoad(target, false);
  await expect(confirmLoad({ ...target, confirm: 'wrong' }, false)).rejects.toThrow('to put load');
});

it('refuses a server in read-only mode', async () => {
  const target = await resolveTarget('localhost:2', '');
  Object.assign(target.client, { state: { ...target.client.state, readOnly: true } });
  await expect(confirmChange(target)).rejects.toThrow('read-only');
});

it.each([
  ['localhost:2', `server.1=${hostname().toUpperCase()}:2888:3888;2181`, []],
  ['zk-prod:2', 'server.1=203.0.113.1:2888:3888', ['zk-prod:2']],
  ['zk-prod:2', undefined, ['zk-prod:2']],
])('knows this machine’s name, and falls back on the address (%#)', async (name, config, names) => {
  expect(await namesToConfirm(await resolveTarget(name, config))).toEqual(names);
});

it('goes by the address if the servers have no quorum', async () => {
  const target = await resolveTarget('localhost:2', '');
  Object.assign(target.client, { state: { kind: 'closed' } });
  expect(await namesToConfirm(target)).toEqual(['localhost:2']);
});

it.each([
  ['prod', 'prod is read-only'],
  ['203.0.113.1:2181', 'belongs to the read-only connection prod'],
])('refuses %s with the code readOnly', async (name, message) => {
  saveConnections([{ ...PROD, readOnly: true }]);
  const confirming = confirmChange(await resolveTarget(name, MEMBER));
  await expect(confirming).rejects.toThrow(message);
  await expect(confirming).rejects.toMatchObject({ failure: { code: 'readOnly' } });
});

it('takes --confirm, but not “it is a different ensemble”, as consent to a remote change', async () => {
  // Answers are remembered, so this test has its own.
  vi.stubEnv('XDG_STATE_HOME', mkdtempSync(join(process.env['XDG_STATE_HOME'] ?? '', 'own-')));
  onTestFinished(() => void vi.unstubAllEnvs());
  saveConnections([{ ...PROD, connectString: 'zoo1' }]);
  const config = 'server.1=zoo1:2888:3888;2181';
  const ask = vi.spyOn(prompt, 'askYesNo').mockResolvedValue(true);
  onTestFinished(() => ask.mockRestore());
  await expect(confirmChange(await resolveTarget('localhost:3', config))).rejects.toThrow(
    'add --confirm zoo1:2181',
  );
  await confirmChange({ ...(await resolveTarget('localhost:4', config)), confirm: 'localhost:4' });
  expect(ask).toHaveBeenCalledOnce();
});
