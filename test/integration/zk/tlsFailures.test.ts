/** What users read when TLS fails. It must be the same on OpenSSL and on Electron's BoringSSL. */

import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer as createHttpsServer } from 'node:https';
import { createServer, type AddressInfo, type Server } from 'node:net';
import tls from 'node:tls';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { readAdminCommand } from '../../../src/zk/admin/adminServer';
import { onlyIf } from '../../tools/vitest/onlyIf';
import { emptyServer } from '../emptyServer';
import { makeTlsFiles, type TlsFiles } from '../tlsFiles';
import { zkw, zkwInProcess } from '../zkwProcess';

let files: TlsFiles;

beforeAll(async () => {
  files = await makeTlsFiles();
  for (const name of ['client.crt', 'client.key']) {
    const lines = (await readFile(files.file(name), 'utf8')).split('\n');
    await writeFile(files.file(`cut-${name}`), lines.toSpliced(2, 3).join('\n'));
  }
});
afterAll(() => files.remove());
afterEach(() => void vi.unstubAllEnvs());

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function listenWithHttps(): Promise<number> {
  const own = await readFile(files.file('server.pem'));
  return listen(
    createHttpsServer({ cert: own, key: own }, (_, reply) => reply.writeHead(401).end()),
  );
}

test.each([
  ['--cert client.crt --key client-locked.key', 'wrong', /does not unlock \S+client-locked\.key/],
  ['--cert client.crt --key client-locked.key', '', /client-locked\.key needs a passphrase/],
  ['--cert client.p12', 'wrong', /does not unlock \S+client\.p12\. .*ZKW_PASSPHRASE/],
  ['--cert client.p12', '', /client\.p12 needs a passphrase\. .*ZKW_PASSPHRASE/],
  ['--cert client.jks', 'wrong', /does not unlock \S+client\.jks/],
  ['--ca trust-locked.p12', 'wrong', /does not unlock \S+trust-locked\.p12/],
  ['--ca client.key', '', /client\.key contains no readable certificate/],
  ['--ca cut-client.crt', '', /cut-client\.crt contains no readable certificate/],
  ['--cert cut-client.crt --key client.key', '', /cut-client\.crt contains no readable cert/],
  [
    '--cert client.crt --key cut-client.key',
    '',
    /cut-client\.key contains no readable private key/,
  ],
  ['--cert client.crt', '', /client\.crt contains no readable private key/],
  ['--cert trust.jks', '', /trust\.jks contains no readable private key/],
  ['--cert client.crt --key server.key', '', /server\.key does not belong to .*client\.crt/],
])('names the file and the reason for %s with the passphrase "%s"', async (line, secret, text) => {
  vi.stubEnv('ZKW_PASSPHRASE', secret);
  const options = line.split(' ').map((word) => (word.startsWith('--') ? word : files.file(word)));
  const { stderr } = await zkwInProcess(['ls', '127.0.0.1:1', '/', ...options]);
  expect(stderr).toMatch(text);
  expect(stderr).not.toMatch(/routines|OPENSSL|Check the address/);
});

test('gives only the reason of a failed handshake', async () => {
  const alert = Buffer.from([21, 3, 3, 0, 2, 2, 70]);
  const port = await listen(
    createServer((socket) => socket.on('error', () => {}).once('data', () => socket.end(alert))),
  );
  const { stderr } = await zkwInProcess(['ls', `127.0.0.1:${port}`, '/', '--tls']);
  expect(stderr).toContain(`${port}: the server refused the TLS connection (protocol version).`);
});

test("trusts an AdminServer's pinned certificate, until the file changes", async () => {
  const server = { host: '127.0.0.1', port: await listenWithHttps(), secure: true };
  const caFile = files.file('pinned.crt');
  const read = async (pinned: string): Promise<unknown> => {
    await writeFile(caFile, await readFile(files.file(pinned)));
    return readAdminCommand(server, 'monitor', { tls: { caFile } });
  };

  await expect(read('server.crt')).rejects.toThrow('401');
  await expect(read('client.crt')).rejects.toThrow(/No secure connection .*pinned\.crt/);
});

test(
  "zkw trusts the system's authorities for Prometheus",
  onlyIf('setDefaultCACertificates' in tls, 'needs Node.js 22.19 or 24.5'),
  async () => {
    const url = `https://127.0.0.1:${await listenWithHttps()}`;
    const args = ['check', (await emptyServer()).connectString, '--prometheus', url];
    const { stdout, stderr } = await zkw(args, { SSL_CERT_FILE: files.file('ca.crt') });
    expect(stdout + stderr).toMatch(/HTTP\s+401/);
  },
);
