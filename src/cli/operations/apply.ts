import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import { parseHosts } from '../../domain/capacity/config/common/servers';
import { parsePlan } from '../../domain/capacity/plan/document';
import { planFacts } from '../../domain/capacity/report/plan';
import { describeMissedGoals } from '../../domain/capacity/report/planText';
import { inEnglish } from '../../domain/common/language';
import { isProblems } from '../../domain/common/problem';
import { decodeTextFile } from '../../domain/common/textFile';
import { describeDifferences, describePlanMatch } from '../../domain/operations/apply/differences';
import { collectLines } from '../../domain/operations/apply/members';
import { listEntries } from '../../domain/operations/apply/settings';
import { prepareApply } from '../../services/operations/rollout/prepareApply';
import { preparePodApply } from '../../services/operations/rollout/preparePodApply';
import { Writer } from '../../zk/api/writer';
import {
  printInfeasible,
  printProblems,
  readPlanFile,
  resolvePlanFolder,
} from '../capacity/planFile';
import { defineCommand, EXIT, type OptionValues, UsageError } from '../shared/command';
import { CONFIRM_OPTION, confirmChange } from '../shared/confirmation';
import { CONNECTION } from '../shared/ensemble';
import { describeReadError } from '../shared/fileError';
import { singleLine, write } from '../shared/output';
import { ROLLOUT_OPTIONS, runRolloutCommand } from './rolloutCommand';
import { formatRefusals } from './rolloutOutput';

const { group } = CONFIRM_OPTION.confirm;

const options = {
  config: {
    type: 'string',
    value: 'folder',
    complete: 'file',
    help: l10n.t('with --kubectl, the folder with kubernetes.yml (default: the plan’s own)'),
  },
  hosts: { type: 'string', value: 'names', help: l10n.t('the hosts of new servers, in ID order') },
  members: {
    type: 'string',
    value: 'file',
    complete: 'file',
    help: l10n.t('the wanted server.N lines, to choose who leaves or to set ports'),
  },
  gone: {
    type: 'string',
    value: 'ids',
    help: l10n.t('finish without these servers, whose hosts will never return'),
  },
  ...ROLLOUT_OPTIONS,
  'allow-missed-goals': {
    type: 'boolean',
    group,
    help: l10n.t('apply a plan that fails zkw plan --check'),
  },
  'clients-moved': {
    type: 'boolean',
    group,
    help: l10n.t('confirm that every client’s connect string names servers that stay'),
  },
} as const;

export const command = defineCommand({
  summary: l10n.t('Add and remove servers to match a plan'),
  description: l10n.t('Without --apply or --manual, prints the differences and the steps.'),
  arguments: [{ name: 'plan', help: l10n.t('a *.zkplan.json file'), complete: 'file' }, CONNECTION],
  options,
  examples: {
    'zkw apply zk.zkplan.json prod': l10n.t('Show what would change'),
    "zkw apply zk.zkplan.json prod --hosts zk4,zk5 --apply --run './rollout-step.sh {action} {host} {id} {servers}' --confirm prod":
      l10n.t('Add two servers with the example script'),
  },
  errorCode: EXIT.inconclusive,
  run: ({ plan, connection }, values) => run(plan, connection, values),
});

async function run(path: string, connection: string, values: OptionValues<typeof options>) {
  const { json } = values;
  const hosts = parseHosts(values.hosts ?? '');
  if (!hosts) throw new UsageError(l10n.t('--hosts takes names or addresses, separated by commas'));
  if (values.gone !== undefined && (values.kubectl || !/^\d+(?:,\d+)*$/.test(values.gone)))
    throw new UsageError(l10n.t('--gone takes server IDs, separated by commas, and not --kubectl'));
  const gone = values.gone?.split(',').map(Number);
  const text = await readPlanFile(path);
  if (text === undefined) return EXIT.usage;
  const document = parsePlan(text);
  if (isProblems(document)) return printProblems(path, document, EXIT.usage);
  const facts = inEnglish(() => planFacts(document.input));
  if (isProblems(facts)) return printInfeasible(path, document.input, facts);
  if (values.config !== undefined && !values.kubectl)
    throw new UsageError(l10n.t('--config requires --kubectl; on hosts, only the members change'));
  if (values.members !== undefined && (values.kubectl || hosts.length > 0))
    throw new UsageError(l10n.t('--members can’t be combined with --hosts or --kubectl'));
  const members = values.members === undefined ? undefined : await readMembers(values.members);
  const missedGoals = describeMissedGoals(facts.plan);
  for (const { host } of collectLines(members ?? []).values()) hosts.push(host);
  // The user has named these hosts, so unlike those in the plan, they need no confirmation.
  const on = [values.on ?? [], hosts].flat().join();
  return runRolloutCommand(
    connection,
    { ...values, on },
    async ({ sampler, client, ensemble, pods }) => {
      const acts = values.apply || values.manual;
      const writer = acts ? new Writer(ensemble.name, client, () => true) : undefined;
      // Testing the right to use reconfig counts as a write.
      if (acts) await confirmChange({ ...values, client, ensemble });
      const planFile = basename(path);
      const inputs = { facts, planFile, hosts, members, gone, sampler, writer };
      const {
        target,
        unnamed,
        driver,
        planHosts: _,
        ...found
      } = await (pods
        ? preparePodApply(pods, {
            ...inputs,
            folder: values.config ?? (await resolvePlanFolder(path, document.input)),
          })
        : prepareApply(inputs));
      const { scope, differences, fileChanges = [], notes, refusals } = found;
      const missed = differences.length > 0 ? missedGoals : [];
      const lines = [
        ...describeDifferences(differences),
        ...fileChanges,
        ...missed.map((goal) => singleLine(l10n.t('The plan misses a goal. {0}', goal))),
        ...(target && differences.length === 0 ? [describePlanMatch(scope)] : []),
        ...notes.map(singleLine),
        ...(target ? [] : formatRefusals(refusals)),
        ...(unnamed.length > 0 ? [l10n.t('To name new servers, add --hosts.')] : []),
      ];
      if (!json) await write(`${lines.join('\n')}\n${target ? '\n' : ''}`);
      else if (!target)
        await write(`${JSON.stringify({ ...found, verdict: 'unsafe' }, null, 2)}\n`);
      if (!target) return EXIT.failed;
      // A standalone server has no members to change.
      if (!target.goal) {
        if (json) await write(`${JSON.stringify({ ...found, verdict: 'done' }, null, 2)}\n`);
        return EXIT.ok;
      }
      const leaving = differences.filter(({ change }) => change === 'remove').map(({ id }) => id);
      const questions: Record<string, string> = {};
      if (missed.length > 0 && !values['allow-missed-goals'])
        questions['--allow-missed-goals'] = l10n.t('Apply a plan that misses its goals?');
      if (leaving.length > 0 && !values['clients-moved']) {
        questions['--clients-moved'] = l10n.t(
          'Servers to remove: {0}. Does every client’s connect string name servers that stay?',
          leaving.join(', '),
        );
      }
      return { target, driver, json: { ...found, missedGoals }, questions };
    },
    { canRecover: true },
  );
}

async function readMembers(path: string): Promise<[string, string][]> {
  try {
    return listEntries(decodeTextFile(await readFile(path)));
  } catch (error) {
    throw new UsageError(describeReadError(path, error));
  }
}
