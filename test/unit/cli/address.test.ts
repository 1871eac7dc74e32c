import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { parseCommandLine } from '../../../src/cli/parser';
import { parseRegistryArgument } from '../../../src/cli/rings/sources';
import { resolveEnsemble } from '../../../src/cli/shared/ensemble';
import { saveConnections } from '../../tools/zkw/savedConnections';

beforeEach(() =>
  saveConnections([
    { id: 'prod', connectString: 'zk1:2181/kafka' },
    { id: 'solr', name: 'zk2:2181/solr', connectString: 'zk2:2181/solr' },
  ]),
);
afterEach(() => vi.unstubAllEnvs());

/** Returns the arguments that a command line would run with, joined by spaces. */
async function read(line: string): Promise<string> {
  const invocation = await parseCommandLine(line.split(' '));
  if ('text' in invocation) throw new Error(invocation.text);

  const run = vi.spyOn(invocation.command, 'run').mockResolvedValue(0);
  await invocation.run();
  const [args = {}] = run.mock.calls[0] ?? [];
  run.mockRestore();
  return Object.values(args).flat().join(' ').trim();
}

it.each(['ls', 'get', 'stat', 'watch', 'sizes', 'export', 'acl', 'check'])(
  'zkw %s reads a suffix as the path, unless one follows',
  async (name) => {
    expect(await read(`${name} h:1/a/b`)).toBe('h:1 /a/b');
    expect(await read(`${name} prod/a/`)).toBe('prod /a');
    expect(await read(`${name} h:1/a /b`)).toBe('h:1/a /b');
  },
);

it.each([
  ['ls prod:/a', 'prod /a'],
  ['ls h:1/', 'h:1 /'],
  ['ls zk://h:1', 'zk://h:1 /'],
  ['ls zk://[::1]:1/a', 'zk://[::1]:1 /a'],
  ['ls h:1/a,i:1/a', 'h:1,i:1 /a'],
  ['ls h:1/rs/node,16020', 'h:1 /rs/node,16020'],
  ['ls -server h:1/a', 'h:1 /a'],
  ['ls zk2:2181/solr', 'zk2:2181/solr /'],
  ['getAcl h:1/a', 'h:1 /a'],
  ['undo h:1/a', 'h:1/a'],
  ['rm h:1/a /ab', 'h:1/a /ab'],
  ['rm prod -', 'prod -'],
])('reads zkw %s as %s', async (line, args) => {
  expect(await read(line)).toBe(args);
});

it.each([
  ['rm -r h:1/a', 'rm --recursive h:1 /a'],
  ['rm h:1/a --dry-run', 'rm --dry-run h:1 /a'],
  ['find prod/a --name x*', "find '--name=x*' prod /a"],
  ['set h:1/a new', 'set h:1 /a new'],
  ['set h:1/a -- -x', 'set -- h:1 /a -x'],
  ['create h:1/a', 'create h:1 /a'],
  ['mkdir h:1/a', 'create h:1 /a'],
  ['quota h:1/a none', 'quota h:1 /a none'],
  ['replace h:1/a --text x /y', 'replace --text=x h:1 /a /y'],
  ['acl h:1/a world:anyone:r', 'acl h:1 /a world:anyone:r'],
  ['acl h:1/a --remove world:anyone', 'acl --remove=world:anyone h:1 /a'],
  ['import a.yaml h:1/a', 'import a.yaml h:1 /a'],
  ['mv h:1/a /b', 'mv h:1 /a /b'],
  ['mv h:1/a h:1/b', 'mv h:1 /a /b'],
  ['cp h:1/a prod/b', 'cp h:1 /a prod /b'],
  ['cp h:1 /a i:1/b', 'cp h:1 /a i:1 /b'],
])('corrects zkw %s to zkw %s', async (line, corrected) => {
  await expect(read(line)).rejects.toThrow(`: zkw ${corrected}`);
  await expect(read(corrected.replaceAll("'", ''))).resolves.toContain(' /a');
});

it('keeps the chroot in ZKW_SERVER, which needs no port', async () => {
  vi.stubEnv('ZKW_SERVER', 'h/a');
  expect(await read('ls')).toBe('h/a /');
  expect(await read('rm -')).toBe('h/a -');
  for (const name of ['h/a', 'prod/a', 'i:1', '[::1]:1/a']) {
    expect(await resolveEnsemble(name, { rate: 'auto' })).toMatchObject({ name });
  }
});

it.each(['kafka/brokers', 'kafka', 'services/web:80', 'a,b', '[::1]'])(
  'does not take %s for a host while ZKW_SERVER is set',
  async (word) => {
    vi.stubEnv('ZKW_SERVER', 'h:1');
    const hint = `Did you mean /${word}?`;
    await expect(read(`ls ${word}`)).rejects.toThrow(hint);
    await expect(read(`set ${word} value`)).rejects.toThrow(hint);
    await expect(parseRegistryArgument(word)).rejects.toThrow(hint);
    // Every connection takes this way, including those of completion, cp and diff.
    await expect(resolveEnsemble(word, { rate: 'auto' })).rejects.toThrow(hint);
  },
);
