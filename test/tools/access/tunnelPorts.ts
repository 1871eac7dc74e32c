import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';

/** Asks the kernel for the TCP ports of the `ssh` and `kubectl` whose command lines contain `mark`. */
export async function listTunnelPorts(mark: string): Promise<number[]> {
  const { stdout } = await promisify(execFile)('ss', ['-Hltnp']);
  const ports = [];
  for (const [, port, pid] of stdout.matchAll(/:(\d+) .*"(?:ssh|kubectl(?:\.exe)?)",pid=(\d+)/g)) {
    const commandLine = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
    if (commandLine.includes(mark)) ports.push(Number(port));
  }

  return ports;
}
