import { readFile } from 'node:fs/promises';
import { isIP, type Socket } from 'node:net';
import { checkServerIdentity, connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import * as l10n from '@vscode/l10n';
import type { TlsOptions } from '../client';
import type { HostPort } from '../connectString';
import { isKeyStore, readKeyStore } from './javaKeyStore';
import { certificateIn, certificatesIn, isPkcs12 } from './pkcs12';

/**
 * Starts a TLS connection; it is up when `secureConnect` comes.
 * @param socket a connection to the server, where there is one already
 */
export async function connectTls(
  target: HostPort,
  serverName: string,
  settings: TlsOptions,
  socket?: Socket,
): Promise<TLSSocket> {
  return connect({
    ...(socket ? { socket } : target),
    ...(await secretsOf(settings)),
    // The extension for names mustn't carry an address.
    servername: isIP(serverName) ? '' : serverName,
    rejectUnauthorized: true,
    checkServerIdentity: (_, certificate) =>
      settings.verifyServerName === false
        ? undefined
        : checkServerIdentity(serverName, certificate),
  });
}

async function secretsOf(settings: TlsOptions): Promise<ConnectionOptions> {
  const { caFile, certFile, keyFile, pfxFile, passphrase } = settings;
  const [ca, cert, key, pfx] = await Promise.all([
    contentOf(caFile),
    contentOf(certFile),
    contentOf(keyFile ?? certFile),
    contentOf(pfxFile),
  ]);
  const store = pfx && isKeyStore(pfx) ? readKeyStore(pfx).key : undefined;
  if (store) {
    const own = { cert: store.chain.join(''), key: store.open(passphrase ?? '') };
    return { ...own, ...(ca && { ca: authoritiesIn(ca, passphrase) }) };
  }
  return {
    ...(ca && { ca: authoritiesIn(ca, passphrase) }),
    ...(cert && { cert: certificateIn(cert) ?? cert }),
    ...(key && { key }),
    ...(pfx && { pfx }),
    ...(passphrase !== undefined && { passphrase }),
  };
}

function authoritiesIn(
  content: Buffer,
  passphrase: string | undefined,
): Buffer | string | string[] {
  if (isPkcs12(content)) return certificatesIn(content, passphrase);
  if (isKeyStore(content)) return [...readKeyStore(content).certificates];
  return certificateIn(content) ?? content;
}

async function contentOf(file: string | undefined): Promise<Buffer | undefined> {
  if (file === undefined) return undefined;
  try {
    return await readFile(file);
  } catch (cause) {
    throw new Error(l10n.t('the file {0} cannot be read', file), { cause });
  }
}
