import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { bytes, path } from '../../../integration/engineSupport';
import { zkwInProcess } from '../../../integration/zkwProcess';
import { saveConnections } from '../../../tools/zkw/savedConnections';
import { useSandbox } from '../../services/znodes/changes/sandbox';

const race = useSandbox();
const TREE = ['/app=', '/app/a={}', '/app/b=[]'];
let file: string;

/** Runs a command line, in which FILE is an export of /app/b once `exportFile` has run. */
const zkw = (line: string) =>
  zkwInProcess(line.split(' ').map((word) => (word === 'FILE' ? file : word)));
const exportFile = () => zkw('export dev /app/b --output FILE');
const save = (flags: object) =>
  saveConnections([
    { id: 'dev', connectString: race.sandbox.connectString, readOnly: false, ...flags },
  ]);

beforeEach(async () => {
  const folder = mkdtempSync(join(tmpdir(), 'refusals-'));
  file = join(folder, 'b.json');
  await race.ours.create(...TREE);
  save({});
  return () => rmSync(folder, { recursive: true });
});

/** Checks that a command ends with this exit code and message, and changes no value. */
async function expectUnchanged(line: string, code: number, message: RegExp) {
  const before = await race.ours.tree('/app');
  const outcome = await zkw(line);
  expect(outcome.stderr.replace(/\(see zkw .*/, '').trim()).toMatch(message);
  expect(outcome.code).toBe(code);
  expect(await race.ours.tree('/app')).toEqual(before);
  return outcome;
}

it.each([
  'set dev /app/a []',
  'create dev /app/c',
  'rm dev /app/a',
  'cp dev /app/a /app/c',
  'mv dev /app/a /app/c',
  'import FILE dev /app/c',
  'acl dev /app/a world:anyone:ra --force',
  'quota dev /app count=5',
])('only previews `%s` if read-only, and needs --confirm on production', async (line) => {
  if (line.includes('FILE')) await exportFile();
  save({ readOnly: true });
  await expectUnchanged(`${line} --confirm dev`, 1, /dev is read-only/);
  await expectUnchanged(`${line} --dry-run`, 0, /to make the change, leave out --dry-run$/);
  save({ production: true });
  await expectUnchanged(line, 2, /add --confirm dev$/);
  expect(await zkw(`${line} --confirm dev`)).toMatchObject({ code: 0 });
});

it.each<[string, number, RegExp]>([
  ['create dev /app/a []', 1, /already exists/],
  ['cp dev /app/b /app/a', 1, /exist/],
  ['mv dev /app/b /app/a', 1, /already exists/],
  ['rm dev /app', 1, /children/],
  ['set dev /app/a [] --if-version 12', 1, /version/],
  ['set dev /app/a [] --if-version 0x', 2, /takes a number/],
  ['set dev /app/a [] --if-version x0', 2, /takes a number/],
  ['create dev /zookeeper/quota/app --force', 1, /belongs to ZooKeeper/],
])('refuses `%s`', async (line, code, message) => {
  await expectUnchanged(line, code, message);
});

describe('a risk', () => {
  it('is named with its flag, and accepted with it', async () => {
    await expectUnchanged('set dev /app/a {', 2, /no longer be valid.*add --force$/s);
    await expectUnchanged('set dev /app/a { --dry-run', 2, /replace --dry-run with --force$/);
    await zkw('set dev /app/a { --force');
    expect(await race.ours.tree('/app/a')).toEqual(['/app/a={']);
  });

  it('to another session ends a preview, which does not name the flag', async () => {
    await race.theirs.create(path('/app/lock'), bytes(''), { mode: 'ephemeral' });
    const preview = await expectUnchanged(
      'rm dev /app/lock --dry-run',
      0,
      /^zkw: Undo cannot restore.*\n.*can’t undo.*\n.*this change is risky.*$/,
    );
    const hazard = preview.stderr.split('risky. ')[1];
    const { stderr } = await expectUnchanged('rm dev /app/lock', 2, /add --force$/);
    expect(stderr).toContain(hazard);
    expect(preview.stderr).not.toContain('--force');
  });

  it('of stopping at an ACL fails like the server’s own denial', async () => {
    await race.setAcl('/', 'world:anyone:cra');
    const { stdout } = await expectUnchanged('rm -r dev /app --json', 1, /stop partway/);
    expect(JSON.parse(stdout)).toMatchObject({ error: { code: 'noAuth', path: '/app' } });
    const forced = await zkw('rm -r dev /app --json --force');
    expect(forced.code).toBe(1);
    expect(JSON.parse(forced.stdout)).toMatchObject({ complete: false, error: { code: 'noAuth' } });
  });
});

describe('the undo journal', () => {
  it('is mentioned only if the connection turns it off', async () => {
    expect(await zkw('set dev /app/a [1]')).toEqual({ code: 0, stdout: '', stderr: '' });
    expect(await zkw('set dev /app/a [2] --no-undo')).toEqual({ code: 0, stdout: '', stderr: '' });
    save({ keepUndo: false });
    expect((await zkw('set dev /app/a [3]')).stderr).toMatch(/^.*undo is turned off.*\n$/);
  });

  it('stops a change if it cannot be written', async () => {
    writeFileSync(file, '');
    vi.stubEnv('XDG_STATE_HOME', file);
    onTestFinished(() => void vi.unstubAllEnvs());
    await expectUnchanged('set dev /app/a []', 1, /or add --no-undo\.$/);
  });
});

describe('an import', () => {
  it('says so if there is nothing to do', async () => {
    await exportFile();
    await expectUnchanged('import FILE dev /app/b --dry-run', 0, /nothing to do$/);
  });

  it('lists its writes in a preview, and counts them afterward', async () => {
    await exportFile();
    const preview = await expectUnchanged(
      'import FILE dev /app/c --dry-run --json',
      0,
      /to make the change/,
    );
    expect(JSON.parse(preview.stdout)).toMatchObject({ change: 'create', path: '/app/c' });
    expect((await zkw('import FILE dev /app/c')).stderr).toMatch(
      /created 1, changed 0, deleted 0; change \w{8}/,
    );
  });
});

it.each(['', '/'])('knows the ancestors of FILE%s, exported through a chroot', async (end) => {
  file += end;
  await zkw('export dev/app/b / --output FILE');
  const mirror = (target: string) => `import FILE ${target} --overwrite --delete`;
  await expectUnchanged(mirror('dev /'), 2, /export of \/app\/b\.[^]*--force$/);
  await expectUnchanged(mirror('dev /app'), 2, /export of \/app\/b\./);
  await expectUnchanged(mirror('dev/app /'), 2, /export of \/b\./);

  await race.ours.create('/app/a/extra=1', '/app/b/extra=1');
  for (const target of ['dev /app/b', 'dev/app/a /']) {
    expect(await zkw(mirror(target))).toMatchObject({ code: 0 });
  }
});

it('keeps a backup with a value that the next export cannot read', async () => {
  const line = 'export dev /app --output FILE';
  await zkw(line);
  const backup = readFileSync(file, 'utf8');
  await zkw('acl dev /app/a world:anyone:a --force');
  const { code, stderr } = await zkw(line);
  expect(readFileSync(file, 'utf8')).toBe(backup);
  expect([code, stderr]).toEqual([1, expect.stringContaining('because it has /app/a')]);

  // A znode that the file has never had doesn't stop its updates.
  rmSync(file);
  for (const value of ['first', 'second']) {
    await zkw(`set dev /app ${value}`);
    await zkw(line);
    expect(readFileSync(file, 'utf8')).toContain(value);
  }
});
