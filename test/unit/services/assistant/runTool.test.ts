import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Level } from '../../../../src/services/assistant/accessLevel';
import { runTool } from '../../../../src/services/assistant/runTool';
import type {
  ToolConnection,
  ToolInput,
  ToolSource,
} from '../../../../src/services/assistant/tool';
import type { ToolName } from '../../../../src/services/assistant/toolNames';
import { TOOLS } from '../../../../src/services/assistant/tools';
import { JAVA_INTEGER } from '../../../fixtures/javaValues';
import { bytes, path } from '../../../integration/engineSupport';
import { useSandbox } from '../znodes/changes/sandbox';

const race = useSandbox();
const create = (at: string) => race.theirs.create(path(at), bytes(''));
const uses = { now: 0, most: 0 };

function call(name: ToolName, input: ToolInput, level: Level = 'values'): Promise<string> {
  const client = race.theirs;
  const source: ToolSource = {
    level,
    session: { client, options: { connectString: 'sandbox' }, createExtraClient: () => client },
    rateLimiter: race.ours.rateLimiter(),
    decodeRules: [],
    usageFolder: '',
    getSampler: () => Promise.resolve(undefined),
    findPrometheus: () => Promise.resolve(undefined),
  };
  const use: ToolConnection['use'] = (task) => {
    uses.most = Math.max(uses.most, ++uses.now);
    return task(source).finally(() => uses.now--);
  };

  const connection = {
    id: 'dev',
    name: 'Dev',
    level,
    explainGrant: (to: Level) => `Allow ${to}.`,
    use,
  };
  return runTool(TOOLS[name], input, () => [connection], new AbortController().signal);
}

const ask = async (...args: Parameters<typeof call>) =>
  JSON.parse(await call(...args)) as Record<string, unknown>;
const LOCAL_ONLY = { acl: [{ scheme: 'ip', id: '127.0.0.1', permissions: 31 }] };

