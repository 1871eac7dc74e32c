import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { until } from '../engineSupport';
import { startFakeServer } from '../fakeServer';
import { walked, WatchProcess, zkw, zkwInProcess, zkwInShell } from '../zkwProcess';

/** A serialized stat is 68 bytes. */
const STAT_INTS = 17;
const MULTI_READ = 22;
const UNIMPLEMENTED = -6;

describe('zkw', () => {
  let server: ZkServer;
  let kazoo: Kazoo;

  beforeAll(async () => {
    server = await emptyServer();
    kazoo = await startKazoo(server.connectString);
    await kazoo.create('/app/config/a.json', '{}', { makepath: true });
    await kazoo.create('/app/config/b', 'xyz');
    await kazoo.set('/app/config/b', 'wxyz');
    await kazoo.create('/app/10');
    await kazoo.create('/app/9');
    await kazoo.create('/app/name with spaces/ü', '', { makepath: true });
  });

  afterAll(async () => {
    await kazoo.close();
  });

  it('prints one line per znode in a subtree, including its root, in natural order', async () => {
    expect(await zkw(['ls', '-R', server.connectString, '/app'])).toEqual({
      code: 0,
      stdout: [
        '/app',
        '/app/9',
        '/app/10',
        '/app/config',
        '/app/config/a.json',
        '/app/config/b',
        '/app/name with spaces',
        '/app/name with spaces/ü',
        '',
      ].join('\n'),
      stderr: '',
    });
  });

  it('flushes all output to a slow reader before exiting', async () => {
    await kazoo.create('/late');
    // Slightly more output than the 64 kB that a Linux pipe buffers.
    await kazoo.createMany('/late/n', 1_500, 10);
    const readLate = '"$0" "$@" | (sleep 3; cat)';
    const { stdout } = await zkwInShell(readLate, ['ls', '-lR', server.connectString, '/late']);
    const lines = stdout.split('\n');
    expect(lines).toHaveLength(1_502);
    expect(lines[0]).toMatch(/^\/late\t0\t0\t1500\t/);
    expect(lines.slice(-2)).toEqual([expect.stringMatching(/^\/late\/n001499\t.*-$/), '']);
  });

  it('reports an error when stdout cannot be written', async () => {
    await expect(zkwInShell('"$0" "$@" > /dev/full', ['ring', 'presets'])).rejects.toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/^zkw: Cannot write the output: ENOSPC/) as string,
    });
  });

  it('reports znodes that it cannot list and exits with 1', async () => {
    await kazoo.addAuth('digest', 'bob:secret');
    await kazoo.create('/app/config/private', 'x', { acl: 'creator' });
    expect(
      await zkwInProcess(['ls', '-R', `${server.connectString}/app/config`, '/private']),
    ).toEqual({
      code: 1,
      stdout: '/private\n',
      stderr:
        'zkw: /private: not allowed to list its children (NoAuth)\nzkw: Pass credentials in ZKW_AUTH or ZKW_SASL, or add --kerberos.\n',
    });
  });

  it.each([
    [['dance', 'h', '/'], 2, /Unknown command "dance"/],
    [
      ['ls', '127.0.0.1:1', '/'],
      3,
      /^zkw: Nothing is listening at 127\.0\.0\.1:1\. Check the port/,
    ],
  ])('fails on %j with exit code %d and a one-line error', async (args, expected, message) => {
    const { code, stdout, stderr } = await zkwInProcess(args);
    expect({ code, stdout }).toEqual({ code: expected, stdout: '' });
    expect(stderr).toMatch(message);
    expect(stderr.trim().split('\n')).toHaveLength(1);
  });

  it.each([
    [['ls'], /Missing <connection>/],
    [['ls', 'h:x', '/'], /nor a valid address. "x" is not a port/],
    [['ls', 'h', 'a'], /not a valid path. A path must start with/],
    [['ls', 'h', '/', '--color'], /color/],
  ])('rejects %j', async (args, message) => {
    expect(await zkwInProcess(args)).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(message) as string,
    });
  });

  it('escapes control characters in names from the server', async () => {
    const names = ['x\u001b]0;title\u0007\u009b31m', 'y\n::error::z'];
    const fake = await startFakeServer({
      onRequest({ xid, type, body, connection }) {
        if (type === MULTI_READ) return connection.reply(xid, UNIMPLEMENTED);

        // A closeSession request has no path.
        const found = body.remaining > 0 && body.path() === '/' ? names : [];
        connection.reply(xid, 0, (w) => {
          w.int(found.length);
          for (const name of found) w.bytes(Buffer.from(name));
          for (let i = 0; i < STAT_INTS; i++) w.int(0);
        });
      },
    });
    const { stdout } = await zkwInProcess(['ls', '-R', fake.connectString, '/']);
    fake.stop();
    expect(stdout).toBe(
      ['/', '/x\\u001b]0;title\\u0007\\u009b31m', '/y\\u000a::error::z', ''].join('\n'),
    );
  });

  it('stops watching quietly when the reader closes the pipe', async () => {
    await kazoo.create('/piped', '');
    await kazoo.createMany('/piped/n', 2_000, 10);
    const line = '{ "$0" "$@" 2>&3; echo "exit $?" >&3; } 3>&2 | head -1';
    expect(
      await zkwInShell(line, ['watch', server.connectString, '/piped', '--json']),
    ).toMatchObject({
      stdout: expect.stringMatching(/^\{"type":"present","path":"\/piped"/) as string,
      stderr: 'exit 0\n',
    });
  });

  it('prints the subtree and then every change, even thousands of them', async () => {
    await kazoo.create('/live/a', 'x', { makepath: true });
    const watch = new WatchProcess(server.connectString, '/live');
    try {
      await until('the subtree is printed', () => watch.isWatching);
      expect(watch.lines.map(({ type, path }) => `${type} ${path}`)).toEqual([
        'present /live',
        'present /live/a',
        'watching /live',
      ]);
      await kazoo.set('/live/a', 'yy');
      await until('the write', () => watch.lines.some(({ type }) => type === 'dataChanged'));
      await kazoo.create('/live/b/c/d', 'z', { makepath: true });
      await until('the creations', () => watch.known.has('/live/b/c/d'));
      await kazoo.delete('/live/b', { recursive: true });
      await kazoo.createMany('/live/n', 2_000, 10);
      const names = await kazoo.children('/live');
      for (const name of names.slice(0, 200)) await kazoo.set(`/live/${name}`, 'new');

      const truth = await walked(server.connectString, '/live');
      await until('it knows what the server has', () => equal(watch.known, truth));
      expect(await watch.stop()).toBe(0);
      expect(watch.stderr).toBe('');
    } finally {
      await watch.stop();
    }
  });
});

function equal(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): boolean {
  return a.size === b.size && [...a].every(([path, line]) => b.get(path) === line);
}
