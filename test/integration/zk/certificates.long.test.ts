/** zkCli judges each certificate. We do the same except where noted, and a refusal says why. */

import { devNull } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';
import { beforeAll, describe, expect, test } from 'vitest';
import { NEWEST_RELEASE } from '../../tools/zookeeper/install.mjs';
import { freePorts } from '../../tools/zookeeper/ports.mjs';
import { startStandalone } from '../../tools/zookeeper/server.mjs';
import { startZkCli } from '../../tools/zookeeper/zkCli.mjs';
import { PASSPHRASE } from '../tlsFiles';
import { zkw, type Outcome } from '../zkwProcess';
import { ensureCertificateKinds } from './certificateKinds';

interface Case {
  /** The trust store. Without one, the system trusts the authority of `leaf`. */
  readonly trust?: string;
  /** The client's key store. */
  readonly own?: string;
  /** An IP address to connect to instead of localhost. */
  readonly host?: string;
  /** What `zkw` says, if it must refuse. */
  readonly refusal?: RegExp;
  /** What zkCli does, if we differ from it. */
  readonly zkCli?: 'connects' | 'refuses';
}

const UNTRUSTED = /not issued by a trusted authority in \S+\.(pem|p12|jks)\./;
const OTHER_NAME = /is for zk\.example, not for “localhost”/;
const EXPIRED = /has expired or is not valid yet\. Renew/;
const MISUSED = /may not be used by a server, or its issuer may not sign/;
/** OpenSSL and BoringSSL notice this at different steps. */
const BAD_ISSUER = new RegExp(`${UNTRUSTED.source}|${MISUSED.source}`);

/** The cases for each certificate of a server. */
const CASES: Record<string, Record<string, Case>> = {
  'self-signed': {
    pinned: { trust: 'self-signed.pem' },
    'pinned after another of the same name': { trust: 'twins.pem' },
    'another of the same name is pinned': { trust: 'twin.pem', refusal: UNTRUSTED },
  },
  keytool: {
    pinned: { trust: 'keytool.pem' },
    'pinned after another of the same name': { trust: 'keytools.pem' },
    'pinned before another of the same name': { trust: 'reversed.pem' },
    'pinned with another, and reached by an address that it lacks': {
      trust: 'keytools.pem',
      host: '127.0.0.1',
      refusal: /is for localhost, not for “127\.0\.0\.1”/,
    },
    'two others of the same name are pinned': { trust: 'twins.pem', refusal: UNTRUSTED },
    // We trust every entry, as Java does by default. ZooKeeper skips those that have a key.
    'its key store is the trust store': { trust: 'keytool.p12', zkCli: 'refuses' },
  },
  'child-of-version-1': { 'the root is trusted': { trust: 'version-1.pem' } },
  leaf: {
    'the system trusts its authority':
      'getCACertificates' in tls ? {} : { refusal: /authority\. Pass .* --ca/, zkCli: 'connects' },
    'the root is trusted, in a store with a key': { trust: 'mixed.p12', own: 'client.p12' },
    'the root is trusted before its expired self': { trust: 'renewed.pem' },
    'only the intermediate is trusted': { trust: 'trust.jks' },
    pinned: { trust: 'leaf.pem' },
    'pinned after its sibling': { trust: 'siblings.pem', own: 'client.p12' },
    'its sibling is pinned': { trust: 'sibling.pem', refusal: UNTRUSTED },
    "its sibling's key store is the trust store": { trust: 'sibling.p12', refusal: UNTRUSTED },
    "its sibling is pinned, and the client's key store has their authority": {
      trust: 'sibling.pem',
      own: 'client.p12',
      refusal: UNTRUSTED,
    },
  },
  'child-of-leaf': {
    'its issuer is pinned': { trust: 'leaf.pem', refusal: BAD_ISSUER },
  },
  'child-of-keytool': {
    'its issuer is pinned': { trust: 'keytool.pem', refusal: BAD_ISSUER },
  },
  'wrong-name': {
    'the root is trusted': { trust: 'root.pem', refusal: OTHER_NAME },
    pinned: { trust: 'wrong-name.pem', refusal: OTHER_NAME },
  },
  'common-name': { 'the root is trusted': { trust: 'root.pem' } },
  'client-only': { 'the root is trusted': { trust: 'root.pem', refusal: MISUSED } },
  'ec-address': { 'the root is trusted': { trust: 'root.pem', host: '127.0.0.1' } },
  expired: {
    'the root is trusted': { trust: 'root.pem', refusal: EXPIRED },
    pinned: { trust: 'expired.pem', refusal: EXPIRED, zkCli: 'connects' },
  },
};

let folder: string;
const file = (name: string): string => join(folder, name);

beforeAll(async () => {
  folder = await ensureCertificateKinds();
});

async function doesZkCliConnect(address: string, { trust, own, host }: Case): Promise<boolean> {
  const store = (role: string, name: string): string[] => [
    `-Dzookeeper.ssl.${role}.location=${file(name)}`,
    `-Dzookeeper.ssl.${role}.password=${PASSPHRASE}`,
  ];
  const child = await startZkCli(['-server', address, 'ls', '/'], NEWEST_RELEASE, [
    '-Dzookeeper.client.secure=true',
    '-Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty',
    `-Djavax.net.ssl.trustStore=${file('trust.jks')}`,
    // If an address has a name in DNS, zkCli checks only that name.
    ...(host ? [`-Djdk.net.hosts.file=${devNull}`] : []),
    ...(trust ? store('trustStore', trust) : []),
    ...(own ? store('keyStore', own) : []),
  ]);
  const output = (await Promise.all([text(child.stdout), text(child.stderr)])).join('\n');
  expect(output).toMatch(/^\[zookeeper\]|ConnectionLoss/m);
  return /^\[zookeeper\]/m.test(output);
}

function listWithZkw(address: string, { trust, own }: Case): Promise<Outcome> {
  const options = [...(trust ? ['--ca', file(trust)] : []), ...(own ? ['--cert', file(own)] : [])];
  // The system always trusts the root, which must not count once there is a trust store.
  const env = { ZKW_PASSPHRASE: PASSPHRASE, SSL_CERT_FILE: file('root.pem') };
  return zkw(['ls', address, '/', '--tls', ...options], env);
}

describe.each(Object.entries(CASES))('a server with the certificate %s', (name, cases) => {
  let port = 0;

  beforeAll(async () => {
    const server = await startStandalone({
      release: NEWEST_RELEASE,
      extraConfig: async () => {
        [port = 0] = await freePorts(1);
        return {
          secureClientPort: port,
          serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
          'ssl.keyStore.location': file(`${name}.p12`),
          'ssl.keyStore.password': PASSPHRASE,
          'ssl.clientAuth': 'none',
        };
      },
    });
    return () => server.stop();
  });

  test.each(Object.entries(cases))('%s', async (_, setup) => {
    const { host = 'localhost', refusal, zkCli = refusal ? 'refuses' : 'connects' } = setup;
    const [isAccepted, { code, stderr }] = await Promise.all([
      doesZkCliConnect(`${host}:${port}`, setup),
      listWithZkw(`${host}:${port}`, setup),
    ]);
    expect.soft(isAccepted ? 'connects' : 'refuses', 'zkCli').toBe(zkCli);
    expect(stderr, stderr).toMatch(refusal ?? /^$/);
    expect(code === 0).toBe(!refusal);
  });
});
