import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { TrustedHosts } from '../../../../../src/services/health/monitor/trustedHosts';
import { KubectlDriver } from '../../../../../src/services/operations/rollout/kubectlDriver';
import {
  checkControllers,
  findClaims,
  findPodGroup,
  type PodSlot,
} from '../../../../../src/services/operations/rollout/podEnsemble';
import { ON_POSIX } from '../../../../tools/vitest/posix';

const PODS = 'zk-0.zk-headless:2181,zk-observer-0.zk-headless:2181';
const GATEWAY = { '*': 'kubernetes://lab/shop' };

describe('a connection’s pods', () => {
  it('are found only if every address leads to one ensemble through kubectl', () => {
    const find = (connectString: string, addressMap: Record<string, string>) =>
      findPodGroup({ connectString, addressMap });
    expect(find(PODS, GATEWAY)).toEqual({ context: 'lab', namespace: 'shop', name: 'zk' });
    expect(find(PODS, {})).toBeUndefined();
    expect(find(PODS, { '*': 'ssh://bastion' })).toBeUndefined();
    expect(find(PODS, { ...GATEWAY, 'zk-0.zk-headless:2181': 'other-0:2181' })).toBeUndefined();
    expect(find(`${PODS},other-1:2181`, GATEWAY)).toBeUndefined();
    expect(find('zk:2181', GATEWAY)).toBeUndefined();
  });

  it('include new pods of the same ensemble, but no others', () => {
    const isAllowed = (host: string, addressMap: Record<string, string>) =>
      new TrustedHosts({ connectString: PODS, addressMap }).has(host, '0.0.0.0');
    expect(isAllowed('zk-3.zk-headless', GATEWAY)).toBe(true);
    expect(isAllowed('vault-0.zk-headless', GATEWAY)).toBe(false);
    expect(isAllowed('zk-3.example.com', { '*': 'ssh://bastion' })).toBe(false);
  });
});

/** Three ready pods, whose servers have the IDs 10 to 12, before a restart of the last one. */
function scene() {
  const podSpec = (claimName: string) => ({
    containers: [
      {
        name: 'main',
        command: [''],
        env: [{ name: 'ZOO_SERVERS', value: 'zk-0:2888:3888::10' }],
        volumeMounts: [{ name: 'data', mountPath: '/store/' }],
      },
    ] as const,
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }],
  });
  const set = {
    metadata: { name: 'zk', namespace: 'shop', uid: 'set', generation: 1 },
    spec: {
      replicas: 3,
      serviceName: 'hs',
      podManagementPolicy: 'OrderedReady',
      updateStrategy: { type: 'RollingUpdate' },
      template: { spec: { containers: podSpec('').containers } },
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    },
    status: { replicas: 3, observedGeneration: 1, updateRevision: 'a' },
  };
  const labels = { 'controller-revision-hash': 'a' };
  const slot = (name: string) =>
    ({
      name,
      set,
      pod: {
        metadata: { name, namespace: 'shop', uid: name, labels, ownerReferences: [{ uid: 'set' }] },
        spec: podSpec(`data-${name}`),
        status: { conditions: [{ type: 'Ready', status: 'True' }] },
      },
    }) satisfies PodSlot;
  const slots = [slot('zk-0'), slot('zk-1'), slot('zk-2')] as const;
  const rows = slots.map(({ name }, at) => ({
    id: 10 + at,
    label: '',
    host: `${name}.hs`,
    phase: 'pending' as const,
    text: '',
  }));
  const list = rows.map(({ id }) => ({ id, isVoter: true }));
  const folder = { path: '/store/version-2', mountPoint: '/store' };
  const check = () => {
    checkControllers(slots, { rows, remaining: [{ action: 'restart', id: 12, label: '', list }] });
    return findClaims(slots[2], { container: 'main', id: 12, folders: [folder] });
  };

  return {
    set,
    slots,
    list,
    rows,
    folder,
    check,
    first: slots[0].pod,
    template: set.spec.template.spec.containers[0],
  };
}

