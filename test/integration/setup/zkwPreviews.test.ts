import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { COMMANDS } from '../../../src/cli/commandTable';
import { startTestSandbox, type TestSandbox } from '../sandbox/sandboxSupport';
import { spawnZkw, zkwInProcess } from '../zkwProcess';

let sandbox: TestSandbox;
const folder = mkdtempSync(join(tmpdir(), 'zkw-previews-'));
const file = join(folder, 'tree.yaml');
const split = (line: string) =>
  line.split(' ').map((word) => ({ C: sandbox.connectString, F: file })[word] ?? word);
const run = (line: string) => zkwInProcess(split(line));

/** Runs `zkw` with stdout and stderr in one file, which keeps their order. */
async function readMergedOutput(line: string): Promise<string> {
  const path = join(folder, 'output');
  const output = openSync(path, 'w');
  await once(spawnZkw(split(line), ['ignore', output, output]), 'close');
  closeSync(output);
  return readFileSync(path, 'utf8');
}

beforeAll(async () => {
  sandbox = await startTestSandbox(50, true);
  writeFileSync(file, '/x: 1\n');
  expect((await run('create C -p /app/a 1')).code).toBe(0);
});
afterAll(async () => {
  await sandbox.stop();
  rmSync(folder, { recursive: true });
});

const ACT = 'to make the change, leave out --dry-run';
const PREVIEWS = {
  'set C /app/a 2 --dry-run': ACT,
  'create C /app/b --dry-run': ACT,
  'create C -p /app --dry-run': 'there is nothing to do',
  'rm C -r /app --dry-run': ACT,
  'cp C /app /copy --dry-run': ACT,
  'mv C /app /moved --dry-run': ACT,
  'acl C /app world:anyone:r --dry-run': 'to make the change, replace --dry-run with --force',
  'replace C /app --text 1 2 --dry-run': ACT,
  'quota C /app count=5 --dry-run': ACT,
  'import F C /app --dry-run': ACT,
  'undo C --discard --dry-run': 'to make the change, replace --dry-run with --change',
  'undo C --dry-run': 'to make the change, replace --dry-run with --change',
  'restart C': 'to make the change, add --apply',
  'restart C --json': 'to make the change, add --apply',
  'members C --remove 3': 'resolve the problem above',
  'rebalance C': 'there are no connections to move',
};

it('covers every command that can preview', async () => {
  const tested = Object.keys(PREVIEWS).map((line) => line.split(' ')[0]);
  for (const { name, load } of COMMANDS) {
    const { options } = await load();
    expect(tested.includes(name), name).toBe('dry-run' in options || 'apply' in options);
  }
});

it.each(Object.entries(PREVIEWS))(
  'zkw %s changes nothing, and says so last',
  async (line, next) => {
    const before = await run('ls C / -lR --json');
    const output = await readMergedOutput(line);
    expect(output.trimEnd().split('\n').at(-1)).toContain(
      `zkw: this was only a preview, so nothing was changed; ${next}`,
    );
    expect(await run('ls C / -lR --json')).toEqual(before);
  },
);
