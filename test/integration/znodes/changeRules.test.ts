/**
 * Tests the bulk writers against the safety rules, on a real server. An everyday run has each rule once
 * per front end, and `npm run test:long` with every writer that it applies to. Both test every source
 * of a value against the mistakes that its input can have.
 */

import { isUtf8 } from 'node:buffer';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { UndoFiles } from '../../../src/services/znodes/undo/undoFiles';
import { OpCode } from '../../../src/zk/wire/protocol';
import { clickHouseTree, solrState, solrTree, type FixtureTree } from '../../fixtures/applications';
import { effort } from '../../tools/vitest/long';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, path, until } from '../engineSupport';
import {
  ANN,
  BOB,
  connectWitnesses,
  parseAcl,
  Scene,
  type Tree,
  type Witnesses,
} from './changeScene';
import {
  TARGET_NAME,
  undoLast,
  WRITERS,
  zkwAs,
  type BulkWriter,
  type Operation,
} from './changeWriters';
import { VALUE_SOURCES } from './valueSources';

interface Rule {
  readonly title: string;
  /** The rule applies to every writer that supports this operation. */
  readonly operation: Operation;
  /** Limits the rule to writers with these inputs, if it makes no sense for the others. */
  readonly inputs?: readonly BulkWriter['input'][];
  readonly frontend?: BulkWriter['frontend'];
  check(run: Run, writer: BulkWriter): Promise<void>;
}

/** Builds both trees and runs the writer to make the target match the source. */
type Run = (source: Tree, target: Tree) => ReturnType<BulkWriter['run']>;

const SOURCES: readonly BulkWriter['input'][] = ['file', 'folder', 'subtree'];
const WITH_ACLS: readonly BulkWriter['input'][] = [...SOURCES, 'journal'];
/** Ann can use it, but without ADMIN she sees both hashes masked. */
const SHARED = [`${BOB}:cdrwa`, `${ANN}:cdrw`];
const PRIVATE = [`${ANN}:cdrwa`];
/** This ACL revokes no access, so it needs no consent. */
const BY_ADDRESS = ['world:anyone:cdrwa', 'ip:127.0.0.1:cdrwa'];

let server: ZkServer;
let witnesses: Witnesses;
let scene: Scene;

beforeAll(async () => {
  server = await emptyServer();
  witnesses = await connectWitnesses(server.connectString);
});
afterAll(closeAll);
beforeEach(() => {
  scene = new Scene(server.connectString, witnesses);
});
afterEach(() => {
  vi.restoreAllMocks();
  scene.dispose();
});

const toTree = (fixture: FixtureTree): Tree => ({ '': '', ...Object.fromEntries(fixture) });

/** The smallest source and target that need each operation. */
const CHANGES: Record<Operation, readonly [source: Tree, target: Tree]> = {
  create: [{ '': '', '/a': 'new' }, { '': '' }],
  overwrite: [
    { '': '', '/a': 'new' },
    { '': '', '/a': 'old' },
  ],
  delete: [{ '': '' }, { '': '', '/a': 'old' }],
  setAcl: [{ '': ['', ...BY_ADDRESS] }, { '': '' }],
};
const OPERATIONS = Object.keys(CHANGES) as Operation[];

