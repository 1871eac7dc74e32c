/**
 * A KDC and two servers: `zookeeper/localhost`, and `zookeeper/zk.test`, whose host name is not in
 * DNS.
 */

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, symlink, writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseProfiles } from '../../../src/domain/znodes/connection/connectionsSetting';
import { installZkw } from '../../../src/ui/terminal/installZkw';
import type { ClientOptions, KerberosOptions } from '../../../src/zk/api/clientOptions';
import { PASSWORD, REALM, startKerberos } from '../../tools/access/kerberos.mjs';
import { ensureKerberosArchive, ensureKerberosModule } from '../../tools/access/kerberosModule.mjs';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { closeAll, connected, errorOf, newClient } from '../engineSupport';
import { program, zkw } from '../zkwProcess';

let kerberos: Awaited<ReturnType<typeof startKerberos>>;
let local: ZkServer;
let named: ZkServer;
/** Stands in for VS Code's installation folder. */
let appRoot: string;

beforeAll(async () => {
  kerberos = await startKerberos();
  appRoot = await ensureKerberosModule();
  await kerberos.kadmin(`addprinc +requires_preauth -pw "${PASSWORD}" alice`);
  const start = async (principal: string): Promise<ZkServer> =>
    startStandalone(await kerberos.serverOptions(principal));
  [local, named] = await Promise.all([start('zookeeper/localhost'), start('zookeeper/zk.test')]);
});
afterAll(async () => {
  await Promise.all([local.stop(), named.stop()]);
  await kerberos.stop();
});
beforeEach(() => kerberos.kdestroy());
afterEach(async () => {
  vi.unstubAllEnvs();
  await closeAll();
});

const withKerberos = (options: KerberosOptions = {}): Pick<ClientOptions, 'sasl'> => ({
  sasl: { mechanism: 'GSSAPI', appRoot, ...options },
});
const atLocalhost = (): string => `localhost:${local.port}`;

async function identity(connectString: string, options: Partial<ClientOptions>): Promise<string[]> {
  const { client } = await connected(connectString, options);
  return (await client.whoAmI()).flatMap(({ scheme, user }) => (scheme === 'sasl' ? [user] : []));
}

const ALICE = [`alice@${REALM}`];
const run = promisify(execFile);

const DEFAULTS = `[libdefaults]
  default_realm = ${REALM}
  dns_lookup_kdc = false
  dns_canonicalize_hostname = false
  udp_preference_limit = 1
`;
const realmAt = (kdc: string): string => `[realms]\n  ${REALM} = {\n    kdc = ${kdc}\n  }\n`;

