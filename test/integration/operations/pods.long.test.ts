import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { podMembership } from '../../../src/domain/capacity/config/targets/kubernetesStages';
import { KubectlDriver } from '../../../src/services/operations/rollout/kubectlDriver';
import { Cluster } from '../../tools/kubernetes/cluster';
import { saveConnections } from '../../tools/savedConnections';
import { serverMode } from '../../tools/zookeeper/fourLetterWord.mjs';
import { emptyServer } from '../emptyServer';
import { startPinnedWriters } from '../pinnedWriters';
import { startWorkload } from '../rolloutSupport';
import { zkw } from '../zkwProcess';

const NAME = 'zk-zookeeper';
const WAIT = { timeout: 180_000, interval: 1_000 };
const MINUTE = 60_000;
const ZONE_LABEL = String.raw`.metadata.labels.topology\.kubernetes\.io/zone`;

let cluster: Cluster;

/** Installs three voters from the generated manifest in a new namespace. */
async function install(namespace: string) {
  const kubectl = (...args: string[]) => cluster.kubectl(`--namespace=${namespace}`, ...args);
  const folder = join(cluster.directory, namespace);
  const [plan, manifest] = [join(folder, 'zk.zkplan.json'), join(folder, 'kubernetes.yml')];
  const hosts = [0, 1, 2, 3, 4].map(
    (at) => `${NAME}-${at}.${NAME}-headless.${namespace}.svc.cluster.local:2181`,
  );
  const ports = await Promise.all(hosts.map((host) => cluster.expose(host)));
  const pod = (id: number) => `pod/${NAME}-${id - 1}`;
  const setVoters = (voters: number) => {
    const uses = { solr: { nodes: 3, collections: 10, shards: 2, replicas: 2 } };
    return writeFile(plan, JSON.stringify({ version: 2, uses, ensemble: { voters, cores: 1 } }));
  };
  const readModes = (count: number) =>
    Promise.all(ports.slice(0, count).map((port) => serverMode('127.0.0.1', port)));
  const awaitServing = (count: number) =>
    expect.poll(async () => (await readModes(count)).filter(Boolean).length, WAIT).toBe(count);
  const applyNextStage = async () => {
    expect(await zkw(['plan', plan, '--write', folder, '--targets', 'kubernetes'])).toMatchObject({
      code: 0,
    });
    await kubectl('apply', '--validate=strict', `--filename=${manifest}`);
  };
  const nodeOf = (id: number) => kubectl('get', pod(id), '--output=jsonpath={.spec.nodeName}');
  const zoneOf = async (id: number) =>
    kubectl('get', `node/${await nodeOf(id)}`, `--output=jsonpath={${ZONE_LABEL}}`);
  /** Keeps pods from running. Their volumes tie them to their nodes. */
  const holdDown = async (ids: readonly number[]) => {
    const nodes = await Promise.all(ids.map(nodeOf));
    await kubectl('cordon', ...nodes);
    await kubectl('delete', ...ids.map(pod));
    return () => kubectl('uncordon', ...nodes);
  };
  /** Has one server win an election, in which only it has the latest write. */
  const elect = async (leader: number, count: number) => {
    if ((await readModes(count))[leader - 1] === 'leader') return;
    const others = Array.from({ length: count }, (_, at) => at + 1).filter((id) => id !== leader);
    // A zone gets no second pod while another has none, so the first to return span the zones.
    const zones = await Promise.all([leader, ...others].map(zoneOf));
    const first = others
      .filter((_, at) => zones.indexOf(zones[at + 1] ?? '') === at + 1)
      .slice(0, others.length / 2);
    const releaseFirst = await holdDown(first);
    // Opening a session is a write.
    await expect
      .poll(async () => (await zkw(['ls', `127.0.0.1:${ports[leader - 1]}`, '/'])).code, WAIT)
      .toBe(0);
    const releaseRest = await holdDown(others.filter((id) => !first.includes(id)));
    await expect.poll(async () => (await readModes(count))[leader - 1], WAIT).toBeUndefined();
    await releaseFirst();
    await expect.poll(async () => (await readModes(count))[leader - 1], WAIT).toBe('leader');
    await releaseRest();
    await awaitServing(count);
  };
  const apply = (...flags: string[]) =>
    zkw(['apply', plan, 'pods', '--config', folder, '--kubectl', ...flags]);

  await mkdir(folder);
  await kubectl('create', 'namespace', namespace);
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') {
      const logs = [
        'logs',
        '--selector=statefulset.kubernetes.io/pod-name',
        '--prefix',
        '--tail=40',
      ];
      for (const args of [['get', 'pods', '--output=wide'], logs])
        process.stderr.write(await kubectl(...args).catch(String));
    }
    await kubectl('uncordon', '--selector=kubernetes.io/hostname');
    await kubectl('delete', 'statefulset', NAME, '--cascade=foreground');
  }, 3 * MINUTE);
  await kubectl('label', 'namespace', namespace, 'pod-security.kubernetes.io/enforce=restricted');
  await setVoters(3);
  await applyNextStage();
  await awaitServing(3);
  const addressMap = { '*': `kubernetes://${cluster.context}/${namespace}` };
  saveConnections([
    {
      id: 'pods',
      name: 'pods',
      connectString: hosts.slice(0, 3).join(),
      addressMap,
      readOnly: false,
    },
  ]);
  const clients = ports.map((port) => `127.0.0.1:${port}`);
  return { kubectl, manifest, clients, pod, setVoters, awaitServing, applyNextStage, elect, apply };
}