const UNKNOWN_IS_NOT_ABSENT: readonly Rule[] = [
  {
    title: 'keeps znodes that the source could not read',
    operation: 'overwrite',
    inputs: SOURCES,
    async check(run) {
      const kept = { '/closed': 'kept', '/closed/child': 'kept' };
      const closed = { '/closed': ['x', `${BOB}:cdrwa`], '/closed/child': 'x' } as const;
      await run({ '': '', '/a': 'new', ...closed }, { '': '', '/a': 'old', ...kept });
      expect(await scene.read()).toMatchObject(kept);
      expect(await scene.read(scene.source)).toMatchObject(closed);
    },
  },
  ...Object.entries({
    'an empty file': () => '',
    'an export without its closing line': (text: string) => text.replace(/# Read up to.*\n/, ''),
    'an export cut inside a value': (text: string) => text.slice(0, text.indexOf('30000') + 2),
  }).map(([what, edit]): Rule => ({
    title: `refuses ${what}, even when forced`,
    operation: 'delete',
    inputs: ['file'],
    async check(run) {
      Object.assign(scene, { editExport: edit, accepts: ['force'] });
      const target = { '': '', '/a': 'timeout=1', '/b': 'b' };
      const { before } = await run({ '': '', '/a': 'timeout=30000', '/b': 'b' }, target);
      expect(before).toMatch(/no znodes|truncated|incomplete/);
      expect(await scene.read()).toEqual(target);
    },
  })),
  ...[false, true].map((isForced): Rule => ({
    title: `deletes with a handwritten file ${isForced ? 'when' : 'only when'} that is confirmed`,
    operation: 'delete',
    inputs: ['file'],
    async check(run) {
      scene.editExport = () => '/a: a\n';
      scene.accepts = isForced ? ['force'] : ['allow-data-loss'];
      const { before } = await run({ '': '' }, { '': '', '/a': 'a', '/b': 'b' });
      expect(before).toContain('cannot be checked for completeness');
      expect('/b' in (await scene.read())).toBe(!isForced);
    },
  })),
];

const ACCESS_NEVER_WIDENS: readonly Rule[] = [
  {
    title: 'restricts a znode whose ACL is masked, and warns first',
    operation: 'create',
    inputs: [...WITH_ACLS, 'version'],
    async check(run) {
      // A move needs that, because it locks the other user out.
      scene.accepts = ['force'];
      const { before } = await run({ '': '', '/secret': ['hunter2', ...SHARED] }, { '': '' });
      expect(before).toMatch(/ACL for \S*\/secret is partly hidden/);
      expect(await scene.read()).toEqual({ '': '', '/secret': ['hunter2', ...PRIVATE] });
    },
  },
  {
    title: 'refuses a masked ACL if there is no user to restrict it to',
    operation: 'create',
    inputs: [...WITH_ACLS, 'version'],
    async check(run) {
      scene.login = undefined;
      const source = { '': '', '/readOnly': ['x', `${BOB}:cdrwa`, 'world:anyone:r'] } as const;
      const { before } = await run(source, { '': '' });
      expect(before).toMatch(/readOnly: part of its ACL is hidden/);
      expect(await scene.read()).toEqual({ '': '' });
    },
  },
  {
    title: 'does not write a protected value into an open znode',
    operation: 'overwrite',
    inputs: WITH_ACLS,
    async check(run) {
      const source = { '': '', '/a': 'new', '/secret': ['hunter2', ...SHARED] } as const;
      const { before } = await run(source, { '': '', '/a': 'old', '/secret': 'public' });
      expect(before).toMatch(/secret: the new value is protected/);
      expect(await scene.readAnonymously(`${scene.target}/secret`)).toBe('public');
    },
  },
  {
    title: 'warns first when an ACL grants more access',
    operation: 'setAcl',
    async check(run, writer) {
      const target = { '': ['', ...PRIVATE] } as const;
      const { before } = await run({ '': '' }, target);
      expect(before).toMatch(/Access granted on \S+: Anyone/);
      // A script shows no dialog, so an import also needs --force.
      const isStopped = writer.frontend === 'zkw' && writer.input !== 'journal';
      expect(await scene.read()).toEqual(isStopped ? target : { '': '' });
    },
  },
  {
    title: 'warns first when an ACL takes access from others',
    operation: 'setAcl',
    async check(run, writer) {
      scene.newAcl = ['ip:127.0.0.1:cdrwa'];
      const source = { '': ['', ...scene.newAcl] } as const;
      const { before } = await run(source, { '': '' });
      expect(before).toMatch(/Access revoked on \S+: Anyone \(all permissions\)/);
      const isStopped = writer.frontend === 'zkw' && writer.input !== 'journal';
      expect(await scene.read()).toEqual(isStopped ? { '': '' } : source);
    },
  },
  {
    title: 'reproduces a read-only parent with its children',
    operation: 'create',
    inputs: ['file', 'folder'],
    async check(run) {
      const source = {
        '': '',
        '/ro': ['', 'world:anyone:r'],
        '/ro/z': ['h', 'world:anyone:r'],
      } as const;
      scene.login = undefined;
      await run(source, { '': '' });
      expect(await scene.read()).toEqual(source);
    },
  },
  {
    title: 'reproduces a parent whose ACL denies new children',
    operation: 'create',
    inputs: WITH_ACLS,
    async check(run) {
      const source = { '': '', '/full': ['', 'world:anyone:dr'], '/full/z': 'h' } as const;
      await run(source, { '': '' });
      expect(await scene.read()).toEqual(source);
    },
  },
  {
    title: 'gives a znode without an ACL its parent’s ACL',
    operation: 'create',
    inputs: ['file'],
    async check(run) {
      scene.editExport = () => '/a/b: x\n';
      await run({ '': '' }, { '': ['', ...PRIVATE] });
      expect(await scene.read()).toMatchObject({
        '/a': ['', ...PRIVATE],
        '/a/b': ['x', ...PRIVATE],
      });
    },
  },
];

const WRITE_OPCODES: readonly unknown[] = [
  OpCode.create,
  OpCode.create2,
  OpCode.setData,
  OpCode.setACL,
  OpCode.multi,
];

const UNDO_KEEPS_ITS_PROMISE: readonly Rule[] = [
  ...OPERATIONS.map((operation): Rule => ({
    title: `undoes a promised ${operation} exactly`,
    operation,
    inputs: ['file', 'folder', 'subtree', 'selection', 'version'],
    async check(run, { frontend }) {
      scene.newAcl = BY_ADDRESS;
      const [source, target] = CHANGES[operation];
      expect(await run(source, target)).toMatchObject({ promisedUndo: true });
      expect(await scene.read()).toEqual(source);
      await undoLast(scene, frontend);
      expect([await scene.read(scene.source), await scene.read()]).toEqual([source, target]);
    },
  })),
  ...(['create', 'overwrite', 'setAcl'] as const).map((operation): Rule => ({
    title: `does not undo another client’s write after its own ${operation} was lost`,
    operation,
    inputs: ['file', 'subtree', 'selection', 'version'],
    async check(run, { frontend }) {
      const proxy = await startProxy(server);
      const { admin } = witnesses;
      let rival: Promise<unknown> | undefined;
      const at = path(`${scene.target}/a`);
      const writeAsRival = {
        create: () => admin.create(at, bytes('theirs')),
        overwrite: () => admin.setData(at, bytes('theirs'), 0),
        setAcl: () => admin.setAcl(scene.target, parseAcl([...PRIVATE]), 0),
      }[operation];
      Object.assign(scene, { address: proxy.connectString, newAcl: BY_ADDRESS });
      proxy.onRequest = ({ type }) => {
        if (rival || !WRITE_OPCODES.includes(type)) return;
        proxy.cutAll();
        rival = writeAsRival();
      };

      try {
        await run(...CHANGES[operation]);
        expect(rival).toBeDefined();
        await rival;
        const theirs = await scene.read();
        await until('the sessions are back', () =>
          scene.sessions.all().every(({ client }) => client.state.kind === 'connected'),
        );
        await undoLast(scene, frontend);
        expect(await scene.read()).toEqual(theirs);
      } finally {
        for (const { id } of scene.sessions.all()) await scene.sessions.close(id);
        proxy.stop();
      }
    },
  })),
  {
    title: 'does not promise to undo a deletion without CREATE permission',
    operation: 'delete',
    inputs: ['file', 'folder', 'subtree', 'selection'],
    async check(run) {
      const top = { '': ['', 'world:anyone:dr'] } as const;
      expect(await run(top, { ...top, '/a': 'old' })).toMatchObject({ promisedUndo: false });
    },
  },
  {
    title: 'does not promise to undo an ACL change that locks the user out',
    operation: 'setAcl',
    inputs: ['file', 'folder', 'subtree', 'selection'],
    async check(run) {
      scene.newAcl = ['world:anyone:r'];
      const { before, promisedUndo } = await run({ '': ['', 'world:anyone:r'] }, { '': '' });
      expect([before, promisedUndo]).toEqual([
        expect.stringContaining('Nobody but a superuser'),
        false,
      ]);
    },
  },
  {
    title: 'keeps a childless znode’s sequence counter in a move, and else warns that it is lost',
    operation: 'create',
    inputs: SOURCES,
    async check(_, writer) {
      await scene.build(scene.source, { '': '', '/blocks': '', '/blocks/gone': '' });
      await scene.build(scene.target, { '': '' });
      await witnesses.admin.delete(path(`${scene.source}/blocks/gone`), -1);
      const { before } = await writer.run(scene);
      const isMove = !(await witnesses.admin.exists(path(scene.source)));
      const copy = await witnesses.admin.exists(path(`${scene.target}/blocks`));
      expect({
        warns: /counters are not preserved under \S*\/blocks\./.test(before),
        keeps: (copy?.cversion ?? 0) > 0,
      }).toEqual({ warns: !isMove, keeps: isMove });
    },
  },
  ...OPERATIONS.map((operation): Rule => ({
    title: `does not ${operation} if the journal cannot be written`,
    operation,
    async check(run) {
      scene.newAcl = BY_ADDRESS;
      scene.onReady = () =>
        void vi.spyOn(UndoFiles.prototype, 'begin').mockResolvedValue(undefined);
      const [source, target] = CHANGES[operation];
      expect((await run(source, target)).before).toContain('undo journal could not be written');
      expect(await scene.read()).toEqual(target);
    },
  })),
];

const TARGET_IS_CLEAR: readonly Rule[] = OPERATIONS.flatMap((operation): Rule[] => [
  {
    title: `names the target before a ${operation}`,
    operation,
    async check(run, { frontend }) {
      scene.newAcl = BY_ADDRESS;
      const { before } = await run(...CHANGES[operation]);
      expect(before).toContain(
        frontend === 'zkw' ? `\t${scene.target}` : `${TARGET_NAME} (production): `,
      );
    },
  },
  {
    title: `does not ${operation} on a read-only connection`,
    operation,
    frontend: 'window',
    async check(run) {
      Object.assign(scene, { isWritable: false, newAcl: BY_ADDRESS });
      const [source, target] = CHANGES[operation];
      expect((await run(source, target)).before).toContain('is read-only');
      expect(await scene.read()).toEqual(target);
    },
  },
]);

const SOLR = toTree(solrTree(''));
const STATE = '/collections/products/state.json';
const { [STATE]: _, ...SOLR_WITHOUT_STATE } = SOLR;
const HAZARDS: readonly (readonly [
  string,
  Operation,
  source: Tree,
  target: Tree,
  warning: RegExp,
])[] = [
  ['deleting a Solr state.json', 'delete', SOLR_WITHOUT_STATE, SOLR, /erase the indexes/],
  [
    'dropping a Solr replica',
    'overwrite',
    { ...SOLR, [STATE]: solrState('products', ['core_node1']) },
    SOLR,
    /erase the index of every replica/,
  ],
  [
    're-creating a ClickHouse table',
    'create',
    toTree(clickHouseTree('/t')),
    { '': '' },
    /restore-replica/,
  ],
];

const GUARDS: readonly Rule[] = HAZARDS.flatMap(
  ([what, operation, source, target, warning]): Rule[] => [
    {
      title: `stops before ${what}, even when forced`,
      operation,
      // Created one by one, the first znodes of a table are harmless, and are written.
      ...(operation === 'create' && { inputs: WITH_ACLS }),
      async check(run) {
        scene.accepts = ['force'];
        const { before } = await run(source, target);
        expect(before).toMatch(warning);
        expect(before).toContain('Undo restores values, but not versions');
        expect(await scene.read()).toEqual(target);
      },
    },
    {
      title: `allows ${what} once the loss is accepted`,
      operation,
      async check(run) {
        scene.accepts = ['allow-data-loss'];
        await run(source, target);
        expect(await scene.read()).toEqual(source);
      },
    },
  ],
);

const RULES = [
  ...UNKNOWN_IS_NOT_ABSENT,
  ...ACCESS_NEVER_WIDENS,
  ...UNDO_KEEPS_ITS_PROMISE,
  ...TARGET_IS_CLEAR,
  ...GUARDS,
];

const appliesTo = (writer: BulkWriter, { operation, inputs, frontend }: Rule): boolean =>
  writer.operations.includes(operation) &&
  (inputs?.includes(writer.input) ?? true) &&
  (frontend ?? writer.frontend) === writer.frontend;

const rulesOf = new Map(WRITERS.map((writer) => [writer, [] as Rule[]]));
const countRules = (writer: BulkWriter): number => rulesOf.get(writer)?.length ?? 0;
for (const rule of RULES) {
  for (const frontend of ['window', 'zkw']) {
    const writers = WRITERS.filter(
      (writer) => writer.frontend === frontend && appliesTo(writer, rule),
    );
    // The writer with the fewest rules goes next, so that every writer gets some.
    const next = writers.toSorted((a, b) => countRules(a) - countRules(b)).slice(0, 1);
    for (const writer of effort(next, writers)) rulesOf.get(writer)?.push(rule);
  }
}

describe.each(WRITERS)('$name', (writer) => {
  const run: Run = async (source, target) => {
    await scene.build(scene.source, source);
    await scene.build(scene.target, target);
    return writer.run(scene);
  };

  for (const rule of rulesOf.get(writer) ?? []) test(rule.title, () => rule.check(run, writer));
});

const OLD = bytes('port=8080');
const wide = (value: string): Buffer => Buffer.from(`\ufeff${value}`, 'utf16le');
const ERASES = /input is empty, so this erases the value of \S+\/a\./;
const IS_WIDE = /input for \S+\/a is UTF-16/;

/** New values, the value that each replaces, and the warning that it needs from a file or pipe. */
const INPUTS: readonly (readonly [string, Uint8Array, Uint8Array | undefined, RegExp?])[] = [
  ['nothing', bytes(''), OLD, ERASES],
  ['a line break', bytes('\r\n'), OLD, ERASES],
  ['the spaces between unset variables', bytes(`${' '.repeat(20)}\n`), OLD, ERASES],
  ['a byte order mark alone', bytes('\ufeff'), OLD, ERASES],
  ['an empty UTF-16 file over UTF-16', wide('\r\n'), wide('port=8080'), ERASES],
  ['UTF-16', wide('port=9090'), OLD, IS_WIDE],
  ['UTF-16 in a new znode', wide('port=9090').swap16(), undefined, IS_WIDE],
  ['UTF-16 over UTF-16', wide('port=9090'), wide('port=8080')],
  ['nothing in a new znode', bytes(''), undefined],
  ['nothing over a line break', bytes(''), bytes('\n')],
  ['a binary zero', Buffer.alloc(4), Buffer.from([0, 0, 0, 7])],
];

describe.each(VALUE_SOURCES)('$name', (source) => {
  const read = async (): Promise<Buffer | undefined> => {
    const at = path(`${scene.target}/a`);
    const { admin } = witnesses;
    return (await admin.exists(at)) && Buffer.from((await admin.getData(at)).data);
  };

  for (const [what, data, old, mistake] of INPUTS) {
    if (!source.operations.includes(old ? 'overwrite' : 'create')) continue;
    if (source.kind === 'typed' && !isUtf8(data)) continue;

    const warning = source.kind === 'raw' ? mistake : undefined;
    test(`stores ${what} ${warning ? 'only with consent' : 'without a warning'}`, async () => {
      for (const [top, value] of [
        [scene.source, data],
        [scene.target, old],
      ] as const) {
        await scene.build(top, { '': '' });
        if (value) await witnesses.admin.create(path(`${top}/a`), value);
      }

      if (warning) {
        expect(await source.write(scene, data)).toMatch(warning);
        expect(await read()).toEqual(old && Buffer.from(old));
        scene.accepts = ['force'];
      }

      const shown = await source.write(scene, data);
      expect(await read(), shown).toEqual(Buffer.from(data));
    });
  }
});

test('zkw set --encode judges its input, and not the encoded value', async () => {
  const at = path(`${scene.target}/a`);
  await scene.build(scene.target, { '': '' });
  await witnesses.admin.create(at, gzipSync(OLD));
  const file = join(scene.folder, 'empty');
  writeFileSync(file, '');
  const { stderr } = await zkwAs(scene, 'set', scene.address, at, '--encode', '--file', file);
  expect(stderr).toMatch(ERASES);
  expect(String(gunzipSync((await witnesses.admin.getData(at)).data))).toBe('port=8080');
});

describe('the list of writers', () => {
  const project = join(import.meta.dirname, '../../..');
  const sources = readdirSync(join(project, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => `src/${file}`);
  const filesWith = (pattern: RegExp): string[] =>
    sources.filter((file) => pattern.test(readFileSync(join(project, file), 'utf8'))).sort();

  test('includes every module that uses the pipeline', () => {
    // These write one znode. The value sources above, zkwWrites and editZnodes cover them.
    const single = [
      'src/cli/znodes/create.ts',
      'src/cli/znodes/set.ts',
      'src/ui/znodes/edit/acl.ts',
      'src/ui/znodes/documents/save.ts',
      'src/ui/znodes/documents/loadValue.ts',
      // This one plans its writes as zkw import does. zkwActing.test.ts covers the rest.
      'src/cli/znodes/replace.ts',
      // These need a transaction log. pastEdit.test.ts and eventModel.test.ts cover their planner.
      'src/cli/znodes/undoEvent.ts',
      'src/ui/znodes/history/undoEvent.ts',
    ];
    const modules = [...new Set([...WRITERS.map(({ module }) => module), ...single])].sort();
    expect(
      filesWith(/new (?:ChangeFlow|SingleWrite)\(|(?<!function )\brun(?:Change|Write)\(/),
    ).toEqual(modules);
  });
});