describe('a StatefulSet’s restart', () => {
  const { assign } = Object;

  it.each<[string, (now: ReturnType<typeof scene>) => unknown, string]>([
    ['a member elsewhere', ({ rows }) => assign(rows[0] ?? {}, { host: '10.0.0.1' }), 'not a pod'],
    ['a namesake', ({ rows }) => assign(rows[0] ?? {}, { host: 'zk-1.hs.other' }), 'not a pod'],
    ['a pod without an owner', ({ first }) => first.metadata.ownerReferences.pop(), 'not a pod'],
    ['a pod that is no member', ({ rows }) => rows.shift(), 'being scaled'],
    ['a surplus pod', ({ set }) => set.status.replicas++, 'being scaled'],
    ['an unseen change', ({ set }) => set.metadata.generation++, 'is updating'],
    ['a rolling update', ({ set }) => (set.status.updateRevision = 'b'), 'is updating'],
    ['an unready earlier pod', ({ first }) => first.status.conditions.pop(), 'until zk-0 is ready'],
    ['a new list', ({ template }) => assign(template.env[0], { value: 'server.10=a' }), 'stage'],
    [
      'a leaving pod',
      ({ template }) =>
        assign(template, { command: ['case $ZOO_MY_ID in 2) export ZOO_SERVERS=""'] }),
      'stage',
    ],
    ['an image’s own volume', ({ folder }) => (folder.mountPoint = folder.path), 'would lose'],
    ['a dropped claim', ({ set }) => set.spec.volumeClaimTemplates.pop(), 'would lose'],
    [
      'a new subPath',
      ({ template }) => assign(template.volumeMounts[0], { subPath: 'a' }),
      'would lose',
    ],
  ])('is refused with %s', (_, change, reason) => {
    const now = scene();
    expect(now.check()).toEqual(['data-zk-2']);
    change(now);
    expect(now.check).toThrow(reason);
  });

  it('brings in a new template with OnDelete, unless an operator may do so', () => {
    const { set, check } = scene();
    set.spec.updateStrategy.type = 'OnDelete';
    set.status.updateRevision = 'b';
    expect(check).not.toThrow();
    assign(set.metadata, { ownerReferences: [{ uid: 'operator' }] });
    expect(check).toThrow('is updating');
  });
});

/** Records its calls, and answers from the files beside it. A real one would not show its flags. */
const KUBECTL = String.raw`#!/bin/sh
cd "$(dirname "$0")"
echo "$1 $2 $3 $4" >> calls
case $3 in
  get) cat "$4" ;;
  exec) printf '12\n/store/version-2\n/store/version-2\ndisk /store\n' ;;
  delete) cat > options; mv newPods pods ;;
esac
`;

it('stays in the connection’s namespace, and deletes only one pod, by UID', ON_POSIX, async () => {
  const folder = await mkdtemp(join(tmpdir(), 'zkw-kubectl-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'kubectl'), KUBECTL, { mode: 0o700 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
  onTestFinished(() => void vi.unstubAllEnvs());

  const { set, slots, rows, list } = scene();
  const listPods = (uid: string) =>
    slots.map(({ pod }) => ({
      ...pod,
      metadata: { ...pod.metadata, uid: `${uid}-${pod.metadata.name}` },
      status: { ...pod.status, containerStatuses: [{ name: 'main', state: { running: {} } }] },
    }));
  const objects = {
    statefulsets: [set],
    pods: listPods('old'),
    newPods: listPods('new'),
    persistentvolumeclaims: [{ metadata: { name: 'data-zk-2' } }],
  };
  for (const [kind, items] of Object.entries(objects)) {
    await writeFile(join(folder, kind), JSON.stringify({ items }));
  }

  const driver = new KubectlDriver({ context: 'lab', namespace: 'shop', name: 'zk' });
  const step = { action: 'restart', id: 12, label: '', list } as const;
  await driver.check({ rows, remaining: [step] } as never);
  await driver.act({ step } as never, new AbortController().signal);

  const scope = '--context=lab --namespace=shop';
  const calls = (await readFile(join(folder, 'calls'), 'utf8')).trim().split('\n');
  expect(calls.filter((call) => !call.startsWith(`${scope} get `))).toEqual([
    `${scope} exec zk-2`,
    `${scope} delete --raw=/api/v1/namespaces/shop/pods/zk-2`,
  ]);
  expect(JSON.parse(await readFile(join(folder, 'options'), 'utf8'))).toMatchObject({
    preconditions: { uid: 'old-zk-2' },
  });
});
