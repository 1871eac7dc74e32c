import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { LEAVING_CLAUSE } from '../../../domain/capacity/config/targets/kubernetesStatefulSet';
import { isProblems } from '../../../domain/common/problem';
import type { RolloutProgress } from '../../../domain/operations/rollout/progress';
import { isSameList } from '../../../domain/rollout/stages';
import type { RolloutMembership } from '../../../domain/rollout/state';
import {
  ensembleOfHost,
  gatewayOf,
  parseKubernetesGateway,
  type PodNamespace,
  podOfHost,
  withGateway,
} from '../../../domain/znodes/connection/addressMap';
import { displayName } from '../../../domain/znodes/displayName';
import { parseConnectString } from '../../../zk/api/connectString';
import type { ConnectionRoute } from '../../../zk/sessions';
import { listPodNames, type PodSpec, type StatefulSet } from '../../../zk/transport/kubernetes';
import { isPodReady, type Pod, readObjects, type PodFiles } from '../../../zk/transport/pods';

/** The StatefulSet `name`, along with `name-observer` if there is one. */
export interface PodGroup extends PodNamespace {
  readonly name: string;
}

/** A pod that a StatefulSet should have. */
export interface PodSlot {
  readonly name: string;
  readonly set: StatefulSet;
  readonly pod: Pod | undefined;
}

/**
 * Returns the group that a connection reaches through kubectl, or undefined for any
 * other connection. Every server that we observe is then a pod in this context and namespace, which
 * is the proof that we delete the right pods. The same names in another cluster would not be.
 */
export function findPodGroup({ connectString, addressMap }: ConnectionRoute): PodGroup | undefined {
  const where = parseKubernetesGateway(gatewayOf(addressMap) ?? '');
  const parsed = parseConnectString(connectString);
  if (!where || isProblems(parsed) || withGateway(addressMap, undefined)) return undefined;

  const [name, ...others] = new Set(parsed.hosts.map(({ host }) => ensembleOfHost(host)));
  return name === undefined || others.length > 0 ? undefined : { ...where, name };
}

/** @throws UserError if kubectl fails, or finds no such StatefulSet */
export async function readPods(group: PodGroup, signal?: AbortSignal): Promise<PodSlot[]> {
  const names = [group.name, `${group.name}-observer`];
  const sets = [...(await readObjects(group, 'statefulsets', names, signal)).values()];
  if (sets.length === 0) {
    throw new UserError(l10n.t('{0} has no StatefulSet {1}.', group.namespace, group.name));
  }

  const pods = await readObjects(group, 'pods', sets.flatMap(listPodNames), signal);
  return sets.flatMap((set) =>
    listPodNames(set).map((name) => ({ name, set, pod: pods.get(name) })),
  );
}

/** Whether the pod comes from an earlier template. */
export const isPodOutdated = ({ set, pod }: PodSlot): boolean =>
  pod !== undefined &&
  pod.metadata.labels?.['controller-revision-hash'] !== set.status.updateRevision;

/**
 * Returns each server's pod, by its ID.
 * @throws UserError unless each deleted pod would return as the same member, and no other would go
 */
