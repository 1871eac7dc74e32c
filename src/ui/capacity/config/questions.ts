import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { type ConfigTarget, isTarget, TARGETS } from '../../../domain/capacity/config/common/file';
import { relativeFolder } from '../../../domain/capacity/config/common/inside';
import { isName } from '../../../domain/capacity/config/common/names';
import { parseHosts } from '../../../domain/capacity/config/common/servers';
import { configChanges, findEnsembleName } from '../../../domain/capacity/config/configChanges';
import type { FileChange } from '../../../domain/capacity/config/merge/merge';
import { defaultFolder, findOtherPlan } from '../../../domain/capacity/config/planFolder';
import { findTlsFile } from '../../../domain/capacity/config/write';
import { hasRunningServers } from '../../../domain/capacity/inputs/inputFields';
import { type PlanFacts, planFacts } from '../../../domain/capacity/report/plan';
import { inEnglish } from '../../../domain/common/language';
import { isProblems, joinMessages } from '../../../domain/common/problem';
import { hostText } from '../../../domain/common/serverLine';
import { pickAtLeastOne } from '../../shared/prompts/pickAtLeastOne';
import {
  getStepHeader,
  linkSteps,
  type PickItem,
  type Prompter,
  type PromptHeader,
  runSteps,
  type Step,
  type StepTable,
} from '../../shared/prompts/prompter';

/** The workspace folder that contains a plan. Paths are relative to it, with `/` separators. */
export interface ConfigFolder {
  /** Returns the reason why a file or folder is not writable, or undefined if it is. */
  refusal(path: string): Promise<string | undefined>;
  /** Returns the contents of the files that exist. Rejects if a symlink leads out of the folder. */
  read(paths: readonly string[]): Promise<Map<string, string>>;
  /** Shows a diff of the changes. */
  showChanges(changes: readonly FileChange[]): Promise<void>;
  /** Writes the new and changed files as a single undoable edit. */
  write(changes: readonly FileChange[]): Promise<void>;
}

/** The targets to write, and their folder. */
export interface TargetChoice {
  readonly targets: readonly string[];
  readonly folder: string;
  readonly name: string;
}

export interface ConfigChoices extends TargetChoice {
  readonly targets: readonly ConfigTarget[];
  /** The plan, resized if the servers turned out to use TLS. */
  readonly facts: PlanFacts;
  /** The hosts of the servers that the files don't list yet. */
  readonly hosts: readonly string[];
}

interface Draft extends ConfigChoices {
  /** The `MAIN_FILES` that already exist. */
  existing: ReadonlySet<string>;
  /** Whether the plan or the existing files call for TLS. */
  needsTls: boolean;
  /** The hosts that new servers would get. Empty if the plan names all of them. */
  proposed: readonly string[];
  facts: PlanFacts;
  targets: ConfigTarget[];
  folder: string;
  name: string;
  hosts: readonly string[];
  isQuick: boolean;
}

const MAIN_FILES = { zoo: 'zoo.cfg', kubernetes: 'kubernetes.yml' } as const;

const isNew = (
  { targets, existing }: Draft,
  ...candidates: readonly (keyof typeof MAIN_FILES)[]
): boolean =>
  candidates.some((target) => targets.includes(target) && !existing.has(MAIN_FILES[target]));

type StepName = 'targets' | 'folder' | 'access' | 'hosts' | 'name' | 'review';

const STEPS: StepTable<StepName, Draft> = {
  targets: ({ isQuick }) => !isQuick,
  folder: ({ isQuick }) => !isQuick,
  access: (draft) => !draft.needsTls && isNew(draft, 'zoo', 'kubernetes'),
  hosts: ({ proposed }) => proposed.length > 0,
  name: ({ isQuick, targets }) => !isQuick && NAMED.some((target) => targets.includes(target)),
  review: () => true,
};

/** Targets whose files use the ensemble's name. */
const NAMED: readonly ConfigTarget[] = ['compose', 'kubernetes', 'systemd', 'prometheus', 'pool'];

