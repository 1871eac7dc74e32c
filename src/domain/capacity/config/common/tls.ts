import { withoutReasons } from './text';
import type { ConfigKey } from './zooKeys';

/** The certificate folder on each server. */
export const TLS_DIR = '/etc/zookeeper/tls';
export const SECURE_PORT = 2281;

/** The files that each server needs in its certificate folder. */
export const TLS_FILES = ['ca.pem', 'server.pem', 'quorum-ca.pem', 'quorum.pem'] as const;

/**
 * Returns the keys that enable client and quorum TLS, each with its own CA. PEM files need no
 * password, so none ends up in a config file.
 */
export function tlsKeys(folder = TLS_DIR): ConfigKey[] {
  const stores = (prefix: string, ca: string, own: string, who: string): ConfigKey[] => [
    {
      key: `${prefix}.keyStore.location`,
      value: `${folder}/${own}`,
      reason: `key and certificate shown to ${who}; PLAN.md explains how to create them`,
    },
    {
      key: `${prefix}.trustStore.location`,
      value: `${folder}/${ca}`,
      reason: `the CA whose certificates may connect as ${who}`,
    },
  ];
  const [ca, own, quorumCa, quorum] = TLS_FILES;
  return [
    { key: 'secureClientPort', value: SECURE_PORT, reason: 'for TLS clients' },
    {
      key: 'serverCnxnFactory',
      value: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
      reason: 'required for TLS',
    },
    ...stores('ssl', ca, own, 'clients'),
    { key: 'sslQuorum', value: 'true', reason: 'use TLS between servers too' },
    ...stores('ssl.quorum', quorumCa, quorum, 'servers'),
  ];
}

/** The TLS keys for pods. A server still verifies the names of the peers that it connects to. */
export const POD_TLS_KEYS: readonly ConfigKey[] = [
  ...tlsKeys('/tls'),
  {
    key: 'ssl.quorum.clientHostnameVerification',
    value: 'false',
    reason: 'a certificate cannot list a pod’s address, which changes',
  },
];

export const isTlsKey = (key: string): boolean =>
  /^(?:secureClientPort$|serverCnxnFactory$|ssl)/.test(key);

/** Whether a file enables TLS. Regenerating such a file keeps TLS on. */
export const hasTlsKeys = (text: string): boolean =>
  /\bsslQuorum=true\b/.test(withoutReasons(text));

/** Whether a file sets up TLS for clients or between servers, in our way or any other. */
export const usesTls = (text = ''): boolean =>
  /^[^#!\n]*\b(?:sslQuorum\s*=\s*true|secureClientPort\s*=)/m.test(text);

/** Returns the Markdown that tells the reader of "Apply changes" about renewed certificates. */
export const describeRenewal = (place: string): string =>
  `These steps don’t install certificates. If you renewed them, first replace those in ${place}.`;
