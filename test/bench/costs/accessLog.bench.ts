import { createReadStream } from 'node:fs';
import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { expect, it } from 'vitest';
import type { KeyPlacer } from '../../../media/rings/worker/keyPlacer';
import { Random } from '../../../src/base/random';
import type { toLogQuery } from '../../../src/domain/rings/keys/logQuery';
import type { createPlacement } from '../../../src/domain/rings/placement/createPlacement';
import type { loadKeys } from '../../../src/ui/rings/loadKeys';
import { program } from '../../integration/zkwProcess';
import { withDirectory } from '../../tools/placement/temporary';
import { inTurns, record } from '../measure';
import { runProgram } from '../programs';
import { importBundled } from './bundle';
import { runNode } from './runNode';

const LINES = 2_000_000;
const LINES_PER_MINUTE = 1_400;
const SERVERS = [1, 2, 3, 4].map((i) => ({ address: `10.0.0.${i}:80` }));
const POOL = `upstream web { hash $request_uri consistent; ${SERVERS.map((it) => `server ${it.address};`).join(' ')} }`;
const RATES = { requests: 1_500, capacity: 1_000 };
const AGENT = 'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 Chrome/120.0';

/** How each kind of log picks the pages that repeat. The other half of its requests are for a new URI each. */
const REPEATED_PAGES = {
  'a long tail': (random: Random) => Math.floor(1e6 ** random.next()),
  'a few thousand pages': (random: Random) => random.below(3_000),
};

/** A log in the combined format, of about 180 bytes a line. */
function* generateLog(lines: number, pickPage = REPEATED_PAGES['a long tail']): Generator<Buffer> {
  const random = new Random(1);
  for (let minute = 0; minute * LINES_PER_MINUTE < lines; minute++) {
    const iso = new Date(Date.UTC(2027, 0, 1, 0, minute)).toISOString();
    const time = `${iso.slice(8, 10)}/Jan/2027:${iso.slice(11, 16)}`;
    const length = Math.min(LINES_PER_MINUTE, lines - minute * LINES_PER_MINUTE);
    const requests = Array.from({ length }, (_, i) => {
      const second = String(Math.floor((60 * i) / length)).padStart(2, '0');
      const page = i % 2 ? random.below(1e9) : pickPage(random);
      return `203.${random.below(256)}.${random.below(256)}.7 - - [${time}:${second} +0000] "GET /product/${page}?ref=home HTTP/1.1" 200 ${random.below(9e4)} "https://shop.example/" "${AGENT}"\n`;
    });
    yield Buffer.from(requests.join(''));
  }
}

async function runZkw(pool: string, keys: string, input?: Iterable<Buffer>) {
  const rates = ['--requests', String(RATES.requests), '--capacity', String(RATES.capacity)];
  const args = [program, 'ring', 'shares', '--pool', pool, '--keys', keys, ...rates, '--json'];
  const result = await runNode(args, input, /^zkw: (?:A sample|Unconfirmed).*\n/gm);
  expect(JSON.parse(result.stdout)).toHaveProperty('headroom.busiest');
  return result;
}

const AWK = `mawk '{ n[$7]++ } END { for (uri in n) count++; print count }' "$0"`;
const GOACCESS =
  'goaccess "$0" --log-format=COMBINED --no-global-config --no-progress -o "$0.json"';

/** Returns the CPU time of a shell command, in which `$0` is the log. */
async function timePeer(command: string, log: string): Promise<number> {
  const { stdout } = await runProgram('sh', ['-c', `${command} && times`, log]);
  // `times` ends with the children's user and system time, such as `0m3.100000s`.
  const spent = [...stdout.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2);
  return spent.reduce((ms, [, min, s]) => ms + 1000 * (60 * Number(min) + Number(s)), 0);
}

interface PageCode {
  readonly createPlacement: typeof createPlacement;
  readonly toLogQuery: typeof toLogQuery;
  readonly loadKeys: typeof loadKeys;
  readonly KeyPlacer: typeof KeyPlacer;
}

