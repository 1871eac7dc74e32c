// Decides which server wrote a log. A wrong guess would blame a healthy server, so doubt means none.

import { splitAddress } from '../../znodes/connection/address';
import { modelEnsemble } from '../monitoring/ensembleModel';
import type { EnsembleSample, MemberSample } from '../monitoring/ensembleSample';
import { findOwnHost } from '../monitoring/ownAddress';
import { isServerLog, type ProgramLog } from './programLog';

/** Whether a name or a line has a host name, or its first label, as a word. */
export function hasHost(text: string, host: string): boolean {
  const name = host.replace(/^([a-z][^.]*)\..*/i, '$1');
  return new RegExp(`(?<![a-z\\d])${name.replace(/\W/g, '\\$&')}(?![a-z\\d])`, 'i').test(text);
}

/**
 * Finds the server that wrote a log.
 * @param logs all logs of the check, including this one
 */
export function findWriter(
  log: ProgramLog,
  logs: readonly ProgramLog[],
  sample: EnsembleSample,
): MemberSample | undefined {
  if (!isServerLog(log) || log.isMixed) return undefined;

  // The lines without a prefix in a combined log are the collector's own, or cut off.
  const containers = logs.filter((other) => other.source !== '' && isServerLog(other));
  const rivals = containers.filter(({ source }) => source !== log.source);
  const isCombined = rivals.some(({ file }) => log.source !== '' || file === log.file);
  const match = matchServer(log, sample, isCombined);
  if (!match || !isCombined) return match?.server;

  // Two containers can have the same ID, by mistake or because they are in different ensembles.
  const isContested = rivals.some((rival) => {
    const other = matchServer(rival, sample, true);
    return other?.server === match.server && other.rank <= match.rank;
  });
  return isContested ? undefined : match.server;
}

/**
 * Finds the first kind of evidence that points at exactly one server. Names come first, because the
 * logged ID is wrong if `myid` is.
 * @param isCombined whether other containers' servers logged too, so that the file's name is no evidence
 */
function matchServer(
  log: ProgramLog,
  sample: EnsembleSample,
  isCombined: boolean,
): { readonly server: MemberSample; readonly rank: number } | undefined {
  const { file, source, myid, markers } = log;
  // An answer through a load balancer says nothing about the server that wrote this log.
  const servers = modelEnsemble(sample).servers.filter(({ isShared }) => !isShared);
  const hostOf = ({ address }: MemberSample): string => splitAddress(address).host;
  const name = isCombined ? '' : file;
  const mayBeAlone = myid === undefined || markers.standalone !== undefined;
  const candidates = [
    servers.filter(({ id }) => id !== undefined && name.endsWith(`(${id})`)),
    servers.filter((server) => hasHost(source, findOwnHost(server, sample) ?? hostOf(server))),
    servers.filter((server) => hasHost(name, hostOf(server)) && (mayBeAlone || servers.length > 1)),
    servers.filter((server) => `${server.id}` === myid && !mayHaveWrongId(log, server, servers)),
    mayBeAlone && !isCombined ? servers : [],
  ];
  const rank = candidates.findIndex(({ length }) => length === 1);
  const server = candidates[rank]?.[0];
  return server && { server, rank };
}

/** With a working server's ID, another server tries to listen at that one's address, and fails. */
function mayHaveWrongId(
  { known, markers }: ProgramLog,
  owner: MemberSample,
  servers: readonly MemberSample[],
): boolean {
  const cannotListen = [...known].some(
    ([{ rule }, { line }]) =>
      (rule === 'bind-address' || rule === 'port-in-use') && line > (markers.ready ?? 0),
  );
  const isServing = ({ kind }: MemberSample): boolean => kind === 'answered';
  return cannotListen && isServing(owner) && !servers.every(isServing);
}