export function checkControllers(
  slots: readonly PodSlot[],
  { rows, remaining }: Pick<RolloutProgress, 'rows' | 'remaining'>,
): Map<number, PodSlot> {
  const members = new Map<number, PodSlot>();
  for (const { id, host } of rows) {
    const slot = slots.find(({ name }) => name === podOfHost(host));
    const isStray =
      slot?.pod &&
      !slot.pod.metadata.ownerReferences?.some(({ uid }) => uid === slot.set.metadata.uid);
    if (!slot || isStray || [...members.values()].includes(slot)) {
      throw new UserError(
        l10n.t(
          'Server {0} is at {1}, which is not a pod of the StatefulSet.',
          id,
          displayName(host),
        ),
      );
    }

    members.set(id, slot);
  }

  for (const [at, slot] of slots.entries()) {
    const { metadata, spec, status } = slot.set;
    if (
      remaining.some((step) => step.action !== 'stop' && changesList(spec.template.spec, step.list))
    ) {
      throw new UserError(
        l10n.t(
          'The pods would return with a different server list, because a stage of a resize is unfinished. Finish it as PLAN.md describes.',
        ),
      );
    }

    if (![...members.values()].includes(slot) || status.replicas > (spec.replicas ?? 1)) {
      throw new UserError(
        l10n.t(
          'The StatefulSet {0} is being scaled, or has a pod that is not a member.',
          metadata.name,
        ),
      );
    }

    // With `OnDelete`, only an operator would replace outdated pods.
    const isAutomatic = spec.updateStrategy.type !== 'OnDelete' || metadata.ownerReferences?.length;
    if (
      status.observedGeneration !== metadata.generation ||
      metadata.deletionTimestamp ||
      (isAutomatic && isPodOutdated(slot))
    ) {
      throw new UserError(
        l10n.t('A controller is updating the StatefulSet {0}. Let it finish first.', metadata.name),
      );
    }

    const turn = remaining.findIndex(({ id }) => members.get(id) === slot);
    const earlier = remaining.slice(0, turn).map(({ id }) => members.get(id));
    const blocker = slots
      .slice(0, at)
      .find(
        (other) => other.set === slot.set && !isPodReady(other.pod) && !earlier.includes(other),
      );
    if (turn >= 0 && blocker && spec.podManagementPolicy !== 'Parallel') {
      throw new UserError(
        l10n.t(
          'Kubernetes would not create the pod {0} again until {1} is ready.',
          slot.name,
          blocker.name,
        ),
      );
    }
  }

  return members;
}

/** Whether a template like ours starts its pods with other members than these. */
const changesList = ({ containers }: PodSpec, list: RolloutMembership): boolean =>
  containers.some(({ command = [], env }) => {
    const servers = env?.findLast(({ name }) => name === 'ZOO_SERVERS')?.value ?? '';
    const next = [...servers.matchAll(/server\.(\d+)=(\S*)/g)]
      .map(([, id, address = '']) => ({ id: Number(id), isVoter: !address.includes(':observer') }))
      .sort((a, b) => a.id - b.id);
    return LEAVING_CLAUSE.test(command.join()) || (next.length > 0 && !isSameList(next, list));
  });

/**
 * Returns the claims that hold a server's snapshots and transaction logs.
 * @throws UserError unless the pod and its successor have the same claim for each
 */
export function findClaims(
  { name, set, pod }: PodSlot,
  { container, folders }: PodFiles,
): string[] {
  const { template, volumeClaimTemplates = [] } = set.spec;
  const claimed = volumeClaimTemplates.map(({ metadata }) => ({
    name: metadata.name,
    persistentVolumeClaim: { claimName: `${metadata.name}-${name}` },
  }));
  const next: PodSpec = {
    ...template.spec,
    volumes: [...claimed, ...(template.spec.volumes ?? [])],
  };
  return folders.map(({ path, mountPoint }) => {
    const [now, then] = [pod?.spec ?? next, next].map(({ containers, volumes }) => {
      const { volumeMounts } = containers.find((candidate) => candidate.name === container) ?? {};
      const mount = volumeMounts?.find(
        ({ mountPath }) => mountPath.replace(/\/$/, '') === mountPoint,
      );
      const volume = volumes?.find((candidate) => candidate.name === mount?.name);
      return {
        claim: volume?.persistentVolumeClaim?.claimName,
        folder: mount?.subPath ?? mount?.subPathExpr,
      };
    });
    if (now?.claim && now.claim === then?.claim && now.folder === then.folder) return now.claim;
    throw new UserError(
      l10n.t(
        'The pod {0} would lose {1}, which is not on a persistent claim that it gets back.',
        name,
        displayName(path),
      ),
    );
  });
}
