/** Output from real servers: 3.4.14, 3.6.1 on Windows, 3.8.0, 3.9.2 and ClickHouse Keeper. */

import { describe, expect, it } from 'vitest';
import { parseCons } from '../../../../src/services/health/monitor/clients';
import { parseMntr, parseSrvr, readMonitor } from '../../../../src/zk/admin/metrics';
import { parseProperties } from '../../../../src/zk/admin/serverConfiguration';

const SRVR_34 = `Zookeeper version: 3.4.14-4c25d480e66aadd371de8bd2fd8da255ac140bcf, built on 03/06/2019 16:18 GMT
Latency min/avg/max: 0/2/1650
Received: 2110310
Sent: 1526598
Connections: 10
Outstanding: 3
Zxid: 0x1800000d2f
Mode: follower
Node count: 12792
`;
const STAT_36 = [
  'Zookeeper version: 3.6.1--104dcb3e3fb464b30c5186d229e00af9f332524b, built on 04/21/2020 15:01 GMT',
  'Clients:',
  ' /127.0.0.1:62000[0](queued=0,recved=1,sent=0)',
  ' /0:0:0:0:0:0:0:1:62001[1](queued=2,recved=31,sent=30)',
  '',
  'Latency min/avg/max: 0/0.4333/4',
  'Received: 2',
  'Sent: 2',
  'Connections: 2',
  'Outstanding: 0',
  'Zxid: 0x5c',
  'Mode: standalone',
  'Node count: 8',
  '',
].join('\r\n');
const READ_ONLY_38 = `Zookeeper version: 3.8.0-\${mvngit.commit.id}, built on 2024-12-29 17:54 UTC
READ-ONLY mode; serving only read-only clients
Latency min/avg/max: 0/0.0/0
Received: 1
Sent: 0
Connections: 1
Outstanding: 0
Zxid: 0xffffffffffffffff
Mode: read-only
Node count: 5
`;
const KEEPER = `ClickHouse Keeper version: v22.9.1.15416-testing-6156f9cd99b5efd5fe1eeab391571deb4176e2af
Latency min/avg/max: 0/0/0
Zxid: 0x10
Mode: observer
Shoe size: 44
`;

describe('parseSrvr', () => {
  it('parses 3.4 output', () => {
    expect(parseSrvr(SRVR_34)).toEqual({
      version: '3.4.14',
      isKeeper: false,
      mode: 'follower',
      zxid: 0x1800000d2fn,
      nodeCount: 12792,
      received: 2110310,
      sent: 1526598,
      connections: 10,
      outstanding: 3,
    });
  });

  it.each(['leader', 'follower', 'observer', 'standalone', 'read-only'])(
    'recognizes the mode %s',
    (mode) => {
      const text = SRVR_34.replace('Mode: follower', `Mode: ${mode}`);
      expect(parseSrvr(text)?.mode).toBe(mode);
    },
  );

  it('parses a read-only server that has no transactions yet', () => {
    expect(parseSrvr(READ_ONLY_38)).toMatchObject({
      version: '3.8.0',
      mode: 'read-only',
      zxid: -1n,
      nodeCount: 5,
    });
  });

  it('parses ClickHouse Keeper output and ignores unknown fields', () => {
    const report = parseSrvr(KEEPER);
    expect(report).toMatchObject({ version: '22.9.1.15416', mode: 'observer', zxid: 16n });
    expect(report?.nodeCount).toBeUndefined();
    expect(report?.connections).toBeUndefined();
  });

  it.each([
    ['', undefined],
    ['imok', undefined],
    ['HTTP/1.1 400 Bad Request\r\n\r\n', undefined],
  ])('returns undefined for %j', (text, expected) => {
    expect(parseSrvr(text)).toBe(expected);
  });

  it('omits malformed fields', () => {
    const report = parseSrvr(
      'Zookeeper version: dev\nLatency min/avg/max: 0/x/1\nReceived: 0x10\nSent: 1e999\n' +
        'Zxid: 0x123456789abcdef01\nMode: emperor\nNode count: \n',
    );
    expect(report).toEqual({ isKeeper: false });
  });

  it('parses 3.6 stat output, which also lists clients', () => {
    expect(parseSrvr(STAT_36)).toMatchObject({
      version: '3.6.1',
      mode: 'standalone',
      zxid: 0x5cn,
    });
  });
});

