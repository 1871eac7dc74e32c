import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger';
import { Random } from '../../../src/base/random';
import { OPEN_ACL } from '../../../src/domain/znodes/acl';
import { childPath, parentPath, type ZPath } from '../../../src/domain/znodes/path';
import { versionOf, type ValueVersion } from '../../../src/domain/znodes/stat';
import { readTree } from '../../../src/services/znodes/subtree/readTree';
import { CreatedModes, type UndoStore } from '../../../src/services/znodes/undo/journal';
import { UndoFiles } from '../../../src/services/znodes/undo/undoFiles';
import { Canceled, type Prompter } from '../../../src/ui/shared/prompts/prompter';
import { deleteZnodes } from '../../../src/ui/shared/znodes/deleteZnodes';
import { SingleWrite } from '../../../src/ui/shared/znodes/runChange';
import { saveZnode } from '../../../src/ui/znodes/documents/save';
import { setAclRecursively } from '../../../src/ui/znodes/edit/acl';
import { copyZnodes } from '../../../src/ui/znodes/edit/copy';
import { createZnode, reviewDraft } from '../../../src/ui/znodes/edit/create';
import type { Creation } from '../../../src/ui/znodes/edit/creation';
import { undoChange } from '../../../src/ui/znodes/edit/undo';
import type { TransactionStep, ZkClient } from '../../../src/zk/api/client';
import { RateLimiter } from '../../../src/zk/api/rateLimiter';
import { Writer } from '../../../src/zk/api/writer';
import type { Session } from '../../../src/zk/sessions';
import { startKazoo } from '../../tools/oracles/kazoo.mjs';
import { effort, randomSeed } from '../../tools/vitest/long';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, connected, path, text } from '../engineSupport';
import { aclText, type CommandEffect, ShadowModel, type Written } from '../zk/shadowModel';

/**
 * Makes random edits through the functions behind the commands, while kazoo edits the same tree
 * between any two of our requests. Requests are serialized, so that a shadow model sees every write
 * in order. The simulated user accepts every preview but never agrees to overwrite.
 *
 * If kazoo re-creates a znode between our last read and our write, it gives it a different version.
 * Servers check only versions, so no client could prevent a write to a znode that came back with
 * the same version in those milliseconds.
 */
const EDITS = effort(500, 10_000);
const SEED = randomSeed();

const ROOT_OF_ALL = path('/edits');
const UNLIMITED = { rateLimiter: new RateLimiter({ perSecond: undefined }) };
const NAMES = ['a', 'b', 'c', 'd', 'e'];
const OTHER_ACL = [...OPEN_ACL, { scheme: 'ip', id: '127.0.0.1', permissions: 31 }];
const MAX_ZNODES = 60;
const DISTURBED = 0.1;

