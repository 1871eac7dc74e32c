import { describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { GIB, MIB } from '../../../../../src/domain/common/numbers';
import { SAMPLES } from '../plan/planSupport';
import { findFile, generateFiles, evaluateSample } from './configSupport';

interface StatefulSet {
  kind: string;
  spec: {
    volumeClaimTemplates: { spec: { resources: { requests: { storage: string } } } }[];
  };
}

const MACHINES = [
  {},
  { tls: true, dedicatedLogDevice: false },
  { cores: 3, memoryBytes: 1.5 * GIB, diskBytes: 8e9 },
  { cores: 0.5, memoryBytes: 512 * MIB, diskBytes: 2e12 },
  { heapBytes: 8 * GIB, memoryBytes: 2 * GIB, cores: 16 },
];

describe.each(SAMPLES)('the files of the %s plan', (name) => {
  it.each(MACHINES)('divide its machine with %j', (stated) => {
    const evaluated = evaluateSample(name, stated);
    const { memory, heap, disk } = evaluated.computed.resources.machine;
    const files = generateFiles(evaluated);
    const textOf = (path: string) => findFile(files, path).text;
    const { spec } =
      parseAllDocuments(textOf('kubernetes.yml'))
        .map((document) => document.toJS() as StatefulSet | null)
        .find((object) => object?.kind === 'StatefulSet') ?? {};
    const [data = 0, log = 0] = (spec?.volumeClaimTemplates ?? [])
      .map((claim) => claim.spec.resources.requests.storage)
      .map((size) => parseInt(size, 10) * (size.endsWith('Gi') ? GIB : MIB));
    expect(data + log).toBeLessThanOrEqual(disk.size);
    expect(data + log).toBeGreaterThan(0.99 * disk.size);
    if (disk.size >= disk.recommended) {
      expect(Math.min(data, log)).toBeGreaterThan(0.09 * disk.size);
    }

    if (evaluated.input.ensemble.dedicatedLogDevice) expect(data).toBe(log);
    expect(parse(textOf('docker-compose.yml'))).toMatchObject({
      'x-environment': { ZK_SERVER_HEAP: String(heap.size / MIB) },
    });
    expect(textOf('java.env')).toContain(`\nZK_SERVER_HEAP=${heap.size / MIB}\n`);
    expect(textOf('java.env').includes('are too little')).toBe(memory.size < memory.needed);
  });
});

// The process takes 1.05 heaps and 136 MiB. Of 4 GiB, a node has 2,408 MiB left for the pod.
it.each([
  { heap: 1000, container: 1442, pod: 1442, limit: 1442, fits: true },
  { heap: 2000, container: 2492, pod: 2408, limit: 2408, fits: true },
  { heap: 3000, container: 3542, pod: 3286, limit: 3406, fits: false },
])(
  'requests what a heap of $heap MiB needs on 2 cores and 4 GiB',
  ({ heap, container, pod, limit, fits }) => {
    const files = generateFiles(
      evaluateSample('queue', { cores: 2, memoryBytes: 4 * GIB, heapBytes: heap * MIB }),
    );
    const textOf = (path: string) => findFile(files, path).text;
    expect(textOf('kubernetes.yml').match(/(?<= (?:memory|cpu): ).*/g)).toEqual([
      `${pod}Mi`,
      '"0.6"',
      `${limit}Mi`,
    ]);
    expect(parse(textOf('docker-compose.yml'))).toMatchObject({
      'x-zookeeper': { mem_limit: `${container}m`, cpu_shares: 614 },
    });
    expect(textOf('PLAN.md')).toContain(`| Pod requests | \`cpu: 0.6\`, \`memory: ${pod}Mi\``);
    expect(textOf('PLAN.md').includes('too small for that')).toBe(!fits);
  },
);
