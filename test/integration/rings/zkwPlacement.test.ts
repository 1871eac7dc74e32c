import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isLong } from '../../tools/vitest/long';
import { zkwInProcess, type Outcome } from '../zkwProcess';

const program = fileURLToPath(new URL('../../../dist/cli.js', import.meta.url));
const addresses = (count: number) =>
  Array.from({ length: count }, (_, i) => ({ address: `10.0.1.${i + 1}:11211` }));

let directory: string;
/** Files that test arguments refer to as `@name`. */
const FILES: Record<string, unknown> = {
  three: addresses(3),
  ten: addresses(10),
  eleven: addresses(11),
  recorded: [24101, 24102, 24103].map((port) => ({ address: `127.0.0.1:${port}` })),
  none: [],
  shards: [1, 2, 3].map((i) => ({ address: 'a:1', name: `shard-${i}` })),
  twice: [{ address: 'a:1' }, { address: 'b:1' }, { address: 'a:1' }],
  escape: [{ address: 'a:1' }, { address: 'b\u001b]0;title\u0007:1' }],
  heavy: [{ address: 'a:1' }, { address: 'b:1', weight: 2 }],
  zero: [{ address: 'a:1', weight: 0 }],
  negative: [{ address: 'a:1' }, { address: 'b:1', weight: -1 }],
  misspelt: [{ address: 'a:1', wieght: 1 }],
  leaders: { partitions: ['a:1', 'b:1'] },
};
const inFiles = (args: readonly string[]): string[] =>
  args.map((arg) => (arg.startsWith('@') ? join(directory, arg.slice(1)) : arg));

const run = (...args: string[]): Promise<Outcome> => zkwInProcess(inFiles(args));
/** Like `run`, but passes the lines of `input` as keys. */
function zkwWith(input: string | Buffer, args: readonly string[]): Promise<Outcome> {
  writeFileSync(join(directory, 'keys'), input);
  return run(...args, '--keys', '@keys');
}

const hashring = ['--preset', 'hashring-npm', '--servers'];
const twemproxy = ['--preset', 'twemproxy-ketama', '--set', 'hash=md5', '--servers', '@recorded'];

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'zkw-placement-'));
  for (const [name, value] of Object.entries(FILES)) {
    writeFileSync(join(directory, name), JSON.stringify(value));
  }

  writeFileSync(join(directory, 'broken'), '[{"address":');
});

afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe('zkw ring place', () => {
  it('matches the textbook formula: key mod P + 1', async () => {
    const keys = Array.from({ length: 12 }, (_, i) => i * 7);
    const args = ['ring', 'place', '--preset', 'textbook-modulo', '--servers', '@three'];
    const { code, stdout } = await zkwWith(keys.join('\n'), args);
    expect(code).toBe(0);
    const lines = keys.map((key) => `${key}\t10.0.1.${(key % 3) + 1}:11211\n`);
    expect(stdout).toBe(lines.join(''));
  });

  // The server (1 to 3) that nutcracker 0.5.0 with `hash: md5` chose for each key.
  const RECORDED = { 'user:0': 3, 'user:1': 2, 'user:42': 3, foo: 1, ключ: 2, 日本語: 3 };

  it.each([
    ['utf8', (key: string) => key],
    ['hex', (key: string) => Buffer.from(key).toString('hex')],
    ['base64', (key: string) => Buffer.from(key).toString('base64')],
  ])('places %s-encoded keys on the same servers as twemproxy', async (encoding, write) => {
    const input = Object.keys(RECORDED).map(write);
    const args = ['ring', 'place', ...twemproxy, '--key-encoding', encoding];
    const { stdout } = await zkwWith(input.join('\n'), args);
    const owners = Object.values(RECORDED).map((number) => `127.0.0.1:${24_100 + number}`);
    expect(stdout).toBe(input.map((key, i) => `${key}\t${owners[i] ?? ''}\n`).join(''));
  });

  it('hashes the same bytes identically in any key encoding', async () => {
    const words = ['é', 'ключ', 'a', 'foo'];
    const utf16 = await zkwWith(words.join('\n'), [
      'ring',
      'place',
      ...twemproxy,
      '--key-encoding',
      'utf16le',
    ]);
    const hex = words.map((word) => Buffer.from(word, 'utf16le').toString('hex'));
    const same = await zkwWith(hex.join('\n'), [
      'ring',
      'place',
      ...twemproxy,
      '--key-encoding',
      'hex',
    ]);
    const ownersIn = ({ stdout }: Outcome): string[] => stdout.match(/\t.*\n/g) ?? [];
    expect(ownersIn(utf16)).toEqual(ownersIn(same));
    expect(ownersIn(utf16)).toHaveLength(4);
  });

  it('handles CRLF, a missing final newline, empty lines and non-UTF-8 bytes', async () => {
    const input = Buffer.from('foo\r\n\n\xff\xfe\nfoo', 'latin1');
    const child = spawn(process.execPath, [program, 'ring', 'place', ...inFiles(twemproxy)]);
    child.stdin.end(input);
    const chunks = (await child.stdout.toArray()) as Buffer[];
    const lines = Buffer.concat(chunks).toString('latin1').split('\n');
    expect(lines.map((line) => line.split('\t')[0])).toEqual(['foo', '', '\xff\xfe', 'foo', '']);
    expect(lines[0]).toBe('foo\t127.0.0.1:24101');
    expect(lines[3]).toBe(lines[0]);
  });

  it('names no partition for a key that the program places at random', async () => {
    const args = ['ring', 'place', '--preset', 'librdkafka-consistent'];
    expect((await zkwWith('\n', args)).stdout).toBe('\t(random)\n');
    const { stdout } = await run(...args, '--details', '');
    expect(stdout).toMatch(/^librdkafka places this key at random\.\n/);
  });

  it('prints partitions, or their leaders if an assignment is given', async () => {
    const args = ['ring', 'place', '--preset', 'kafka-murmur2'];
    expect((await zkwWith('foobar\nabc\n', args)).stdout).toBe('foobar\t6\nabc\t3\n');
    const assigned = await zkwWith('foobar\nabc\n', [...args, '--assignment', '@leaders']);
    expect(assigned.stdout).toBe('foobar\ta:1\tpartition 0\nabc\tb:1\tpartition 1\n');
  });

  it('prints shard names when shards share an address, and includes the address in JSON', async () => {
    const args = ['ring', 'place', '--preset', 'twemproxy-ketama', '--servers', '@shards'];
    const { stdout } = await zkwWith('user:42\n', args);
    expect(stdout).toMatch(/^user:42\tshard-\d\n$/);
    const json = JSON.parse((await zkwWith('user:42\n', [...args, '--json'])).stdout) as unknown;
    expect(json).toEqual({
      key: 'user:42',
      answer: stdout.slice(8, -1),
      address: 'a:1',
      state: 'chosen',
    });
  });

  it('explains a key without reading keys', async () => {
    const { stdout } = await run('ring', 'place', ...twemproxy, '--details', 'foo');
    expect(stdout).toMatch(/^md5 .*127\.0\.0\.1:24101/);
    expect(stdout).toContain('\nowner\t127.0.0.1:24101\n');
    expect(stdout).toContain('\nfailover\tFailover needs auto_eject_hosts: true');
    const json = await run('ring', 'place', ...twemproxy, '--details', 'foo', '--json');
    expect(JSON.parse(json.stdout)).toMatchObject({ keyHex: '666f6f', answer: '127.0.0.1:24101' });
  });

  it('prints the keys before an invalid key, then reports its line number', async () => {
    const args = ['ring', 'place', ...hashring, '@three', '--key-encoding', 'hex'];
    const { code, stdout, stderr } = await zkwWith('666f6f\nxyz\n', args);
    expect(code).toBe(1);
    expect(stdout).toMatch(/^666f6f\t10\.0\.1\.\d:11211\n$/);
    expect(stderr).toMatch(/^zkw: line 2 of the keys: .*\n$/);
  });

  it('rejects a line that is too long to be a key', async () => {
    const { code, stderr } = await zkwWith(Buffer.alloc(3 << 20, 'x'), [
      'ring',
      'place',
      ...hashring,
      '@three',
    ]);
    expect(code).toBe(1);
    expect(stderr).toBe('zkw: line 1 of the keys is longer than 1048576 bytes\n');
  });

  it('exits silently when stdout is closed', async () => {
    const child = spawn(process.execPath, [
      program,
      'ring',
      'place',
      ...inFiles([...hashring, '@ten']),
    ]);
    let stderr = '';
    child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
    child.stdout.once('data', () => child.stdout.destroy());
    child.stdin.on('error', () => undefined);
    Readable.from(keysOf(Infinity)).pipe(child.stdin);
    expect(await once(child, 'close')).toEqual([0, null]);
    expect(stderr).toBe('');
  });

  if (isLong && existsSync('/proc/self/status')) {
    it('uses constant memory regardless of the number of keys', async () => {
      const child = spawn(process.execPath, [
        program,
        'ring',
        'place',
        ...inFiles([...hashring, '@ten']),
      ]);
      const status = `/proc/${child.pid ?? ''}/status`;
      let peakKiB = 0;
      let lines = 0;
      child.stdout.on('data', (chunk: Buffer) => {
        for (const byte of chunk) if (byte === 0x0a) lines++;

        const [, size] =
          /VmHWM:\s+(\d+)/.exec(existsSync(status) ? readFileSync(status, 'utf8') : '') ?? [];
        peakKiB = Math.max(peakKiB, Number(size ?? 0));
      });
      Readable.from(keysOf(2_000_000)).pipe(child.stdin);
      await once(child, 'close');
      expect(lines).toBe(2_000_000);
      // With its young generation at full size, it uses about 95 MiB. Buffering the output would add 50.
      expect(peakKiB).toBeGreaterThan(20 << 10);
      expect(peakKiB).toBeLessThan(120 << 10);
    });
  }
});