/** Does the work of the extension host, and then that of the page's worker. */
async function timePage(code: PageCode, log: string) {
  const input = { preset: 'nginx-consistent', servers: SERVERS, options: { key: '$request_uri' } };
  const placement = code.createPlacement(input.preset, SERVERS, input.options);
  if (Array.isArray(placement)) throw new Error(JSON.stringify(placement));

  const content = { size: (await stat(log)).size, open: () => createReadStream(log) };
  const read = () => Promise.resolve(content);
  const before = process.cpuUsage();
  const delays = monitorEventLoopDelay();
  delays.enable();
  const loaded = await code.loadKeys(
    { file: log },
    {
      stores: { readFile: read, readLocalFile: read, childrenOf: () => Promise.resolve([]) },
      query: code.toLogQuery(placement, 'web'),
      placement,
      signal: new AbortController().signal,
      onProgress: () => {},
    },
  );
  delays.disable();

  const placer = new code.KeyPlacer();
  placer.setKeys({ type: 'keyList', ...loaded });
  const { requests } = placer.place({
    placement: { ...input, rows: [...SERVERS.keys()] },
    after: undefined,
    servers: SERVERS.length,
    replicas: 1,
    distinctZones: false,
  });
  expect(requests).toBeCloseTo(LINES);
  expect([...(placer.assessHeadroom({ rates: RATES, failover: 'certain' }) ?? [])]).not.toEqual([]);

  const { user, system } = process.cpuUsage(before);
  return { cpuMs: (user + system) / 1000, longestTurnMs: delays.max / 1e6 };
}

it.each(Object.entries(REPEATED_PAGES))('judges two million log lines with %s', (kind, pickPage) =>
  withDirectory(async (directory) => {
    const pool = join(directory, 'web.conf');
    const log = join(directory, 'access.log');
    await writeFile(pool, POOL);
    await writeFile(log, generateLog(LINES, pickPage));
    const { zkw, awk } = await inTurns(3, {
      zkw: async () => (await runZkw(pool, log)).cpuMicroseconds / 1000,
      awk: () => timePeer(AWK, log),
    });
    const what = `zkw ring shares, 2 million log lines with ${kind}`;
    const unit = 'ms CPU';
    record({ what, unit, ours: zkw, against: 'mawk counts the URIs', theirs: awk, target: 2.5 });

    const code = await importBundled<PageCode>(
      'ui/rings/loadKeys',
      'domain/rings/keys/logQuery',
      'domain/rings/placement/createPlacement',
      '../media/rings/worker/keyPlacer',
    );
    const { cpuMs, longestTurnMs } = await timePage(code, log);
    const page = `ring page, the log with ${kind}`;
    record({ what: page, unit, ours: cpuMs, against: 'zkw', theirs: zkw, target: 1.5 });
    record({
      what: `${page}, the host’s longest turn`,
      unit: 'ms',
      ours: longestTurnMs,
      against: 'a noticeable delay',
      theirs: 100,
      target: 1,
    });
  }),
);

// GoAccess takes many times as long, so it gets a shorter log, and runs once.
it.each(Object.entries(REPEATED_PAGES))(
  'keeps ahead of GoAccess on a log with %s',
  (kind, pickPage) =>
    withDirectory(async (directory) => {
      const pool = join(directory, 'web.conf');
      const log = join(directory, 'access.log');
      await writeFile(pool, POOL);
      await writeFile(log, generateLog(LINES / 4, pickPage));
      record({
        what: `zkw ring shares, 500,000 log lines with ${kind}`,
        unit: 'ms CPU',
        ours: (await runZkw(pool, log)).cpuMicroseconds / 1000,
        against: 'GoAccess writes its report',
        theirs: await timePeer(GOACCESS, log),
        target: 0.2,
      });
    }),
);

it('needs no more memory for ten times the lines', () =>
  withDirectory(async (directory) => {
    const pool = join(directory, 'web.conf');
    await writeFile(pool, POOL);
    const measure = async (lines: number) => (await runZkw(pool, '-', generateLog(lines))).peakMB;
    record({
      what: 'zkw ring shares, 20 million log lines',
      unit: 'MB',
      theirs: await measure(LINES),
      ours: await measure(10 * LINES),
      against: '2 million',
      target: 1.2,
    });
  }));