test(
  `${EDITS} random edits concurrent with kazoo (ZKW_SEED=${SEED})`,
  { timeout: 180_000 + EDITS * 200 },
  async () => {
    console.log(`ZKW_SEED=${SEED}`);
    const server = await emptyServer();
    const kazoo = await startKazoo(server.connectString);
    const { client } = await connected(server.connectString);
    const folder = mkdtempSync(join(tmpdir(), 'edits-'));
    const random = new Random(SEED);
    const shadow = new ShadowModel();
    let tokens = 0;
    let isDisturbed = true;
    let foreign = 0;

    const pickPath = (): ZPath => random.pick([...shadow.znodes.keys()]) ?? ROOT_OF_ALL;
    const newPath = (): ZPath => childPath(pickPath(), random.pick(NAMES) ?? 'a');
    const depthOf = (at: ZPath): number => at.split('/').length;

    /**
     * Performs one random write with kazoo.
     * @param isExact whether a re-created znode may end up with its old version
     */
    async function disturb(isExact: boolean): Promise<void> {
      const at = pickPath();
      const data = `k${tokens++}`;
      const isLeaf = shadow.childrenOf(at).length === 0 && at !== ROOT_OF_ALL;
      foreign++;
      const make = async (where: ZPath): Promise<void> => {
        const last = shadow.lastVersions(where);
        await kazoo.create(where, data);
        shadow.apply({ type: 'create', path: where, data: bytes(data), acl: OPEN_ACL }, 'kazoo');
        if (isExact) return;
        for (let version = 0; version <= last.version; version++) {
          await kazoo.set(where, data);
          shadow.apply({ type: 'setData', path: where, data: bytes(data), version }, 'kazoo');
        }

        for (let aversion = 0; aversion <= last.aversion; aversion++) {
          await kazoo.setAcl(where, 'open');
          shadow.apply({ type: 'setAcl', path: where, acl: OPEN_ACL }, 'kazoo');
        }
      };

      switch (random.below(6)) {
        case 0: {
          const fresh = newPath();
          if (!shadow.znodes.has(fresh) && depthOf(fresh) < 6) await make(fresh);
          return;
        }
        case 1:
        case 2: {
          if (!isLeaf) return;
          await kazoo.delete(at);
          shadow.apply({ type: 'delete', path: at, version: -1 }, 'kazoo');
          if (random.below(2) === 0) await make(at);
          return;
        }
        case 3: {
          // Unique like the values: undo compares contents, and takes an ACL equal to ours for ours.
          const id = `10.${tokens >> 16}.${(tokens >> 8) & 255}.${tokens & 255}`;
          const acl = [
            { scheme: 'world', id: 'anyone', perms: 'cdrwa' },
            { scheme: 'ip', id, perms: 'cdrwa' },
          ];
          await kazoo.setAcl(at, acl);
          return shadow.apply({ type: 'setAcl', path: at, acl }, 'kazoo');
        }
        default:
          await kazoo.set(at, data);
          shadow.apply({ type: 'setData', path: at, data: bytes(data), version: -1 }, 'kazoo');
      }
    }

    /** Serializes our requests, and randomly inserts a kazoo write before each. */
    let line: Promise<unknown> = Promise.resolve();
    const inLine = <T>(send: () => Promise<T>): Promise<T> => {
      const mine = line.then(async () => {
        if (isDisturbed && random.next() < DISTURBED) await disturb(false);
        return send();
      });
      line = mine.catch(() => undefined);
      return mine;
    };

    const reading = async <T>(paths: readonly ZPath[], send: () => Promise<T>): Promise<T> =>
      inLine(async () => {
        const answer = await send();
        for (const at of paths) shadow.observe(at);
        return answer;
      });
    const writing = async <T>(
      steps: readonly Parameters<ShadowModel['apply']>[0][],
      send: () => Promise<T>,
    ): Promise<T> =>
      inLine(async () => {
        const answer = await send();
        for (const step of steps) shadow.apply(step, 'us');
        return answer;
      });
    const ours: ZkClient = Object.create(client, {
      exists: { value: (at: ZPath) => reading([at], () => client.exists(at)) },
      getData: { value: (at: ZPath) => reading([at], () => client.getData(at)) },
      getChildren: { value: (at: ZPath) => reading([at], () => client.getChildren(at)) },
      getAcl: { value: (at: ZPath) => reading([at], () => client.getAcl(at)) },
      readMany: {
        value: (steps: Parameters<ZkClient['readMany']>[0]) =>
          reading(
            steps.map((step) => step.path),
            () => client.readMany(steps),
          ),
      },
      create: {
        value: (...[at, data, options = {}]: Parameters<ZkClient['create']>) =>
          writing([{ type: 'create', path: at, data, acl: options.acl ?? OPEN_ACL }], () =>
            client.create(at, data, options),
          ),
      },
      setData: {
        value: (...[at, data, version]: Parameters<ZkClient['setData']>) =>
          writing([{ type: 'setData', path: at, data, version }], () =>
            client.setData(at, data, version),
          ),
      },
      delete: {
        value: (at: ZPath, version: number) =>
          writing([{ type: 'delete', path: at, version }], () => client.delete(at, version)),
      },
      setAcl: {
        value: (...[at, acl, version]: Parameters<ZkClient['setAcl']>) =>
          writing([{ type: 'setAcl', path: at, acl }], () => client.setAcl(at, acl, version)),
      },
      transaction: {
        value: (steps: readonly TransactionStep[]) =>
          inLine(async () => {
            const results = await client.transaction(steps);
            // The server appends a number to a sequential znode's name.
            shadow.applyTransaction(
              steps.map((step, index) => {
                const result = results[index];
                return result?.type === 'created' ? { ...step, path: result.path } : step;
              }),
            );
            return results;
          }),
      },
    }) as ZkClient;

    const session = {
      id: 'dev',
      client: ours,
      writer: new Writer('dev', ours, () => true),
      identity: undefined,
      cache: { peekChildren: () => undefined },
      options: { connectString: server.connectString },
    } as unknown as Session;
    const files = new UndoFiles({
      folder,
      isEnabled: () => true,
      log: silentLogger,
      bytesInTotal: 30_000,
    });
    const last = { record: '' };
    const undo: UndoStore = {
      bytesPerChange: files.bytesPerChange,
      list: (id) => files.list(id),
      read: (id) => files.read(id),
      remove: (id) => files.remove(id),
      undoAlone: (id, task) => files.undoAlone(id, task),
      begin: async (change) => {
        const writer = await files.begin(change);
        last.record = writer?.id ?? '';
        return writer;
      },
    };

    /** The simulated user accepts previews and types the required text, but never overwrites. */
    let typed = '';
    const agree = async (): Promise<boolean> => {
      shadow.consent();
      if (isDisturbed && random.below(4) === 0) await disturb(true);
      return true;
    };

    const ui: Prompter = {
      confirm: agree,
      decide: () => Promise.resolve(undefined),
      input: async ({ placeholder, validate }) => {
        const answer = placeholder ?? typed;
        if ((await validate?.(answer)) !== undefined) throw new Canceled();
        return answer;
      },
      progress: (_, task) => task(new AbortController().signal, () => undefined),
      notify: () => undefined,
      pick: () => Promise.reject(new Error('not asked')),
      pickMany: () => Promise.reject(new Error('not asked')),
      pickFile: () => Promise.reject(new Error('not asked')),
    };
    const ports = {
      sessions: { get: () => session, all: () => [session] },
      connections: { find: () => ({ name: 'Dev', production: false, keepUndo: true }) },
      undo,
      createdModes: new CreatedModes(),
      ui,
      nameOf: () => 'Dev',
      agrees: () => Promise.resolve(true),
      lastAcl: () => Promise.resolve(undefined),
      withProgress: <T>(
        _: string,
        task: (signal: AbortSignal, report: () => void) => Promise<T>,
      ) => {
        // Renaming a single znode needs no confirmation, so treat the value that was read as
        // accepted.
        if (shadow.consented.size === 0) shadow.consent();
        return task(new AbortController().signal, () => undefined);
      },
      perSecond: () => undefined,
      describeTime: () => 'now',
      compareWithJournaled: () => Promise.resolve(),
      follow: () => Promise.resolve(),
      signIn: () => Promise.resolve(false),
    };
    const toContext = (at: ZPath) => ({ session, path: at, target: { name: 'Dev' } });

    /** The simulated open documents, with the possibly stale values that they show. */
    const open = new Map<
      ZPath,
      { readonly base: ValueVersion; readonly data: Written | undefined }
    >();
    const undoable: { readonly id: string; readonly effect: CommandEffect }[] = [];
    const counts: Record<string, number> = {};
    let predicted = 0;

    const edits: Record<string, () => Promise<void>> = {
      create: async () => {
        const at = newPath();
        const parent = parentPath(at) ?? ROOT_OF_ALL;
        const data = bytes(`o${tokens++}`);
        if (shadow.znodes.size > MAX_ZNODES || depthOf(at) > 6) return;

        const draft = {
          name: at.slice(parent.length + 1),
          mode: 'persistent',
          data,
          acl: OPEN_ACL,
        };
        const flow = new SingleWrite('dev', ports);
        const creation = { flow, parent: toContext(parent), draft } as unknown as Creation;
        const review = await reviewDraft(creation);
        if (review.count > 0) await createZnode(creation, review);
      },
      open: async () => {
        const at = pickPath();
        const { stat } = await ours.getData(at);
        open.set(at, { base: versionOf(stat), data: shadow.znodes.get(at)?.data });
      },
      save: async () => {
        const at = random.pick([...open.keys()]);
        const shown = at && open.get(at);
        if (!at || !shown) return;
        shadow.startCommand([shown.data]);
        const outcome = await saveZnode(
          toContext(at),
          () => bytes(`o${tokens++}`),
          shown.base,
          ports,
        );
        if (outcome.kind !== 'written') open.delete(at);
        else open.set(at, { base: outcome.base, data: shadow.znodes.get(at)?.data });
      },
      delete: async () => {
        const at = pickPath();
        if (depthOf(at) < 3) return;
        await deleteZnodes([{ connectionId: 'dev', path: at }], ports);
      },
      ...Object.fromEntries(
        (['rename', 'move', 'copy', 'duplicate'] as const).map((command) => [
          command,
          async () => {
            const at = pickPath();
            if (at === ROOT_OF_ALL) return;

            const isCopy = command === 'copy' || command === 'duplicate';
            if (isCopy && shadow.znodes.size > MAX_ZNODES) return;
            typed =
              command === 'rename' || command === 'duplicate'
                ? ('abcdefg'[random.below(7)] ?? 'a')
                : newPath();
            if (depthOf(path(typed)) > 5) return;
            await copyZnodes(isCopy ? 'copy' : 'move', toContext(at), ports);
          },
        ]),
      ),
      setAcl: async () => {
        const at = pickPath();
        const { acl: before, stat } = await ours.getAcl(at);
        const acl = random.below(2) === 0 ? OPEN_ACL : OTHER_ACL;
        const who = [{ scheme: 'ip', user: '127.0.0.1' }];
        await setAclRecursively({ selected: toContext(at), before, stat, acl, who }, ports);
      },
      undo: async () => {
        const [entry] = undoable.splice(-1 - random.below(Math.min(4, undoable.length || 1)), 1);
        if (!entry || !(await files.read(entry.id))) return;
        isDisturbed = random.below(2) === 0;
        const { effect } = entry;
        const isSure = !isDisturbed && shadow.isUntouched(effect);
        shadow.isStrict = true;
        try {
          await undoChange(entry.id, ports);
        } finally {
          shadow.isStrict = false;
          shadow.excuseCopied();
          isDisturbed = true;
        }

        if (!isSure) return;
        predicted++;
        for (const [at, before] of effect.before) {
          const stat = await client.exists(at);
          const now = stat && {
            data: text((await client.getData(at)).data),
            acl: aclText((await client.getAcl(at)).acl),
          };
          const then = before && { data: before.data.text, acl: before.acl.text };
          expect({ at, now }, `undone ${entry.id}`).toEqual({ at, now: then });
        }
      },
    };
    const weighted = [
      'create',
      'create',
      'create',
      'create',
      'open',
      'save',
      'save',
      'delete',
      'rename',
      'rename',
      'move',
      'move',
      'copy',
      'copy',
      'duplicate',
      'setAcl',
      'undo',
      'undo',
      'undo',
    ];

    try {
      await client.create(ROOT_OF_ALL, bytes('top'));
      const top = { type: 'create' as const, path: ROOT_OF_ALL, data: bytes('top') };
      shadow.apply({ ...top, acl: OPEN_ACL }, 'us');
      for (let edit = 0; edit < EDITS; edit++) {
        const name = random.pick(weighted) ?? 'create';
        last.record = '';
        shadow.startCommand();
        try {
          await edits[name]?.();
        } catch (error) {
          if (error instanceof TypeError || error instanceof RangeError) throw error;
          if (error instanceof Error && error.name === 'AssertionError') throw error;
        }

        expect(shadow.violations, `edit ${edit}: ${name}`).toEqual([]);
        if (shadow.effect.after.size === 0) continue;
        counts[name] = (counts[name] ?? 0) + 1;
        if (name !== 'undo' && last.record) {
          undoable.push({ id: last.record, effect: shadow.effect });
        }
      }

      console.log({ ...counts, foreign, destroyed: shadow.destroyed, predicted });

      const there = new Map<string, string>();
      for await (const { path: at } of readTree(client, ROOT_OF_ALL, UNLIMITED)) {
        there.set(at, (await kazoo.get(at)).data.toString());
      }

      const expected = [...shadow.znodes].map(([at, { data }]) => [at, data.text] as const);
      expect([...there].sort()).toEqual(expected.sort());
      for (const name of new Set(weighted)) {
        if (name !== 'open') expect(counts[name], name).toBeGreaterThan(EDITS / 400);
      }

      expect(predicted).toBeGreaterThan(EDITS / 50);
      expect(foreign).toBeGreaterThan(EDITS / 4);
    } finally {
      await kazoo.close();
      await closeAll();
      rmSync(folder, { recursive: true });
    }
  },
);
