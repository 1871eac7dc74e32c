import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../src/base/logger';
import { ChangeFeed } from '../../../src/services/znodes/feed/changeFeed';
import { describeFeedLine } from '../../../src/services/znodes/feed/feedLines';
import { ZnodeCache } from '../../../src/zk/cache/znodeCache';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { closeAll, connected, path } from '../engineSupport';
import { program } from '../zkwProcess';

const WAIT = { timeout: 120_000 };

/** Starts `zkw watch`. Its output fills in as it runs, and `code` is set when it ends. */
function watch(server: ZkServer, ...args: string[]) {
  const child = spawn(process.execPath, [program, 'watch', server.connectString, ...args]);
  onTestFinished(() => void child.kill());
  const run = { lines: [] as string[], stderr: '', code: null as number | null };
  createInterface(child.stdout).on('line', (line) => run.lines.push(line));
  child.stderr.on('data', (chunk: Buffer) => (run.stderr += chunk.toString()));
  child.on('close', (code) => (run.code = code));
  return run;
}

/** Lists the changes in text or JSON output, as in `/a changed`, sorted. */
function changesIn(lines: readonly string[]): string[] {
  return lines
    .map((line) => {
      if (!line.startsWith('{')) return line.replace(/^\S+ +/, '').replace(/: .*→.*/, ' changed');

      const event = JSON.parse(line) as { type: string; path: string };
      return `${event.path} ${event.type.replace('dataChanged', 'changed')}`;
    })
    .flatMap((line) => /^\S+ (?:created|changed|deleted)/.exec(line)?.[0] ?? [])
    .sort();
}

describe.each(['3.4.14', '3.5.10'])('polling on %s', { timeout: 600_000 }, (release) => {
  let server: ZkServer;
  let kazoo: Kazoo;
  beforeAll(async () => {
    server = await startStandalone({ release });
    kazoo = await startKazoo(server.connectString);
  }, 240_000);
  afterAll(async () => {
    await Promise.all([closeAll(), kazoo.close()]);
    await server.stop();
  });

  async function fill(parent: string, count: number): Promise<void> {
    await kazoo.create(parent, '', { makepath: true });
    await kazoo.createMany(`${parent}/n`, count);
  }

  const watchBothWays = (root: string) =>
    [watch(server, root), watch(server, root, '--json')] as const;

  async function expectRefusal([text, json]: ReturnType<typeof watchBothWays>, root: string) {
    await expect.poll(() => [text.code, json.code], WAIT).toEqual([1, 1]);
    expect(text.lines.at(-1)).toContain(`Gap: ${root} is too large to poll`);
    expect(text.stderr).toContain(`${root} has more than 2,000 znodes`);
    expect(json.lines.join()).toContain('"reason":"tooLarge"');
    expect(json.lines.join() + json.stderr).toContain('"incomplete"');
  }

  it('reports every lasting change to 2,000 znodes, and stops at 2,001', async () => {
    await fill('/full/a', 1_000);
    await fill('/full/b', 997);
    const runs = watchBothWays('/full');
    for (const { lines } of runs) {
      await expect.poll(() => lines.at(-1), WAIT).toMatch(/poll(ed|ing)/);
    }

    const made: string[] = [];
    async function expectAllReported(): Promise<void> {
      for (const { lines } of runs) {
        await expect.poll(() => changesIn(lines), WAIT).toEqual(made.toSorted());
      }
    }

    for (const parent of ['/full/a', '/full/b']) {
      for (const name of await kazoo.children(parent)) {
        await kazoo.set(`${parent}/${name}`, '1');
        made.push(`${parent}/${name} changed`);
      }
    }

    await expectAllReported();
    await kazoo.delete('/full/a/n000000');
    made.push('/full/a/n000000 deleted');
    await expectAllReported();
    made.push(`${await kazoo.create('/full/b/n000996/last')} created`);
    await expectAllReported();
    expect(runs.map(({ code }) => code)).toEqual([null, null]);

    await kazoo.create('/full/b/n000996/last/straw');
    await expectRefusal(runs, '/full');
  });

  it.each([2_000, 20_000])('refuses a znode with %i children at once', async (count) => {
    const root = `/wide${count}`;
    await fill(root, count);
    const runs = watchBothWays(root);
    await expectRefusal(runs, root);
    expect(runs[0].lines.join()).not.toContain('is polled');
  });

  it("lets History's feed go on with a smaller subtree", async () => {
    await fill('/mixed/large', 2_000);
    await fill('/mixed/small', 1);
    const { client } = await connected(server.connectString);
    const cache = new ZnodeCache(client, silentLogger);
    const feed = new ChangeFeed(client, cache, {
      access: () => 'none',
      chroot: '',
      perSecond: 'cautious',
    });
    onTestFinished(() => {
      feed.dispose();
      cache.dispose();
    });
    const lines: string[] = [];
    feed.onDidSee((event) => lines.push(describeFeedLine([event], feed)));
    feed.watch(path('/mixed'));
    await expect.poll(() => lines.at(-1), WAIT).toContain('/mixed');
    feed.watch(path('/mixed/small'));
    await expect.poll(() => lines.at(-1), WAIT).toContain('/mixed/small');
    await kazoo.delete('/mixed/small/n000000');
    await expect.poll(() => lines.at(-1), WAIT).toContain('deleted');
    // These servers drop the connection when they refuse a recursive watch, which isn't a gap.
    expect(lines).toEqual([
      'Gap: /mixed is too large to poll; choose a smaller subtree',
      'Gap: /mixed/small is polled, because the server refused a recursive watch',
      '/mixed/small/n000000 deleted',
    ]);
  });
});
