import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../../base/userError';
import {
  missingFrom,
  podName,
  podMembership,
  type PodStage,
  stageWith,
} from '../../../domain/capacity/config/targets/kubernetesStages';
import type { RolloutProgress } from '../../../domain/operations/rollout/progress';
import { isSameList, voterIds } from '../../../domain/rollout/stages';
import type { RolloutMembership } from '../../../domain/rollout/state';
import { podOfHost } from '../../../domain/znodes/connection/addressMap';
import { readPodLog, runKubectlIn } from '../../../zk/transport/kubernetes';
import type { RolloutDriver, ServerAction } from './driver';
import { isPodRunning, type PodGroup, type PodSnapshot, readPods, revisionOf } from './podEnsemble';

const POLL_MS = 1_000;

/** Applies the manifest of a stage. */
export type ApplyStage = (stage: PodStage, signal?: AbortSignal) => Promise<void>;

/**
 * Restarts a server by deleting its pod, and starts or stops one by applying a stage. It never
 * deletes a claim. Without `applyStage`, it can only restart servers with the list they have.
 */
export class KubectlDriver implements RolloutDriver {
  /** The pods as they were when the planner chose the step. */
  private checked: PodSnapshot | undefined;
  /** Shared by the silent servers of a sample, since every read starts a process. */
  private recent: { at: number; pods: Promise<PodSnapshot> } | undefined;

  constructor(
    private readonly group: PodGroup,
    private readonly applyStage?: ApplyStage,
  ) {}

  async check({ rows, remaining }: RolloutProgress): Promise<void> {
    const { name } = this.group;
    const stranger = rows.find(({ id, host }) => podOfHost(host) !== podName(name, id));
    if (stranger) {
      const { id, host } = stranger;
      throw new UserError(
        l10n.t('Server {0} is at {1}, not in the pod {2}.', id, host, podName(name, id)),
      );
    }
    const now = await readPods(this.group);
    for (const step of remaining) {
      if (step.action === 'stop') continue;
      if (this.applyStage) this.checkStage(stageWith(step.list, []));
      else this.checkList(now, step.id, step.list);
    }
    this.checked = now;
  }

  async act({ step, onStopped }: ServerAction, signal: AbortSignal): Promise<void> {
    const before = this.checked ?? (await readPods(this.group, signal));
    this.checked = undefined;
    if (this.applyStage) await this.applyStage(this.checkStage(stageFor(step, before)), signal);
    if (step.action === 'stop') {
      await this.waitFor(signal, ({ podOf }) => !podOf(step.id));
      return;
    }
    // Until the controller has seen the new template, it would create the pod from the old one.
    const now = await this.waitFor(signal, ({ sets }) =>
      sets.every(({ metadata, status }) => status?.observedGeneration === metadata.generation),
    );
    this.checkList(now, step.id, step.list);
    const old = before.podOf(step.id);
    const isCurrent = now.sets.some(({ status }) => status?.updateRevision === revisionOf(old));
    if (step.action === 'start') {
      if (!old || isCurrent) return;
      // A failing tunnel looks like a stopped server, whose absence the planner has not weighed.
      if (isPodRunning(now.podOf(step.id)))
        throw new UserError(
          l10n.t('The pod {0} is running but not responding.', old.metadata.name),
        );
    }
    // An eviction shows here before it shows on the servers.
    const disturbed = [step, ...step.list].find(({ id }) => {
      const [was, is] = [before.podOf(id)?.metadata, now.podOf(id)?.metadata];
      return was ? was.uid !== is?.uid || is.deletionTimestamp : id === step.id;
    });
    if (!old || disturbed) {
      const pod = podName(this.group.name, (disturbed ?? step).id);
      throw new UserError(l10n.t('Something else has deleted the pod {0}.', pod));
    }
    const { name, uid } = old.metadata;
    // Only the raw form of `kubectl delete` takes a precondition.
    const path = `/api/v1/namespaces/${this.group.namespace}/pods/${name}`;
    const input = JSON.stringify({
      kind: 'DeleteOptions',
      apiVersion: 'v1',
      preconditions: { uid },
    });
    await runKubectlIn(this.group, ['delete', `--raw=${path}`, '--filename=-'], { input, signal });
    await this.waitFor(signal, ({ podOf }) => podOf(step.id)?.metadata.uid !== uid);
    // A deleted pod's address drops connections, which looks the same as a frozen server.
    onStopped?.();
  }

  async isDown(id: number, signal: AbortSignal): Promise<boolean> {
    const { recent } = this;
    this.recent =
      recent && Date.now() - recent.at < POLL_MS
        ? recent
        : { at: Date.now(), pods: readPods(this.group, signal) };
    return !isPodRunning((await this.recent.pods).podOf(id));
  }

  /** Falls back to the pod's conditions, which say why it can't be scheduled. */
  async readLog(id: number, signal: AbortSignal): Promise<string> {
    const name = podName(this.group.name, id);
    const log = await readPodLog(this.group, name, signal).catch(() => '');
    if (log !== '') return log;
    const { conditions = [] } = (await readPods(this.group, signal)).podOf(id)?.status ?? {};
    return conditions.flatMap(({ message }) => message ?? []).join('\n');
  }

  private async waitFor(
    signal: AbortSignal,
    isMet: (now: PodSnapshot) => boolean,
  ): Promise<PodSnapshot> {
    for (;;) {
      const now = await readPods(this.group, signal);
      if (isMet(now)) return now;
      await sleep(POLL_MS, undefined, { signal });
    }
  }

  private checkList({ listFor }: PodSnapshot, id: number, list: RolloutMembership): void {
    if (isSameList(listFor(id), list)) return;
    throw new UserError(
      l10n.t(
        'The pod {0} would return with a different server list, because a stage of a membership change is unfinished. Apply the plan to finish it.',
        podName(this.group.name, id),
      ),
    );
  }

  private checkStage(stage: PodStage): PodStage {
    const { list, pods } = stage;
    const voters = voterIds(pods).length;
    const hasGaps = [list, pods].some((membership) => {
      const count = voterIds(membership).length;
      return !isSameList(membership, podMembership(count, membership.length - count));
    });
    if (!hasGaps && voters - voterIds(list).length <= 1) return stage;
    throw new UserError(
      l10n.t(
        'A StatefulSet can only add or remove its last pod, one voter at a time. Check its replica count, and that all pods are running.',
      ),
    );
  }
}

/** Returns the stage in which a step can be taken. It removes a running pod only to stop it. */
function stageFor(step: ServerAction['step'], now: PodSnapshot): PodStage {
  const { list, pods, listFor, podOf } = now;
  if (step.action === 'stop') {
    // Leaving observers all go at once, since only the last pod can be removed.
    const isVoter = voterIds(pods).includes(step.id);
    const kept = pods.filter((pod) => pod.isVoter !== isVoter || pod.id < step.id);
    return stageWith(
      list.filter((member) => member.isVoter !== isVoter || member.id < step.id),
      kept,
    );
  }
  if (isSameList(listFor(step.id), step.list)) return stageWith(list, pods);
  const dead = missingFrom(pods, list).filter(({ id }) => !isPodRunning(podOf(id)));
  return stageWith(step.list, missingFrom(pods, dead));
}