describe('parseMntr', () => {
  it('parses the output of a 3.4 leader', () => {
    const metrics = parseMntr(
      'zk_version\t3.4.14-4c25, built on 03/06/2019 16:18 GMT\nzk_avg_latency\t0\n' +
        'zk_max_latency\t1650\nzk_min_latency\t0\nzk_num_alive_connections\t10\n' +
        'zk_outstanding_requests\t0\nzk_server_state\tleader\nzk_znode_count\t12792\n' +
        'zk_watch_count\t45966\nzk_ephemerals_count\t4\nzk_approximate_data_size\t1522220\n' +
        'zk_followers\t2\nzk_synced_followers\t2\n',
    );
    expect(metrics).toMatchObject({
      version: '3.4.14',
      mode: 'leader',
    });
    expect(metrics?.values.get('followers')).toBe('2');
  });

  it('keeps every key, including those from 3.8 and the Prometheus provider', () => {
    const metrics = parseMntr(
      'zk_avg_latency\t0.0416\nzk_min_latency\t0\nzk_max_latency\t1.0E-5\n' +
        'zk_p99_readlatency\t7\nzk_readlatency{quantile="0.5",}\tNaN\nzk_null\tnull\nnoise\n',
    );
    expect(metrics?.values.get('p99_readlatency')).toBe('7');
    expect(metrics?.values.get('readlatency{quantile="0.5",}')).toBe('NaN');
    expect(metrics?.values.size).toBe(6);
    expect(metrics?.mode).toBeUndefined();
  });

  it('treats __proto__ and constructor as ordinary keys', () => {
    const metrics = parseMntr('zk___proto__\t1\nzk_constructor\t2\n');
    expect([...(metrics?.values ?? [])]).toEqual([
      ['__proto__', '1'],
      ['constructor', '2'],
    ]);
    expect(({} as Record<string, unknown>)['1']).toBeUndefined();
  });

  it('returns undefined for other text', () => {
    expect(parseMntr('mntr is not executed because it is not in the whitelist.\n')).toBe(undefined);
  });

  it('reads the same metrics from the AdminServer', () => {
    const metrics = readMonitor({
      version: '3.8.0-x',
      server_state: 'follower',
      avg_latency: 0.5,
      min_latency: 0,
      max_latency: 9,
      znode_count: 5,
      last_proposal: 9_007_199_254_740_993n,
      command: 'monitor',
      error: null,
      nested: {},
    });
    expect(metrics).toMatchObject({
      version: '3.8.0',
      mode: 'follower',
    });
    expect(metrics.values.get('last_proposal')).toBe('9007199254740993');
    expect(metrics.values.size).toBe(7);
  });
});

describe('parseProperties', () => {
  it('parses envi output', () => {
    const environment = parseProperties(
      'Environment:\r\nhost.name=zk1\r\nos.memory.free=197MB\r\nfuture=a=b\r\n',
    );
    expect(Object.fromEntries(environment)).toEqual({
      'host.name': 'zk1',
      'os.memory.free': '197MB',
      future: 'a=b',
    });
  });
});

describe('malicious input', () => {
  const MANY = 4 * 1024 * 1024;
  it.each([
    ['one endless line', 'a'.repeat(MANY)],
    ['nothing but line ends', '\n'.repeat(MANY)],
    ['blanks', ' '.repeat(MANY)],
    ['a line of brackets', '[0]('.repeat(MANY / 4)],
    ['fields without end', ` /a[0](${'a=1,'.repeat(MANY / 4)})`],
    ['a number without end', `Zookeeper version: ${'1'.repeat(MANY)}\nZxid: 0x${'f'.repeat(MANY)}`],
  ])('is parsed in linear time: %s', (_, text) => {
    for (const read of [parseSrvr, parseMntr, parseProperties]) read(text);
    parseCons(text, 's1');
  });
});