export interface WriteRequest {
  readonly facts: PlanFacts;
  /** The plan's path in the workspace folder. */
  readonly planPath: string;
  /** The initial selection. */
  readonly first: TargetChoice;
  /** Accepts that selection without asking. The list of files still offers to change it. */
  readonly isQuick?: boolean;
}

export const planFileOf = ({ planPath }: WriteRequest): string => planPath.replace(/^.*\//, '');

/** Sizes a plan for servers with TLS. */
function withTls({ input }: PlanFacts): PlanFacts {
  const facts = inEnglish(() =>
    planFacts({ ...input, ensemble: { ...input.ensemble, tls: true } }),
  );
  if (!isProblems(facts)) return facts;
  throw new UserError(l10n.t('There is nothing to write for this plan: {0}', joinMessages(facts)));
}

/**
 * Prompts for the targets and output folder, for the access level of a first installation, and for
 * the hosts of new servers.
 * @param review the last step. Resolves to `choose` to start over with all questions.
 */
export async function askConfigQuestions(
  request: WriteRequest,
  ui: Prompter,
  place: ConfigFolder,
  review: (chosen: ConfigChoices, header: PromptHeader) => Promise<'choose' | undefined>,
): Promise<void> {
  const { facts, planPath, first, isQuick = false } = request;
  const planFile = planFileOf(request);
  const draft: Draft = {
    ...first,
    facts,
    targets: first.targets.filter(isTarget),
    hosts: [],
    proposed: [],
    needsTls: false,
    existing: new Set(),
    isQuick,
  };
  /** Ignores read errors, which are reported later, before anything is written. */
  const read = (paths: readonly string[]) =>
    readIn(place, draft.folder, paths).catch(() => new Map<string, string>());
  const setTls = async (hasTls: boolean): Promise<void> => {
    draft.facts = hasTls ? withTls(facts) : facts;
    const options = { targets: new Set(draft.targets), planFile, name: draft.name };
    const found = await configChanges(draft.facts, options, read);
    const added = isProblems(found) ? [] : found.servers.filter((server) => server.isNew);
    const areNamed = added.every(({ id }) => id in facts.input.ensemble.hosts);
    draft.proposed = areNamed ? [] : added.map(({ host }) => host);
  };
  const findExisting = async (): Promise<void> => {
    const found = await read(Object.values(MAIN_FILES));
    draft.name = (await findEnsembleName(read))?.name ?? first.name;
    // Running servers already have their ports.
    const running = hasRunningServers(facts.input) ? [MAIN_FILES.zoo] : [];
    draft.existing = new Set([...found.keys(), ...running]);
    draft.needsTls =
      facts.input.ensemble.tls || findTlsFile(new Set(draft.targets), found) !== undefined;
    await setTls(draft.needsTls);
  };
  const asked = (name: StepName) => getStepHeader(STEPS, draft, name, l10n.t('Write Config Files'));
  if (await findOtherPlan(planFile, read)) draft.folder = defaultFolder(planPath);
  await findExisting();
  const steps = linkSteps(STEPS, draft, {
    targets: async () => {
      const question = {
        ...asked('targets'),
        placeholder: l10n.t('Choose what to write'),
        items: targetItems(),
        chosen: draft.targets,
      };
      const hint = l10n.t('Choose at least one, or press Escape to cancel.');
      draft.targets = await pickAtLeastOne(ui, question, hint);
    },
    folder: async () => {
      const folder = await ui.input({
        ...asked('folder'),
        prompt: l10n.t('Folder for the files, inside the plan’s workspace folder'),
        value: draft.folder,
        validate: async (text) => {
          const path = relativeFolder(text);
          return path === undefined
            ? l10n.t('Enter a folder inside the workspace folder, such as config/zookeeper.')
            : place.refusal(path);
        },
      });
      draft.folder = relativeFolder(folder) ?? '';
      await findExisting();
    },
    access: async () => {
      const hasTls = await ui.pick({
        ...asked('access'),
        placeholder: l10n.t('Who can reach these servers?'),
        active: draft.facts.input.ensemble.tls,
        items: [
          {
            value: false,
            label: l10n.t('Trusted network'),
            description: l10n.t('No encryption and no authentication'),
          },
          {
            value: true,
            label: l10n.t('Require TLS'),
            description: l10n.t('Encrypted, with a certificate for each client'),
          },
        ],
      });
      await setTls(hasTls);
    },
    hosts: async () => {
      const count = draft.proposed.length;
      const text = await ui.input({
        ...asked('hosts'),
        prompt: l10n.t('Names or addresses of the new ZooKeeper servers, separated by commas'),
        value: draft.proposed.map((host, at) => hostText(draft.hosts[at] ?? host)).join(', '),
        validate: (typed) =>
          parseHosts(typed)?.length === count
            ? undefined
            : l10n.t('Enter {0} names or addresses, such as zk1.example.com.', count),
      });
      draft.hosts = parseHosts(text) ?? [];
    },
    name: async () => {
      draft.name = await ui.input({
        ...asked('name'),
        prompt: l10n.t(
          'Ensemble name, used for its systemd unit, Kubernetes objects, Compose project, and scrape job',
        ),
        value: draft.name,
        validate: (text) =>
          isName(text)
            ? undefined
            : l10n.t(
                'Use up to 40 lowercase letters, digits, and hyphens, starting with a letter.',
              ),
      });
    },
    review: async (): Promise<Step | undefined> => {
      const { targets, folder, name } = draft;
      // Drop the answer if the question no longer applies.
      const hosts = STEPS.hosts(draft) ? draft.hosts : [];
      const header = asked('review');
      const shown = header.totalSteps === 1 ? { title: header.title } : header;
      if (!(await review({ targets, folder, name, hosts, facts: draft.facts }, shown)))
        return undefined;
      draft.isQuick = false;
      return steps.targets;
    },
  });
  const start = (['targets', 'access', 'hosts'] as const).find((step) => STEPS[step](draft));
  await runSteps(steps[start ?? 'review']);
}

/** Converts a path in the output folder to a workspace-relative path. */
export const pathIn = (folder: string, path: string): string =>
  folder === '' ? path : `${folder}/${path}`;

/** Reads files by their paths in the output folder. */
export async function readIn(
  place: ConfigFolder,
  folder: string,
  paths: readonly string[],
): Promise<Map<string, string>> {
  const texts = await place.read(paths.map((path) => pathIn(folder, path)));
  return new Map(
    paths.flatMap((path) => {
      const text = texts.get(pathIn(folder, path));
      return text === undefined ? [] : [[path, text] as const];
    }),
  );
}

/** Returns the quick pick items for the targets. */
function targetItems(): PickItem<ConfigTarget>[] {
  const texts: Record<ConfigTarget, readonly [label: string, description: string]> = {
    zoo: ['zoo.cfg', l10n.t('Configuration of each server')],
    dynamic: ['zoo.cfg.dynamic', l10n.t('The server list in a separate file')],
    myid: ['myid', l10n.t('Each server’s ID')],
    java: ['java.env', l10n.t('Java heap size and options')],
    metrics: [
      l10n.t('Metrics for Prometheus in zoo.cfg'),
      l10n.t('Needs a build with the provider; Debian’s 3.8 does not start with it'),
    ],
    compose: ['docker-compose.yml', l10n.t('The ensemble in containers on this machine')],
    kubernetes: ['kubernetes.yml', l10n.t('StatefulSet, Services, NetworkPolicy')],
    systemd: [l10n.t('systemd unit'), l10n.t('Runs an unpacked ZooKeeper')],
    prometheus: [
      l10n.t('Prometheus alert rules'),
      l10n.t('Alerts when the ensemble deviates from the plan; requires Metrics'),
    ],
    pool: [l10n.t('Pool of servers'), l10n.t('Proxies that spread requests as planned')],
    summary: [
      'PLAN.md',
      l10n.t('Installation steps, rationale, and a runbook for adding or removing servers'),
    ],
    local: [
      l10n.t('Local ensemble'),
      l10n.t('The same ensemble on loopback, to try out on this machine'),
    ],
  };
  return TARGETS.map((value) => {
    const [label, description] = texts[value];
    return { value, label, description };
  });
}
