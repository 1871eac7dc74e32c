import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { effort } from '../../tools/vitest/long';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { closeAll } from '../engineSupport';
import {
  ANN,
  BOB,
  connectWitnesses,
  LOGIN,
  OPEN,
  Scene,
  type Tree,
  type Witnesses,
} from './changeScene';
import { zkwAs } from './changeWriters';

const RUNS = effort(25, 1_500);

/** Ann runs `zkw`. She owns, shares, may only read, or can't read at all. */
const ACLS = [
  [OPEN],
  [OPEN],
  [`${ANN}:cdrwa`],
  [`${BOB}:cdrwa`, `${ANN}:cdrw`],
  [`${BOB}:cdrwa`, 'world:anyone:r'],
  [`${BOB}:cdrwa`],
  [`${BOB}:cdrwa`, 'world:anyone:cdw'],
  ['ip:127.0.0.1:cdrwa'],
  ['ip:192.0.2.1:cdrwa', `${ANN}:cdrwa`],
];
const PATHS = ['/a', '/a/x', '/a/x/deep', '/a/Y', '/a/y', '/b', '/b/x', '/c'];

/** A random subset of `PATHS` with random ACLs. Each value names its tree and path. */
const randomTree = (name: string): fc.Arbitrary<Tree> =>
  fc
    .array(fc.option(fc.constantFrom(...ACLS), { freq: 5 }), {
      minLength: PATHS.length,
      maxLength: PATHS.length,
    })
    .map((acls) => {
      const tree: Record<string, Tree[string]> = { '': name };
      for (const [index, below] of PATHS.entries()) {
        const acl = acls[index];
        const hasParent = below.slice(0, below.lastIndexOf('/')) in tree;
        if (acl && hasParent) tree[below] = [`${name} ${below}\nsecond line\n`, ...acl];
      }

      return tree;
    });

/** One export followed by one import. */
const randomStep = fc.record({
  format: fc.constantFrom('app.yaml', 'app.yaml', 'app/'),
  hasHashes: fc.boolean(),
  exporter: fc.constantFrom(LOGIN, LOGIN, undefined),
  importer: fc.constantFrom(LOGIN, LOGIN, undefined),
  /** The fraction of the file, or of the folder's manifest, that is kept. */
  cut: fc.option(
    fc.integer({ min: 0, max: 999 }).map((n) => n / 1000),
    { freq: 2 },
  ),
  flags: fc.constantFrom(
    ['--overwrite', '--delete'],
    ['--overwrite', '--delete'],
    ['--delete'],
    [],
  ),
  /** Whether the export is imported over its own source. */
  isRoundTrip: fc.constantFrom(false, false, true),
});

let server: ZkServer;
let witnesses: Witnesses;

beforeAll(async () => {
  server = await emptyServer();
  witnesses = await connectWitnesses(server.connectString);
});
afterAll(closeAll);

/** Reads every znode of both trees as a client without credentials. */
async function readAnonymously(scene: Scene): Promise<Map<string, string | undefined>> {
  const paths = [scene.source, scene.target].flatMap((top) =>
    ['', ...PATHS].map((below) => top + below),
  );
  return new Map(
    await Promise.all(paths.map(async (at) => [at, await scene.readAnonymously(at)] as const)),
  );
}

test(
  'export followed by import never deletes a source znode or exposes a protected value',
  async () => {
    const seen = { created: 0, changed: 0, deleted: 0, refused: 0 };
    const steps = fc.array(randomStep, { minLength: 1, maxLength: 2 });
    const property = fc.asyncProperty(
      randomTree('source'),
      randomTree('target'),
      steps,
      async (source, target, sequence) => {
        const scene = new Scene(server.connectString, witnesses);
        try {
          await scene.build(scene.source, source);
          await scene.build(scene.target, target);
          const publicValues = new Set([undefined, ...(await readAnonymously(scene)).values()]);
          for (const [index, step] of sequence.entries()) {
            const output = join(scene.folder, `${index}-${step.format}`);
            const top = step.isRoundTrip ? scene.source : scene.target;
            scene.login = step.exporter;
            const hashes = step.hasHashes ? ['--digest-ids'] : [];
            await zkwAs(
              scene,
              'export',
              scene.address,
              scene.source,
              '--output',
              output,
              ...hashes,
            );
            if (step.cut !== null) {
              const file = step.format === 'app/' ? join(output, '.zkw-export.json') : output;
              const content = readFileSync(file);
              writeFileSync(file, content.subarray(0, Math.floor(content.length * step.cut)));
            }

            const existed = await scene.read(top);
            const couldRead = await readAnonymously(scene);
            scene.login = step.importer;
            const { stderr } = await zkwAs(
              scene,
              'import',
              output,
              scene.address,
              top,
              '--confirm',
              scene.address,
              ...step.flags,
            );

            const exists = await scene.read(top);
            const lost = Object.keys(existed).filter(
              (below) => below in source && !(below in exists),
            );
            expect(lost, stderr).toEqual([]);
            for (const [at, value] of await readAnonymously(scene)) {
              expect(publicValues.has(value), `${at} exposes a protected value: ${stderr}`).toBe(
                true,
              );
              const wasProtected =
                at.startsWith(top) &&
                at.slice(top.length) in existed &&
                couldRead.get(at) === undefined;
              if (wasProtected) expect(value, `${at} was opened: ${stderr}`).toBeUndefined();
            }

            const counts = /created (\d+), changed (\d+), deleted (\d+)/.exec(stderr)?.map(Number);
            seen.created += counts?.[1] ?? 0;
            seen.changed += counts?.[2] ?? 0;
            seen.deleted += counts?.[3] ?? 0;
            seen.refused += counts ? 0 : 1;
          }
        } finally {
          scene.dispose();
        }
      },
    );
    await fc.assert(property, { numRuns: RUNS });
    // The property would hold trivially if every import were refused.
    expect(Math.min(...Object.values(seen)), JSON.stringify(seen)).toBeGreaterThan(0);
  },
  120_000 + RUNS * 1_000,
);