describe('zkw ring move', () => {
  it('reports the share that moves, all of it to the new server', async () => {
    const args = ['ring', 'move', ...hashring, '@ten', '--to', '@eleven', '--json'];
    const report = JSON.parse((await run(...args)).stdout) as Move;
    expect(report.error).toBe(0);
    expect(report.moved).toBeGreaterThan(0.05);
    expect(report.moved).toBeLessThan(0.15);
    const joined = report.servers.find(({ address }) => address === '10.0.1.11:11211');
    expect(joined?.gains).toBeCloseTo(report.moved, 12);
    expect(report.servers.reduce((sum, { loses }) => sum + loses, 0)).toBeCloseTo(report.moved, 12);
    expect(report.servers.filter(({ gains }) => gains > 0)).toHaveLength(1);
  });

  it('prints each moved key with the old and new server that zkw ring place reports', async () => {
    const keys = [...keysOf(3_000)].join('');
    const args = ['ring', 'move', ...hashring, '@ten', '--to', '@eleven'];
    const { stdout } = await zkwWith(keys, args);
    const placed = async (file: string): Promise<string[]> =>
      (await zkwWith(keys, ['ring', 'place', ...hashring, file])).stdout.trim().split('\n');
    const before = await placed('@ten');
    const after = await placed('@eleven');
    const expected = before.flatMap((line, i) =>
      line === after[i] ? [] : [`${line}\t${after[i]?.split('\t')[1] ?? ''}`],
    );
    const [moved = '', summary = ''] = stdout.split('\n\n');
    expect(expected.length).toBeGreaterThan(100);
    expect(moved.split('\n')).toEqual(expected);
    expect(summary).toContain(`moved keys\t${expected.length}\tof 3000\n`);
  });

  it('prints warnings about the new server list', async () => {
    const args = ['ring', 'move', '--preset', 'jump', '--servers', '@three', '--to', '@heavy'];
    expect((await run(...args)).stderr).toMatch(
      /^zkw: warning: .* ignores the servers’ weights\.\n$/,
    );
  });

  it('moves nothing between identical server lists', async () => {
    const { stdout } = await run('ring', 'move', ...hashring, '@ten', '--to', '@ten');
    expect(stdout).toMatch(/^moved\t0\.000000\nserver\tgains\tloses\n/);
  });
});

interface Move {
  readonly moved: number;
  readonly error: number;
  readonly servers: readonly { address: string; gains: number; loses: number }[];
}

it('passes a limit that the moved keys meet exactly', async () => {
  // Among 3 or 10 servers, a multiple of 30 goes to the first. Adding 3 moves 7 of the 1,000 keys.
  const keys = Array.from({ length: 1000 }, (_, i) => 30 * i + (i < 7 ? 3 : 0)).join('\n');
  const args = [
    'ring',
    'move',
    '--preset',
    'textbook-modulo',
    '--servers',
    '@three',
    '--to',
    '@ten',
  ];
  expect((await zkwWith(keys, [...args, '--limit', '0.7%'])).code).toBe(0);
  expect((await zkwWith(keys, [...args, '--limit', '0.69'])).code).toBe(1);
});