describe('credentials in names', () => {
  const list = (level?: Level) => call('zookeeper_list_znodes', { path: '/' }, level);
  const find = (text: string) => call('zookeeper_find_znodes', { path: '/', text });

  it.each([
    'dubbo://admin:S3cret@10.0.0.5:20880/Pay',
    'dubbo://admin:x/S3cret@10.0.0.5:20880/Pay',
    'dubbo://admin:S3cret?x@10.0.0.5:20880/Pay',
    'dubbo://10.0.0.5:20880/Pay?token=a S3cret&token=b',
    `registry://zk/R?export=${encodeURIComponent('dubbo://h/Pay?password=S3cret')}`,
  ])('are hidden below the level protected in %s', async (url) => {
    const name = encodeURIComponent(url);
    await create(`/${name}`);
    await create(`/${name}/child`);
    expect(await list()).not.toContain('S3cret');
    expect(await call('zookeeper_measure_subtrees', { depth: 2 })).not.toContain('S3cret');
    expect(await find('child')).toMatch(/^(?!.*S3cret).*\/child"/);
    expect(await find('S3c')).toContain('"matches":[]');
    expect(await list('protected')).toContain(name);
  });

  it('leave the rest of a name searchable, and other names usable as paths', async () => {
    const plain = encodeURIComponent('dubbo://10.0.0.6:20880/Pay?side=provider&anyhost');
    await create(`/${plain}`);
    await create(`/${encodeURIComponent('dubbo://admin:pw@10.0.0.5:20880/Pay?token=t')}`);
    expect(JSON.parse(await find(':20880/pay'))).toMatchObject({
      matches: [{ path: `/${plain}` }, { path: '/dubbo://10.0.0.5:20880/Pay?token=•••', text: '' }],
    });
  });
});

it('shows the fields of a Java object only at a level that allows its value', async () => {
  await race.theirs.create(path('/limit'), JAVA_INTEGER, LOCAL_ONLY);
  const callBoth = (level: Level) =>
    Promise.all([
      call('zookeeper_read_znode', { path: '/limit' }, level),
      call('zookeeper_find_znodes', { path: '/limit', text: '200' }, level),
    ]);
  for (const text of await callBoth('protected')) expect(text).toContain('value = 200');
  for (const text of await callBoth('values')) expect(text).not.toContain('value = 200');
});

it('makes invisible characters visible to the model, without changing the data', async () => {
  const value = 'a\u202eb\u{e0041}';
  await race.theirs.create(path('/note'), bytes(value));
  const text = await call('zookeeper_read_znode', { path: '/note' });
  expect(text).toContain('"a\\u202eb\\udb40\\udc41"');
  expect(JSON.parse(text)).toMatchObject({ data: value });
});

it('keeps a finding’s remedy apart from the text that quotes the server', async () => {
  await race.theirs.create(path('/large'), bytes('x'.repeat(1_000_000)));
  const { findings, ...rest } = JSON.parse(await call('zookeeper_check_ensemble', {})) as {
    findings: { title: string; detail: string; remedy: { text: string }[] }[];
  };
  const [step] = findings[0]?.remedy ?? [];
  expect(step?.text).toBeTypeOf('string');
  expect(rest).toMatchObject({ answer: findings[0]?.title, nextStep: step });
  expect(findings[0]?.detail).not.toContain(step?.text);
});

it('checks an ensemble with only the values that the access level allows', async () => {
  for (const at of ['/db', '/db/members']) await create(at);
  await race.theirs.create(path('/db/initialize'), bytes('1'));
  await race.theirs.create(path('/db/config'), bytes('{"pause":true}'), LOCAL_ONLY);
  const findRules = async (level: Level): Promise<string[]> => {
    const text = await call('zookeeper_check_ensemble', {}, level);
    return (JSON.parse(text) as { findings: { rule: string }[] }).findings.map(({ rule }) => rule);
  };

  expect(await findRules('values')).not.toContain('paused');
  expect(await findRules('protected')).toContain('paused');
  expect(await call('zookeeper_check_ensemble', {})).toMatch(
    /^{"hidden":"[^"]*\/db\/config[^"]*Allow protected\. /,
  );
  expect(await ask('zookeeper_check_ensemble', {}, 'protected')).not.toHaveProperty('hidden');
});

it('answers many parallel calls, four at a time', async () => {
  const calls = Array.from({ length: 100 }, () => call('zookeeper_list_znodes', { path: '/' }));
  expect(new Set(await Promise.all(calls)).size).toBe(1);
  expect(uses.most).toBe(4);
});

it('asks for no access that a check does not need', async () => {
  await race.theirs.create(path('/note'), bytes('text'));
  expect(await ask('zookeeper_check_ensemble', {}, 'names')).not.toHaveProperty('hidden');
});

it('searches the values that it would show, and reveals nothing about the others', async () => {
  await race.theirs.create(path('/open'), bytes('a=1\nurl=jdbc:h2'));
  await race.theirs.create(path('/closed'), bytes('jdbc:S3cret'), LOCAL_ONLY);
  const find = (text: string, level?: Level) => ask('zookeeper_find_znodes', { text }, level);
  expect((await find('jdbc'))['matches']).toEqual([
    { path: '/open', line: 2, text: 'url=jdbc:h2' },
  ]);
  expect(await find('S3c')).toEqual(await find('S4c'));
  expect(await find('jdbc', 'names')).toMatchObject({
    hidden:
      'Only names were searched, not values. Allow values. Tell the user that this level includes secrets that no ACL protects.',
    matches: [],
  });
  expect((await find('jdbc', 'protected'))['matches']).toHaveLength(2);
});

it('searches the text in binary values by the same rules', async () => {
  await race.theirs.create(path('/open'), bytes('\0jdbc:h2\0'));
  await race.theirs.create(path('/closed'), bytes('\0jdbc:S3cret\0'), LOCAL_ONLY);
  const find = (text: string, level?: Level) => ask('zookeeper_find_znodes', { text }, level);
  expect((await find('jdbc'))['matches']).toEqual([{ path: '/open', line: 1, text: 'jdbc:h2' }]);
  expect(await find('S3c')).toEqual(await find('S4c'));
  expect((await find('jdbc', 'names'))['matches']).toEqual([]);
});

it.each(['zookeeper_list_znodes', 'zookeeper_find_znodes'] as const)(
  '%s says so exactly when it cuts its result off',
  async (name) => {
    await create('/many');
    await Promise.all(Array.from({ length: 100 }, (_, at) => create(`/many/item${at}`)));
    const input = { path: '/many', text: 'item' };
    expect(await ask(name, input, 'protected')).not.toHaveProperty('cutOff');
    await create('/many/item100');
    expect(await call(name, input, 'protected')).toMatch(/^{"cutOff":/);
  },
);

describe.each(['zookeeper_measure_subtrees', 'zookeeper_find_znodes'] as const)('%s', (name) => {
  it('names the subtrees that it may not list', async () => {
    const acl = [{ scheme: 'ip', id: '203.0.113.1', permissions: 31 }];
    await race.theirs.create(path('/closed'), bytes(''), { acl });
    expect(String((await ask(name, { text: 'x' }))['warnings'])).toContain('1, including /closed');
  });

  it('says when its time ran out', async () => {
    const now = performance.now.bind(performance);
    let skippedMs = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + skippedMs);
    onTestFinished(() => clock.mockRestore());
    const rateLimiter = race.ours.rateLimiter();
    const forEach = rateLimiter.forEach.bind(rateLimiter);
    rateLimiter.forEach = (...args) => {
      skippedMs = 46_000;
      return forEach(...args);
    };

    vi.spyOn(race.ours, 'rateLimiter').mockReturnValueOnce(rateLimiter);
    expect((await ask(name, { text: 'x' }))['cutOff']).toMatch(/^Time ran out/);
  });
});
