import {
  type ClientList,
  toSurvey,
} from '../../../../../src/domain/health/monitoring/clientSurvey';
import type { EnsembleSample } from '../../../../../src/domain/health/monitoring/ensembleSample';
import type { ClientSession } from '../../../../../src/domain/health/monitoring/observations';
import { answered, type Values } from '../../health/monitoring/samples';

/** Creates a session on the server `s1`, `s2` and so on. */
export function client(
  id: number,
  server: number,
  more: Partial<ClientSession> = {},
): ClientSession {
  return {
    id: BigInt(id),
    address: `10.0.0.7:${1000 + id}`,
    server: `s${server}`,
    timeoutMs: 10_000,
    received: 1,
    ...more,
  };
}

/** Creates `counts[0]` sessions on `s1` and so on, with IDs from 0. */
export function clientsOn(...counts: number[]): ClientSession[] {
  return counts
    .flatMap((count, at) => Array<number>(count).fill(at + 1))
    .map((server, id) => client(id, server));
}

/** Creates a healthy ensemble with these clients. The last server leads. */
export function sampleFor(size: number, clients: readonly ClientSession[], values: Values = {}) {
  const members = Array.from({ length: size }, (_, at) => {
    const address = `s${at + 1}`;
    const connections = clients.filter(({ server }) => server === address).length;
    return answered(address, at === size - 1 ? 'leader' : 'follower', {
      values: {
        num_alive_connections: connections,
        open_file_descriptor_count: 100 + connections,
        max_file_descriptor_count: 10_000,
        stale_sessions_expired: 0,
        connection_rejected: 0,
        ...values,
      },
    });
  });
  return { at: 0, members, configured: { voters: size, observers: 0 } };
}

/** Creates each server's details, with the given `maxClientCnxns`. */
export function detailsFor(sample: EnsembleSample, clients: readonly ClientSession[], limit = 0) {
  const conf = { kind: 'known', value: new Map([['maxClientCnxns', String(limit)]]) } as const;
  return new Map(
    sample.members.map(({ address }) => {
      const value = clients.filter(({ server }) => server === address);
      const list: ClientList = { at: sample.at, clients: { kind: 'known', value } };
      return [address, { ...list, conf }];
    }),
  );
}

export const surveyFor = (sample: EnsembleSample, clients: readonly ClientSession[]) =>
  toSurvey(sample, detailsFor(sample, clients));

/** Observes the clients twice, ten seconds apart. */
export function observeClients(
  size: number,
  before: ClientSession[],
  after = before,
  values: Values = {},
) {
  const first = sampleFor(size, before, values);
  const last = { ...sampleFor(size, after, values), at: 10_000 };
  return {
    samples: [first, last, last],
    details: detailsFor(last, after),
  };
}
