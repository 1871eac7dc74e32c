import type { ConnectionProfile } from '../../domain/znodes/connection/connection';
import type { ConnectionsFile } from '../../domain/znodes/connection/connectionsFile';
import type { EnsembleIdentity } from '../../domain/znodes/connection/identity';
import {
  decideProtection,
  isProtected,
  type Protection,
} from '../../domain/znodes/connection/protection';
import { KnownEnsembles } from '../../services/znodes/identity/knownEnsembles';
import { identifyEnsemble } from '../../services/znodes/identity/readIdentity';
import { toSubject } from '../../services/znodes/identity/subject';
import type { ZkReader } from '../../zk/api/client';
import { ZkError } from '../../zk/api/errors';
import type { Route } from '../../zk/api/sharesServer';
import { printError } from './output';
import { readSavedConnections } from './savedConnections';
import { identityFolder } from './stateFolder';

/** Opens the identities that `zkw` shares with the window that wrote the connections file. */
export const openKnownEnsembles = ({ identities }: ConnectionsFile): KnownEnsembles =>
  new KnownEnsembles(identities ?? identityFolder(), { warn: printError });

/** Remembers which ensemble a protected connection leads to, so that it is recognized elsewhere. */
export async function learnIdentity(
  client: ZkReader,
  saved: ConnectionProfile | undefined,
  route: Pick<Route, 'addressMap'>,
): Promise<void> {
  // With --ssh, the saved address may lead to other servers.
  if (!saved || !isProtected(saved) || route.addressMap !== saved.addressMap) return;
  try {
    await openKnownEnsembles(await readSavedConnections()).learn(
      saved,
      await identifyEnsemble(client),
    );
  } catch (error) {
    // The command reports a failing connection itself.
    if (!(error instanceof ZkError)) throw error;
  }
}

/** Finds the flags of the saved connections that apply to a name or an address. */
export async function findProtection(
  route: Route,
  saved: ConnectionProfile | undefined,
  identity: EnsembleIdentity | undefined,
): Promise<Protection> {
  const file = await readSavedConnections();
  const { subject, others } = toSubject(route, saved, [...file.connections, ...file.overridden]);
  const evidence = await openKnownEnsembles(file).gather(
    route,
    identity,
    others.filter(isProtected),
  );
  // An empty member list names no machine, so a bare local port may be a tunnel to any connection
  // that has never been opened. That holds whether or not the server is really standalone.
  const isAnonymous = !saved && subject.isForwardable && identity?.members?.length === 0;
  return decideProtection(
    { ...subject, identity },
    evidence.map((item) => (isAnonymous && !item.known ? { ...item, hasGap: true } : item)),
  );
}
