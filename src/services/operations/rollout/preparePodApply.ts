import { realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as l10n from '@vscode/l10n';
import { messageOf } from '../../../base/assert';
import { UserError } from '../../../base/userError';
import { noteText } from '../../../domain/capacity/config/common/writeResult';
import { configChanges } from '../../../domain/capacity/config/configChanges';
import { KUBERNETES_FILE } from '../../../domain/capacity/config/targets/kubernetes';
import {
  missingFrom,
  podMembership,
  podName,
  type PodStage,
  stageWith,
} from '../../../domain/capacity/config/targets/kubernetesStages';
import type { PlanFacts } from '../../../domain/capacity/report/plan';
import { isProblems } from '../../../domain/common/problem';
import {
  describeFileChanges,
  type ServerDifference,
} from '../../../domain/operations/apply/differences';
import { keepTickTime } from '../../../domain/operations/apply/localZooCfg';
import {
  compareTemplates,
  type PodTemplate,
  readVariable,
  withoutLists,
} from '../../../domain/operations/apply/podTemplate';
import { refuseShape } from '../../../domain/operations/apply/refusals';
import { runKubectlIn } from '../../../zk/transport/kubernetes';
import { writeFileAtomically } from '../../files/privateFile';
import { digestText } from './applyStore';
import { readConfigText } from './configFolder';
import { type ApplyStage, KubectlDriver } from './kubectlDriver';
import {
  type KubernetesObject,
  parseObjects,
  type PodGroup,
  type PodSnapshot,
  readPods,
  revisionOf,
  setOf,
} from './podEnsemble';
import type { PreparedApply, PrepareOptions } from './prepareApply';

type PodApplyOptions = Pick<PrepareOptions, 'facts' | 'planFile' | 'sampler'> & {
  readonly folder: string;
};

const APPLY = ['apply', '--filename=-'];

/**
 * Like `prepareApply`, for the pods of the `kubernetes.yml` in `folder`. The driver writes each stage
 * to that file before applying it, so the file has the user's additions and never lags behind the
 * cluster. Preparing changes nothing.
 * @throws UserError if the file or the cluster can't be read, or the cluster would reject the file
 */
export async function preparePodApply(
  group: PodGroup,
  options: PodApplyOptions,
): Promise<PreparedApply> {
  const { name } = group;
  const read = () => readPods(group, undefined, 'controllerrevisions');
  const now = await read();
  const planned = options.facts.computed;
  const tickTime = Number(readVariable(now.sets[0]?.spec?.template, 'ZOO_TICK_TIME'));
  const facts = tickTime > 0 ? keepTickTime(options.facts, tickTime) : options.facts;
  const membership = podMembership(planned.shape.shape.voters, planned.shape.shape.observers);
  const render = (stage: PodStage) => renderStage(name, { ...options, facts }, stage);
  const last = stageWith(membership, []);
  const { text, notes, source } = await render(last);
  const sets = await tryManifest(group, text);
  const templatesOf = (
    { find, podOf }: PodSnapshot,
    id: number,
  ): [PodTemplate, PodTemplate] | undefined => {
    const running = find('ControllerRevision', revisionOf(podOf(id)))?.data?.spec.template;
    const wanted = setOf(sets, name, id)?.spec?.template;
    return running && wanted && [running, wanted];
  };
  const hostOf = (id: number): string => `${podName(name, id)}.${name}-headless`;
  const [added, removed] = [missingFrom(membership, now.pods), missingFrom(now.pods, membership)];
  const misshapen = refuseShape(facts, [], now.pods.length > 1 ? now.pods.length : 0);
  const refusals = misshapen === undefined ? await refuseClaims(group, sets, added) : [misshapen];
  const differences = stageWith(membership, now.pods).pods.flatMap((member): ServerDifference[] => {
    const server = {
      ...member,
      label: `${member.id}`,
      host: hostOf(member.id),
      settings: [],
    };
    if (added.includes(member)) return [{ ...server, change: 'add' }];
    if (removed.includes(member)) return [{ ...server, change: 'remove' }];
    const templates = templatesOf(now, member.id);
    if (!templates) return [];
    const { settings, problems } = compareTemplates(...templates, digestText);
    refusals.push(...problems);
    return settings.length > 0 ? [{ ...server, change: 'update', settings }] : [];
  });

  let expected = source;
  const applyStage: ApplyStage = async (stage, signal) => {
    const path = join(options.folder, KUBERNETES_FILE);
    const { text: input, source: found } = await render(stage);
    // A later edit or checkout would bypass the refusals and the user's consent.
    if (found !== expected) {
      throw new UserError(
        l10n.t('{0} has changed since the preview. Review it, then apply the plan again.', path),
      );
    }
    // `render` has checked that a link stays inside the folder.
    await writeFileAtomically(await realpath(path), input, (await stat(path)).mode & 0o777);
    expected = input;
    await runKubectlIn(group, APPLY, { input, signal });
  };
  const port = options.sampler.servers[0]?.target.port ?? 0;
  const target: PreparedApply['target'] = {
    key: `pods ${digestText(JSON.stringify([membership, sets.map(({ spec }) => spec?.template && withoutLists(spec.template))]))}`,
    goal: { membership, method: 'restarts' },
    addresses: membership.map(({ id }) => ({
      id,
      host: hostOf(id),
      client: { host: hostOf(id), port },
    })),
    async isStale({ id }) {
      const templates = templatesOf(await read(), id);
      return (
        templates && !isDeepStrictEqual(withoutLists(templates[0]), withoutLists(templates[1]))
      );
    },
    // A leaving pod that was already down took no step, and other objects may differ too.
    verify: () => applyStage(last).then(() => []),
  };
  return {
    scope: 'plan',
    differences,
    fileChanges: describeFileChanges(KUBERNETES_FILE, source, text),
    notes,
    refusals: [...new Set(refusals)],
    unnamed: [],
    target: refusals.length > 0 ? undefined : target,
    driver: new KubectlDriver(group, applyStage),
  };
}

/** Merges a stage of the plan into the user's file, and returns the result without saving it. */
async function renderStage(
  name: string,
  { facts, planFile, folder }: PodApplyOptions & { facts: PlanFacts },
  podStage: PodStage,
): Promise<{ text: string; source: string; notes: string[] }> {
  const files = new Map<string, string>();
  const targets = new Set(['kubernetes'] as const);
  const result = await configChanges(
    facts,
    { targets, planFile, name, podStage },
    async (paths) => {
      for (const path of paths) {
        const text = await readConfigText(folder, path);
        if (text !== undefined) files.set(path, text);
      }
      return files;
    },
  );
  const path = join(folder, KUBERNETES_FILE);
  if (isProblems(result)) throw new UserError(`${path}: ${result[0]?.message}`);
  const [change] = result.changes;
  const isOurs = change?.kind === 'changed' || change?.kind === 'unchanged';
  // A new file would drop what the user has added to the running StatefulSet.
  if (!isOurs || result.notes.some(({ kind }) => kind === 'renamed'))
    throw new UserError(
      l10n.t('{0} must be the file that the StatefulSet {1} was created from.', path, name),
    );
  const source = files.get(KUBERNETES_FILE) ?? '';
  return {
    source,
    text: 'text' in change ? change.text : source,
    notes: result.notes.filter(({ kind }) => kind !== 'podStage').map(noteText),
  };
}

/** Returns the StatefulSets as the API server would store them, without changing anything. */
async function tryManifest(group: PodGroup, input: string): Promise<KubernetesObject[]> {
  try {
    const args = [...APPLY, '--dry-run=server', '--output=json'];
    const objects = parseObjects(await runKubectlIn(group, args, { input }));
    return objects.filter(({ kind }) => kind === 'StatefulSet');
  } catch (cause) {
    if (!/updates to statefulset spec|field is immutable/.test(messageOf(cause))) throw cause;
    throw new UserError(
      l10n.t(
        'kubernetes.yml changes an immutable field, usually volumeClaimTemplates. Restore it from kubectl get statefulset {0} -o yaml. To expand a volume, edit its claim.',
        group.name,
      ),
      { cause },
    );
  }
}

/** Refuses old claims that new pods would mount, and a policy that deletes claims. */
async function refuseClaims(
  group: PodGroup,
  sets: readonly KubernetesObject[],
  added: PodStage['pods'],
): Promise<string[]> {
  const { context, namespace, name } = group;
  if (sets.some(({ spec }) => spec?.persistentVolumeClaimRetentionPolicy?.whenScaled === 'Delete'))
    return [
      l10n.t(
        'Set whenScaled to Retain in kubernetes.yml. Otherwise, removing a pod deletes its data.',
      ),
    ];
  if (added.length === 0) return [];
  const listed = await runKubectlIn(group, ['get', 'persistentvolumeclaims', '--output=name']);
  const existing = listed.split(/\s+/).map((line) => line.split('/')[1]);
  const leftover = added
    .flatMap(({ id }) =>
      (setOf(sets, name, id)?.spec?.volumeClaimTemplates ?? []).map(
        ({ metadata }) => `${metadata.name}-${podName(name, id)}`,
      ),
    )
    .filter((claim) => existing.includes(claim));
  if (leftover.length === 0) return [];
  return [
    l10n.t(
      'New pods would start with old data, which may be another ensemble’s. Check the namespace, and back up that data. Only if nothing needs it, delete the claims {0} in {1}.',
      leftover.join(' '),
      `${context}/${namespace}`,
    ),
  ];
}