/**
 * Runs a change under a writer and a lock holder, and checks that they lost nothing. That writer's
 * `longestStallMs` includes its search for another pod. `longestOutageMs` is the ensemble's own.
 * @param clients every pod's address, including those that don't run yet
 */
async function underLoad(title: string, clients: readonly string[], change: () => Promise<void>) {
  const workload = await startWorkload(clients.slice(0, 3).join());
  const pinned = startPinnedWriters(clients);
  try {
    await pinned.awaitWrite();
    await change();
    const report = { ...(await pinned.report()), ...(await workload.verify()) };
    process.stderr.write(`pods, ${title}: ${JSON.stringify(report)}\n`);
  } finally {
    await Promise.all([workload.stop(), pinned.stop()]);
  }
}

it('deletes no pod for a connection that does not go through kubectl', async () => {
  const { connectString } = await emptyServer();
  const { code, stderr } = await zkw(['restart', connectString, '--kubectl', '--apply']);
  expect([code, stderr]).toEqual([
    2,
    expect.stringContaining('--kubectl needs a saved connection'),
  ]);
});

describe('on real pods', { timeout: 25 * MINUTE }, () => {
  beforeAll(async () => {
    cluster = await Cluster.start(5);
    vi.stubEnv('KUBECONFIG', cluster.kubeconfig);
    // Curator would switch to the members' own names, which resolve only inside the cluster.
    vi.stubEnv('ZKW_FIXED_SERVERS', '1');
  }, 10 * MINUTE);
  afterAll(async () => {
    vi.unstubAllEnvs();
    await cluster.remove();
  }, MINUTE);

  it.each([
    { first: 3, second: 5, isBegunByHand: false },
    { first: 1, second: 4, isBegunByHand: false },
    { first: 2, second: 1, isBegunByHand: true },
  ])(
    'grows to five voters while server $first leads, and shrinks to three while $second leads',
    async ({ first, second, isBegunByHand }) => {
      const pods = await install(`leaders-${first}-${second}`);
      const resize = async (voters: number, leader: number) => {
        await pods.elect(leader, 8 - voters);
        await pods.setVoters(voters);
        await underLoad(`to ${voters} voters, led by ${leader}`, pods.clients, async () => {
          if (isBegunByHand) {
            // A plain apply, and an eviction of the pod that joins or leaves.
            const last = voters === 5 ? 4 : 5;
            await pods.applyNextStage();
            await pods.awaitServing(last);
            await pods.kubectl('delete', pods.pod(last));
            await pods.awaitServing(last);
          }
          const { code, stdout, stderr } = await pods.apply(
            '--apply',
            '--clients-moved',
            '--stable-for',
            '1s',
          );
          expect(code, stdout + stderr).toBe(0);
        });
        const names = await pods.kubectl('get', 'pods', '--output=name');
        expect(names.trim().split('\n')).toHaveLength(voters);
        expect((await pods.apply()).stdout).toContain('No steps are left.');
        expect(await readFile(pods.manifest, 'utf8')).toContain(`replicas: ${voters}\n`);
      };
      await resize(5, first);
      await resize(3, second);

      await pods.setVoters(5);
      const again = await pods.apply('--apply');
      expect(again.code).toBe(1);
      expect(again.stdout).toContain(
        `delete the claims data-${NAME}-3 datalog-${NAME}-3 data-${NAME}-4`,
      );
    },
  );

  it('restarts every pod, but not after an eviction, with changed claims or during a stage', async () => {
    const pods = await install('restart');
    const readUids = async () =>
      (await pods.kubectl('get', 'pods', '--output=jsonpath={.items[*].metadata.uid}')).split(' ');
    const restart = () => zkw(['restart', 'pods', '--kubectl', '--apply', '--stable-for', '1s']);
    const driver = new KubectlDriver({
      context: cluster.context,
      namespace: 'restart',
      name: NAME,
    });
    await driver.check({ rows: [], remaining: [], finished: 0 });
    await pods.kubectl('delete', pods.pod(2));
    const step = { action: 'restart', id: 1, label: '1', list: podMembership(3, 0) } as const;
    await expect(driver.act({ step, host: '' }, AbortSignal.timeout(MINUTE))).rejects.toThrow(
      `Something else has deleted the pod ${NAME}-1.`,
    );
    await pods.awaitServing(3);
    expect(await driver.readLog(2, AbortSignal.timeout(MINUTE))).toContain('FOLLOWING');

    const before = await readUids();
    await underLoad('restart', pods.clients, async () => {
      const { code, stdout, stderr } = await restart();
      expect(code, stdout + stderr).toBe(0);
    });
    const after = await readUids();
    expect(after.filter((uid) => !before.includes(uid))).toHaveLength(3);

    const text = await readFile(pods.manifest, 'utf8');
    await writeFile(pods.manifest, text.replace(/storage: \d+Gi/, 'storage: 500Gi'));
    expect((await pods.apply('--apply')).stderr).toContain('volumeClaimTemplates');
    await writeFile(pods.manifest, text);
    await pods.setVoters(5);
    await pods.applyNextStage();
    expect((await restart()).stderr).toContain('would return with a different server list');
    expect(await readUids()).toEqual(expect.arrayContaining(after));
  });
});