describe('pools from configuration files', () => {
  const haproxy = (names: readonly string[]): string =>
    [
      'backend robin\nbalance first\nserver a a:1\nbackend web\nbalance hdr(x)\nhash-type consistent',
      ...names.map((name) => `server ${name} ${name}:80`),
    ].join('\n');
  const write = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return `@${name}`;
  };

  it('places keys and reports unnecessary movement', async () => {
    const before = write('before.cfg', haproxy(['a', 'b', 'c', 'd']));
    const after = write('after:1.cfg', haproxy(['a', 'c', 'd']));
    const placed = await zkwWith('x\n', ['ring', 'place', '--pool', before]);
    expect(placed.stdout).toMatch(/^x\t[abcd]\n$/);
    const args = ['ring', 'move', '--pool', `${before}:web`, '--to', after];
    const text = await run(...args, '--limit', '70');
    expect(text.code).toBe(0);
    expect(text.stdout).toMatch(
      /^moved\t0\.\d+\nremoved\t.*\nothers\t.*HAProxy.*\nwith modulo\t0\.750000\nneedlessly\t0\.\d+\t.*a id 1, c id 3, d id 4\./,
    );
    const markdown = await run(...args, '--markdown', '--limit', '20');
    expect(markdown.code).toBe(1);
    expect(markdown.stdout).toMatch(
      /^\*\*\d\d% of the hash space moves: \d\d% from b, and .*\*\*\n/,
    );
    expect(markdown.stdout).toContain('| b | 0.0% |');
    expect(markdown.stderr).toMatch(/% would move, more than the limit of 20\.0%\n$/);
  });

  it('places client addresses with ip_hash, and rejects other keys', async () => {
    const file = write(
      'a.conf',
      'upstream u { ip_hash; server 10.0.0.1; server 10.0.0.2; server 10.0.0.3; }',
    );
    const result = await zkwWith('127.1.1.5\n127.1.1.200\n127.1.2.5\nuser:1\n', [
      'ring',
      'place',
      '--pool',
      file,
    ]);
    expect(result.stdout).toBe('127.1.1.5\t10.0.0.3\n127.1.1.200\t10.0.0.3\n127.1.2.5\t10.0.0.1\n');
    expect(result.stderr).toMatch(/^zkw: line 4 of the keys: nginx hashes client addresses/);
    expect(result.code).toBe(1);
  });

  it('gives the reason for each pool if none has a ring', async () => {
    const file = write('b.conf', 'upstream a { fair; }\nupstream b { chash $uri; }');
    const { code, stderr } = await zkwWith('', ['ring', 'place', '--pool', file]);
    expect(code).toBe(1);
    expect(stderr).toMatch(/b\.conf:1: a has no ring: fair does not hash keys/);
    expect(stderr).toMatch(/b\.conf:2: b: cannot compute a ring: chash is not supported/);
  });

  it('reports the line of a pool without a ring, and lists the pools for an unknown name', async () => {
    const file = write('pools.cfg', haproxy(['a', 'b']));
    const none = await zkwWith('', ['ring', 'place', '--pool', `${file}:robin`]);
    expect(none).toMatchObject({ code: 1, stdout: '' });
    expect(none.stderr).toMatch(/pools\.cfg:1: robin has no ring: balance first does not hash/);
    const unknown = await zkwWith('', ['ring', 'place', '--pool', `${file}:x`]);
    expect(unknown).toMatchObject({ code: 2, stdout: '' });
    expect(unknown.stderr).toMatch(/takes one of robin, web/);
  });
});

describe('zkw ring shares', () => {
  it('prints shares that sum to 1, along with the imbalance', async () => {
    const { stdout } = await run('ring', 'shares', ...hashring, '@ten');
    const rows = new Map(
      stdout
        .trim()
        .split('\n')
        .map((line) => line.split('\t') as [string, string]),
    );
    const shares = FILES['ten'] as { address: string }[];
    const values = shares.map(({ address }) => Number(rows.get(address)));
    expect(values.reduce((a, b) => a + b)).toBeCloseTo(1, 5);
    expect(Number(rows.get('max/mean'))).toBeCloseTo(Math.max(...values) * 10, 3);
    expect([...rows.keys()].at(-1)).toBe('max/mean');
    const max = Math.max(...values);
    expect(stdout).toContain(`${max.toFixed(6)}\t${(max * 10).toFixed(2)}×\ttoo much\n`);
    expect(stdout).toContain('×\tabout right\n');
  });

  it('counts keys consistently with zkw ring place', async () => {
    const keys = [...keysOf(5_000)].join('');
    const placed = (await zkwWith(keys, ['ring', 'place', ...hashring, '@three'])).stdout;
    const args = ['ring', 'shares', ...hashring, '@three', '--json'];
    const { stdout } = await zkwWith(keys, args);
    const { servers } = JSON.parse(stdout) as { servers: { address: string; keys: number }[] };
    for (const { address, keys: count } of servers) {
      expect(count).toBe(placed.split(`\t${address}\n`).length - 1);
    }

    expect(servers.reduce((sum, server) => sum + server.keys, 0)).toBe(5_000);
  });
});

