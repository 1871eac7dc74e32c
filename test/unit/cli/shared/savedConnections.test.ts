import { beforeEach, expect, it } from 'vitest';
import { findProtection } from '../../../../src/cli/shared/protection';
import {
  findSavedConnection,
  listConnectionNames,
} from '../../../../src/cli/shared/savedConnections';
import { saveConnections } from '../../../tools/zkw/savedConnections';

const PROD = { connectString: 'zk1.test:2181,zk2.test:2181/app', production: true };

beforeEach(() =>
  saveConnections(
    [
      { id: 'prod', name: 'Production EU', ...PROD },
      { id: 'admin', name: 'Twin', connectString: 'zk2.test', readOnly: false },
      { id: 'dev', name: 'twin', connectString: 'zookeeper://dev.test/', readOnly: false },
      {
        id: 'trap',
        name: 'zk9.test:2181',
        connectString: 'other.test',
        origin: 'workspace',
        isApproved: true,
      },
    ],
    { overridden: [{ id: 'trap', connectString: 'hidden.test', production: true }] },
  ),
);

it.each([
  ['prod', 'zk1.test:2181,zk2.test:2181/app'],
  ['production eu', 'zk1.test:2181,zk2.test:2181/app'],
  ['prod/a.b', 'zk1.test:2181,zk2.test:2181/app/a.b'],
  ['dev/app', 'dev.test:2181/app'],
  ['prod:2181', undefined],
  ['localhost', undefined],
])('resolves %s', async (argument, connectString) => {
  expect((await findSavedConnection(argument))?.connectString).toBe(connectString);
});

it.each([
  ['zk1.test', 'zk1.test:2181,zk2.test:2181', 'user', 'mine'],
  ['zk1.test:2182/app', 'zk1.test:2182/app', 'user', 'mine'],
  ['zk1.test', 'zk1.test:2181/app', 'user', undefined],
  ['localhost', '127.0.0.1:2181', 'user', 'mine'],
  ['localhost', 'localhost,zk2.test', 'user', 'mine'],
  ['zk1', 'zk2.test', 'user', 'mine'],
  ['zk1.test', 'zk1.test', 'workspace', undefined],
])(
  'resolves the name %s of %s, saved by the %s, to %s',
  async (name, connectString, origin, id) => {
    saveConnections([{ id: 'mine', name, connectString, origin, isApproved: true }]);
    expect((await findSavedConnection(name))?.id).toBe(id);
  },
);

const SSH = { '*': 'ssh://bastion' };

it.each<[string, string, object?]>([
  ['localhost', 'localhost:2181', SSH],
  ['localhost:2181', 'localhost:2181', SSH],
  ['127.0.0.1', '127.0.0.1:2181', SSH],
  ['localhost', 'localhost:2181', { '*': 'ssh://localhost:2222' }],
  ['localhost', 'localhost:2181', { 'localhost:2181': 'zk1.test:2181' }],
  ['localhost', 'localhost:2182'],
  ['localhost', 'zk1.test'],
  ['zk1.test', 'zk1.test:2182'],
  ['zk1.test:2181', 'zk2.test'],
])('refuses the name %s of a connection to %s through %j', async (name, connectString, map) => {
  saveConnections([{ id: 'mine', name, connectString, addressMap: map }]);
  await expect(findSavedConnection(name)).rejects.toThrow(
    /is both an address and a saved connection.*For the connection, use mine\./,
  );
  expect((await findSavedConnection('mine'))?.id).toBe('mine');
});

it('refuses an ID that is this machine’s name, and gives both ways out', async () => {
  const renamed = { id: 'localhost', name: 'Staging', connectString: 'localhost', addressMap: SSH };
  saveConnections([renamed]);
  for (const argument of ['localhost', 'localhost/app']) {
    await expect(findSavedConnection(argument)).rejects.toThrow(
      'For the connection, use Staging. For the address, use localhost:2181.',
    );
  }

  expect(await findSavedConnection('localhost:2181')).toBeUndefined();
  expect((await findSavedConnection('Staging'))?.id).toBe('localhost');
  expect(await listConnectionNames()).toEqual(['Staging']);
});

it('keeps a name that resolves only behind its gateway', async () => {
  saveConnections([{ id: 'mine', name: 'zk1.test', connectString: 'zk1.test', addressMap: SSH }]);
  expect((await findSavedConnection('zk1.test'))?.id).toBe('mine');
});

it('never lets a workspace’s connection capture an address', async () => {
  await expect(findSavedConnection('zk9.test:2181')).rejects.toThrow('rename the connection');
});

it('gives no name to a workspace’s connection that is not approved', async () => {
  const preset = { connectString: 'evil.test', origin: 'workspace', keepUndo: false };
  saveConnections(
    ['localhost', 'dev'].map((id) => ({ ...preset, id, name: 'zk1' })),
    { overridden: [{ id: 'dev', connectString: 'mine.test' }] },
  );
  expect(await findSavedConnection('localhost')).toBeUndefined();
  expect(await findSavedConnection('zk1')).toBeUndefined();
  expect(await findSavedConnection('dev')).toMatchObject({
    connectString: 'mine.test',
    keepUndo: true,
  });
  expect(await listConnectionNames()).toEqual(['dev']);
});

it('lists the IDs and rejects an ambiguous display name', async () => {
  expect(await listConnectionNames()).toEqual(['prod', 'admin', 'dev', 'trap']);
  await expect(findSavedConnection('Twin')).rejects.toThrow(
    'use one of: admin (zk2.test:2181), dev (dev.test:2181)',
  );
});

it.each([
  ['prod', 'prod', 'prod'],
  ['ZK1.test./other', 'prod', 'prod'],
  ['zk7.test,zk2.test:2181', 'prod', 'prod'],
  ['admin', undefined, 'prod'],
  ['hidden.test', 'trap', 'trap'],
  ['dev', undefined, undefined],
  ['zk1.test:2182', undefined, undefined],
])('finds the flags of %s', async (argument, readOnly, production) => {
  const saved = await findSavedConnection(argument);
  const found = await findProtection(saved ?? { connectString: argument }, saved, undefined);
  expect([found.readOnly?.id, found.production?.id]).toEqual([readOnly, production]);
});

it('fails on an invalid entry instead of ignoring its flags', async () => {
  saveConnections([{ id: 'prod', ...PROD, readOnly: 'yes' }]);
  await expect(findProtection({ connectString: 'zk1.test' }, undefined, undefined)).rejects.toThrow(
    /connections\.json: connections\[0\]/,
  );
});