async function writeConfig(name: string, text: string): Promise<string> {
  const file = kerberos.file(name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
  return file;
}

it('reports a missing ticket and connects after kinit', async () => {
  const { client } = newClient(atLocalhost(), withKerberos());
  expect(String(await errorOf(client.connect()))).toMatch(
    /ticket is missing or expired. Run kinit/,
  );
  expect(client.state).toMatchObject({ kind: 'connecting', failure: { kind: 'noTicket' } });
  await kerberos.kinit('alice');
  await expect.poll(() => client.state.kind).toBe('connected');
});

it('derives the principal from the connect string, even with an address map', async () => {
  await kerberos.kinit('alice');
  expect(await identity(atLocalhost(), withKerberos())).toEqual(ALICE);
  const addressMap = { 'zk.test:2181': named.connectString };
  expect(await identity('zk.test:2181', { ...withKerberos(), addressMap })).toEqual(ALICE);
});

it('falls back to the canonical host name when the KDC does not know the principal', async () => {
  await kerberos.kinit('alice');
  expect(await identity(`127.0.0.1:${local.port}`, withKerberos())).toEqual(ALICE);
});

it('accepts principals as klist and Hadoop write them', async () => {
  await kerberos.kinit('alice');
  const signIn = (address: string, name: string) =>
    identity(address, withKerberos({ serverPrincipal: `zookeeper/${name}@${REALM}` }));
  expect(await signIn(named.connectString, 'zk.test')).toEqual(ALICE);
  expect(await signIn(`127.0.0.1:${local.port}`, '_HOST')).toEqual(ALICE);
});

it('uses an explicit server principal', async () => {
  await kerberos.kinit('alice');
  const serverPrincipal = 'zookeeper/zk.test';
  expect(await identity(named.connectString, withKerberos({ serverPrincipal }))).toEqual(ALICE);
  const { client } = newClient(atLocalhost(), withKerberos({ serverPrincipal }));
  await errorOf(client.connect());
  expect(client.state.kind).toBe('authFailed');
  const unknown = newClient(atLocalhost(), withKerberos({ serverPrincipal: 'zookeeper/nobody' }));
  expect(String(await errorOf(unknown.client.connect()))).toMatch(/zookeeper\/nobody/);
  expect(unknown.client.state).toMatchObject({ failure: { kind: 'unknownPrincipal' } });
});

it('asks for kinit when the ticket has expired', async () => {
  await kerberos.kinit('-l', '2s', 'alice');
  await expect.poll(() => run('klist', ['-s']).catch(() => 'expired')).toBe('expired');
  const { client } = newClient(atLocalhost(), withKerberos());
  expect(String(await errorOf(client.connect()))).toMatch(/Run kinit.*expired/);
  await kerberos.kinit('alice');
  await expect.poll(() => client.state.kind).toBe('connected');
});

it('times out on an unresponsive KDC', async () => {
  await kerberos.kinit('alice');
  const sockets: Socket[] = [];
  const silent = createServer((socket) => sockets.push(socket)).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const address = `127.0.0.1:${(silent.address() as AddressInfo).port}`;
  vi.stubEnv('KRB5_CONFIG', await writeConfig('silent.conf', DEFAULTS + realmAt(address)));
  const limits = { connectTimeoutMs: 200, requestTimeoutMs: 200 };
  const { client } = newClient(atLocalhost(), { ...withKerberos(), ...limits });
  expect(String(await errorOf(client.connect()))).toMatch(/KDC did not respond within 200 ms/);
  await client.close();
  silent.close();
  for (const socket of sockets) socket.destroy();
});

it('uses the keytab in KRB5_CLIENT_KTNAME', async () => {
  const keytab = kerberos.file('robot.keytab');
  await kerberos.kadmin('addprinc -randkey robot', `ktadd -k ${keytab} robot`);
  vi.stubEnv('KRB5_CLIENT_KTNAME', keytab);
  expect(await identity(atLocalhost(), withKerberos())).toEqual([`robot@${REALM}`]);
});

it('finds tickets in caches other than a single file', async () => {
  vi.stubEnv('KRB5CCNAME', `DIR:${kerberos.file('collection')}`);
  await kerberos.kinit('alice');
  expect(await identity(atLocalhost(), withKerberos())).toEqual(ALICE);
});

it('explains what to install when the editor has no usable kerberos package', async () => {
  vi.stubEnv('NODE_PATH', '');
  await writeConfig('editor/node_modules/kerberos/index.js', 'throw new Error("no libgssapi");');
  const { client } = newClient(atLocalhost(), withKerberos({ appRoot: kerberos.file('editor') }));
  await errorOf(client.connect());
  expect(client.state).toMatchObject({
    failure: {
      kind: 'needsSetup',
      reason: expect.stringContaining('no libgssapi') as string,
      remedy: expect.stringMatching(/krb5-user.*npm install --global kerberos/) as string,
    },
  });
});

describe('zkw', () => {
  const args = (): string[] => ['ls', '-R', atLocalhost(), '/zookeeper/quota', '--kerberos'];
  const LISTING = '/zookeeper/quota\n';

  /** Installs zkw as `npm link` does: `prefix/bin/zkw` points into a clone. */
  async function install(name: string, packageFolder?: string) {
    const file = (path: string): string => kerberos.file(join(name, path));
    for (const part of ['dist/cli.js', 'dist/zkw']) {
      await cp(join(import.meta.dirname, '../../..', part), file(`clone/${part}`), {
        recursive: true,
      });
    }

    await mkdir(file('prefix/bin'), { recursive: true });
    await symlink(file('clone/dist/cli.js'), file('prefix/bin/zkw'));
    if (packageFolder !== undefined) {
      await mkdir(file(packageFolder), { recursive: true });
      await symlink(join(appRoot, 'node_modules/kerberos'), file(`${packageFolder}/kerberos`));
    }

    const env = { ...process.env, NODE_PATH: '' };
    return () => run(process.execPath, [file('prefix/bin/zkw'), ...args()], { env });
  }

  it.each([
    ['local', 'clone/node_modules'],
    ['global', 'prefix/lib/node_modules'],
  ])('finds a %s kerberos package', async (name, packageFolder) => {
    await kerberos.kinit('alice');
    const list = await install(name, packageFolder);
    expect((await list()).stdout).toBe(LISTING);
  });

  it("uses VS Code's package for a saved connection in its terminal", async () => {
    await kerberos.kinit('alice');
    const saved = {
      id: 'corp',
      connectString: `127.0.0.1:${named.port}`,
      auth: 'kerberos',
      serverPrincipal: 'zookeeper/zk.test',
    };
    // Only the desktop packs its modules, and only Electron can read the archive.
    const root = process.versions['electron'] ? await ensureKerberosArchive() : appRoot;
    const bin = await installZkw(
      {
        folder: kerberos.file('zkw'),
        node: process.execPath,
        program,
        appRoot: root,
        isWindows: false,
      },
      { connections: parseProfiles([saved], 'user').profiles, overridden: [] },
    );
    const env = { ...process.env, NODE_PATH: '' };
    const { stdout } = await run(join(bin, 'zkw'), ['sizes', 'corp', '/zookeeper'], { env });
    expect(stdout).toContain('/zookeeper');
  });

  it('explains how to install the kerberos package', async () => {
    const list = await install('missing');
    await expect(list()).rejects.toThrow(/not found. Run "npm install --global kerberos"/);
  });

  it('finds the package through NODE_PATH, and the realm through includedir', async () => {
    await kerberos.kinit('alice');
    const included = dirname(await writeConfig('conf.d/realm', realmAt(kerberos.address)));
    const env = {
      KRB5_CONFIG: await writeConfig('including.conf', `includedir ${included}/\n${DEFAULTS}`),
      NODE_PATH: join(appRoot, 'node_modules'),
    };
    expect(await zkw(args(), env)).toEqual({ code: 0, stdout: LISTING, stderr: '' });
  });
});

it('reports a server that does not support Kerberos', async () => {
  await kerberos.kinit('alice');
  const plain = await emptyServer();
  const { client } = newClient(`localhost:${plain.port}`, withKerberos());
  const error = await errorOf(client.connect());
  expect(String(error)).toMatch(/does not accept Kerberos/);
});
