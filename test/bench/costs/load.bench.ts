import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { it, onTestFinished } from 'vitest';
import { onlyIf } from '../../tools/vitest/onlyIf';
import { startStandalone } from '../../tools/zookeeper/server.mjs';
import { quantile, record } from '../measure';

const ZKW = join(import.meta.dirname, '../../../dist/cli.js');
const GET_DATA = 4;

/** Yields each packet of a loopback capture (pcap) with its timestamp in ms, ports and payload. */
function* packets(capture: Buffer) {
  for (let at = 24; at + 16 < capture.length;) {
    const ms = 1000 * capture.readUInt32LE(at) + capture.readUInt32LE(at + 4) / 1000;
    const frame = capture.subarray(at + 16, (at += 16 + capture.readUInt32LE(at + 8)));
    const ip = frame.subarray(14, 14 + frame.readUInt16BE(16));
    const tcp = ip.subarray(4 * ((ip[0] ?? 0) & 15));
    const data = tcp.subarray(((tcp[12] ?? 0) >> 2) & 60);
    yield { ms, from: tcp.readUInt16BE(0), to: tcp.readUInt16BE(2), data };
  }
}

/** Returns the latency of each read from the server at `port`, in ms. */
function readTimes(capture: Buffer, port: number): number[] {
  /** The unparsed bytes of each direction of each connection. */
  const buffers = new Map<string, Buffer>();
  const sentAt = new Map<string, number>();
  const times = [];
  for (const { ms, from, to, data } of packets(capture)) {
    const direction = `${from} ${to}`;
    let rest = Buffer.concat([buffers.get(direction) ?? Buffer.alloc(0), data]);
    while (rest.length >= 12 && rest.length >= 4 + rest.readInt32BE(0)) {
      const request = `${to === port ? from : to} ${rest.readInt32BE(4)}`;
      const start = sentAt.get(request);
      if (to === port && rest.readInt32BE(8) === GET_DATA) sentAt.set(request, ms);
      else if (from === port && start !== undefined) times.push(ms - start);
      rest = rest.subarray(4 + rest.readInt32BE(0));
    }

    buffers.set(direction, rest);
  }

  return times;
}

const AS_ROOT = onlyIf(process.getuid?.() === 0, 'capturing packets needs root');

/** The load test must report the server's latency, and not its own. */
it('reports the latencies that tcpdump sees', AS_ROOT, async () => {
  const server = await startStandalone();
  onTestFinished(() => server.stop());
  const folder = await mkdtemp(join(tmpdir(), 'zkw-load-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'capture');
  const options = ['-i', 'lo', '-B', '65536', '-Z', 'root', '-w', file];
  const recorder = spawn('tcpdump', [...options, `tcp port ${server.port}`]);
  const closed = once(recorder, 'close');
  await once(recorder.stderr, 'data'); // tcpdump is now listening
  const args = [ZKW, 'load', server.connectString, '--reads', '2000', '--for', '10s', '--json'];
  const { stdout } = await promisify(execFile)(process.execPath, args).finally(() =>
    recorder.kill('SIGINT'),
  );
  await closed;
  const { reads } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as {
    reads: { p50Ms: number; p99Ms: number };
  };
  const times = readTimes(await readFile(file), server.port);
  for (const [percent, ours] of [
    [50, reads.p50Ms],
    [99, reads.p99Ms],
  ] as const) {
    const what = `zkw load: reported read latency, p${percent}`;
    const theirs = quantile(times, percent / 100);
    record({ what, unit: 'ms', ours, against: 'tcpdump', theirs, target: 2 });
  }
});