describe('zkw ring presets', () => {
  it('lists the IDs that --preset accepts', async () => {
    const { stdout } = await run('ring', 'presets');
    expect(stdout).toMatch(/^twemproxy-ketama\tproved\t/m);
    expect(stdout).toMatch(/^kafka-murmur2\t.*KafkaJS/m);
    expect(stdout).toMatch(/^round-robin\tplain\t/m);
    const listed = JSON.parse((await run('ring', 'presets', '--json')).stdout) as { id: string }[];
    expect(listed.map(({ id }) => id)).toEqual(stdout.match(/^[^\t]+/gm));
  });
});

describe('invalid placement arguments', () => {
  it.each([
    [['ring', 'place', ...hashring, '@none'], 1, /none: servers: Specify at least one server/],
    [['ring', 'place', ...hashring, '@twice'], 1, /twice: servers\[2\]: a:1 is listed twice/],
    [['ring', 'place', ...hashring, '@zero'], 1, /zero: servers: .* weight 0/],
    [
      ['ring', 'place', ...hashring, '@negative'],
      1,
      /negative: servers\[1\]\.weight is -[\d.]+\. Expected: .* at least 0/,
    ],
    [
      ['ring', 'place', ...hashring, '@misspelt'],
      1,
      /misspelt: servers\[0\]\.wieght is not recognized/,
    ],
    [['ring', 'place', ...hashring, '@broken'], 1, /broken is not valid JSON/],
    [['ring', 'place', ...hashring, '@escape'], 1, /escape: servers\[1\] has a control character/],
    [
      ['ring', 'place', ...hashring, '@leaders'],
      1,
      /leaders: servers is an object\. Expected: a list/,
    ],
    [['ring', 'place', ...hashring, '@missing'], 1, /missing: no such file or folder/],
    [
      ['ring', 'place', ...hashring, '@three', '--keys', '@missing'],
      1,
      /missing: no such file or folder/,
    ],
    [
      ['ring', 'place', '--preset', 'kafka-murmur2', '--assignment', '@three'],
      1,
      /three: assignment: /,
    ],
    [['ring', 'shares', '--preset', 'kafka-murmur2'], 3, /specify servers/],
    [['ring', 'shares', 'conf/nutcracker.yml'], 2, /config file with --pool FILE/],
    [['ring', 'place', '--servers', '@three'], 2, /--preset takes an id/],
    [['ring', 'place', '--preset', 'nope', '--servers', '@three'], 2, /no algorithm named nope/],
    [['ring', 'place', '--preset', 'hashring-npm'], 2, /--servers takes a file/],
    [['ring', 'place', ...hashring, '@three', '--set', 'color=red'], 2, /has no option color/],
    [['ring', 'place', ...hashring, '@three', '--assignment', '@leaders'], 2, /assignment/],
    [['ring', 'place', ...hashring, '@three', 'foo', '--keys', '-'], 2, /not both/],
    [['ring', 'place', ...hashring, '@three', '--to', '@ten'], 2, /Unknown option --to/],
    [['ring', 'place', ...hashring, '@three', '--details'], 2, /needs a key/],
    [
      ['ring', 'place', ...hashring, '@three', '--pool', 'x'],
      2,
      /cannot be combined with --servers/,
    ],
    [
      ['ring', 'move', '--pool', '@three', '--to', '@three', '--limit', 'x'],
      2,
      /takes a percentage/,
    ],
    [['ring', 'place', '--preset', 'random', '--servers', '@three'], 1, /no key a fixed server/],
    [['ring', 'move', ...hashring, '@three'], 2, /--to takes a file/],
    [['ring', 'shares', ...hashring, '@three', '--details', 'x'], 2, /Unknown option --details/],
  ])('rejects %j with exit code %d', async (args, code, message) => {
    const refused = await zkwInProcess(inFiles(args));
    expect(refused.stderr).toMatch(message);
    expect(refused.code).toBe(code);
  });
});

/** Generates lines with the keys `user:0`, `user:1` and so on. */
function* keysOf(count: number): Generator<string> {
  for (let start = 0; start < count; start += 1000) {
    const size = Math.min(1000, count - start);
    yield Array.from({ length: size }, (_, i) => `user:${start + i}\n`).join('');
  }
}
