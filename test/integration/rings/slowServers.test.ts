/** What real nginx logs while a server is slow to answer. */

import { once, EventEmitter } from 'node:events';
import { expect, it, vi } from 'vitest';
import { sum } from '../../../src/domain/common/arithmetic';
import { readPools } from '../../../src/domain/rings/proxies/readPools';
import { withLab } from '../../tools/placement/proxyLab';
import { readText, times, URIS } from '../../unit/domain/rings/keys/readText';
import { judgeLog } from './judgeLog';

const METHOD = 'hash $request_uri consistent';

/** Makes the servers keep their answers from `close` until `open`. */
class Gate {
  waiting = 0;
  private isClosed = false;
  private readonly events = new EventEmitter();

  readonly hold = async (): Promise<void> => {
    if (!this.isClosed) return;
    this.waiting++;
    await once(this.events, 'open');
  };

  close(): void {
    this.isClosed = true;
  }

  open(): void {
    this.isClosed = false;
    this.events.emit('open');
  }
}

const waitUntil = (time: number): Promise<void> =>
  vi.waitFor(() => expect(Date.now()).toBeGreaterThan(time), 30_000);

it('leaves out the stale answers that the cache gives while it updates them', () => {
  const gate = new Gate();
  return withLab(async (lab) => {
    const file = await lab.writeNginx(
      `log_format own '$remote_addr $upstream_cache_status [$time_local] "$request"';
      proxy_cache_path ${lab.directory}/cache keys_zone=c:1m;
      ${lab.upstream(METHOD)}
      ${lab.site('location / { proxy_cache c; proxy_cache_valid 1s; proxy_cache_use_stale updating; proxy_pass http://web; }', 'own')}`,
    );
    const { counts, log } = await lab.play(file, async (send) => {
      await send([...times(100, (i) => `/item/${i}`), '/']);
      // The cache counts in whole seconds.
      await waitUntil(Date.now() + 2_000);
      gate.close();
      const update = send(['/']);
      await vi.waitFor(() => expect(gate.waiting).toBe(1), 30_000);
      await send(times(300, () => '/'));
      gate.open();
      await update;
    });

    expect(log.match(/UPDATING/g)).toHaveLength(300);
    expect(sum(counts)).toBe(102);
    const answer = await judgeLog(file, await lab.write('keys.log', log), 1_500);
    expect(answer).toMatchObject({ counts: counts.slice(0, 4), verdict: 'enough' });
  }, gate.hold);
});

it('counts a request that waited for its server in the minute of its arrival', () => {
  const gate = new Gate();
  return withLab(async (lab) => {
    const config = `log_format own '$remote_addr $msec "$request" $request_time';\n${lab.upstream(METHOD)}${lab.site(undefined, 'own')}`;
    let released = 0;
    const { log } = await lab.play(await lab.writeNginx(config), async (send) => {
      gate.close();
      const stalled = send(['/stalled']);
      await vi.waitFor(() => expect(gate.waiting).toBe(1), 30_000);
      await waitUntil(Date.now() + 3_000);
      released = Math.floor(Date.now() / 1_000);
      gate.open();
      await stalled;
      await send(['/prompt']);
    });

    // Instead of waiting for the next minute, set the log's clock so that it starts at the release.
    const shifted = log.replace(/\d{10}(?=\.)/g, (time) =>
      String(Number(time) - released + 1_800_000_000),
    );
    const [pool] = readPools(config, 'nginx.conf');
    const { listed } = readText(shifted, { ...URIS, ...(pool && 'log' in pool && pool.log) });
    expect(listed).toMatchObject([
      { key: '/stalled', minute: '2027-01-15 07:59' },
      { key: '/prompt', minute: '2027-01-15 08:00' },
    ]);
  }, gate.hold);
});
