import { lookup, lookupService } from 'node:dns/promises';
import * as l10n from '@vscode/l10n';
import { messageOf } from '../../base/assert';
import type { KerberosOptions } from '../client';
import type { SaslExchange, SignIn } from '../engine/sasl';
import { ZkError } from '../errors';
import { UnknownServer, type GssContext } from './context';
import { openOwnContext } from './ownContext';
import { openSystemContext, systemModule } from './systemContext';

const NOTHING = new Uint8Array(0);

/** No further protection, which is TLS's, and so no limit of its messages (RFC 4752 §3.1). */
const NO_LAYER = 1;
const CHOICE = Uint8Array.of(NO_LAYER, 0, 0, 0);

/**
 * Gets a ticket for a server, before that is bothered; what it returns then signs in.
 * @param host as the connect string names it, wherever the connection leads
 */
export async function prepareKerberos(options: KerberosOptions, host: string): Promise<SignIn> {
  const { serverPrincipal, login, appRoot } = options;
  const kerberos = appRoot === undefined || login ? undefined : systemModule(appRoot);
  const begin = async (...names: string[]): Promise<SignIn> => {
    const context = await (kerberos
      ? openSystemContext(kerberos, names)
      : openOwnContext(names, login));
    const request = await context.step(NOTHING);
    return (exchange) => signIn(context, request, exchange);
  };
  if (serverPrincipal !== undefined) return begin(...serverPrincipal.split('/'));
  try {
    return await begin('zookeeper', host);
  } catch (error) {
    const name = error instanceof UnknownServer ? await canonicalName(host) : undefined;
    if (name === undefined || name === host) throw error;
    return begin('zookeeper', name);
  }
}

/** What the address of a host is called, as Java's client does (`canonicalize.hostname`). */
async function canonicalName(host: string): Promise<string | undefined> {
  try {
    const { address } = await lookup(host);
    return (await lookupService(address, 0)).hostname;
  } catch {
    return undefined; // it has no other name here
  }
}

/** SASL GSSAPI (RFC 4752 §3.1). */
async function signIn(
  context: GssContext,
  request: Uint8Array,
  exchange: SaslExchange,
): Promise<void> {
  const reply = await exchange(request);
  // Without a JAAS configuration a server takes everything for an empty answer.
  if (reply.length === 0) {
    throw new ZkError(
      'NotSupported',
      l10n.t(
        'The server does not accept Kerberos. It needs a JAAS login configuration with a keytab.',
      ),
    );
  }
  await proven(() => context.step(reply));
  const offer = await exchange(NOTHING);
  const [layers = 0] = await proven(() => context.unwrap(offer));
  if ((layers & NO_LAYER) === 0) {
    throw new ZkError(
      'AuthFailed',
      l10n.t('The server requires SASL integrity or encryption, which is not supported.'),
    );
  }
  await exchange(await context.wrap(CHOICE));
}

/** What the server said, if it is the one that our ticket is for. */
async function proven(read: () => Uint8Array | Promise<Uint8Array>): Promise<Uint8Array> {
  try {
    return await read();
  } catch (error) {
    const why = messageOf(error);
    throw new ZkError('AuthFailed', l10n.t('The server did not prove its identity: {0}', why));
  }
}
