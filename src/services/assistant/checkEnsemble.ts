import { findWrittenSettings } from '../../domain/capacity/config/writtenSettings';
import { chooseNextStep, describeVerdict } from '../../domain/findings/answer';
import { verdictOf } from '../../domain/findings/report';
import { groupGaps, reportJson } from '../../domain/findings/reportText';
import { limitsJson } from '../../domain/health/limits/limitText';
import type { ZPath } from '../../domain/znodes/path';
import { type CheckOptions, checkSession } from '../health/check/runCheck';
import { addLimits } from '../health/limits/addLimits';
import { UsageStore } from '../health/limits/usageStore';
import type { Level } from './accessLevel';
import { describeCutOff } from './cutOff';
import { findCalledPlan } from './evaluatePlan';
import type { ReadRequest } from './tool';
import { describeWithheld, findRequiredLevel, maskForModel } from './withholding';

/** Keeps the result small enough for a model. The rest of a finding's paths add little. */
const MAX_PATHS = 20;

const READ_LOGS = {
  text: 'Ask the user to click Read Server Logs on the Health page, or to run zkw check with --log or --log-command.',
};

const WITHOUT_FILES =
  'The servers were compared with the plan alone, and its config files may set other values. If the plan is saved, pass its file.';

/** The plan and config files that the servers should match. `planNote` says what is missing. */
type Expected = Pick<CheckOptions, 'plan' | 'written'> & { readonly planNote?: string };

async function readExpected({ input, locatePlan }: ReadRequest): Promise<Expected> {
  if (input.file === undefined && !input.plan) return {};

  const { input: plan, place } = await findCalledPlan(input, locatePlan);
  if (!place) return { plan, planNote: WITHOUT_FILES };
  return { plan, written: await findWrittenSettings(place.planPath, plan, place.read) };
}

/**
 * Returns the report of `zkw check --json`, but with each remedy apart from the `detail`, which
 * quotes untrusted text, and with the gaps grouped as in `--details`.
 * The rules get to read only the values that the assistant could read itself.
 */
export async function checkEnsemble(request: ReadRequest): Promise<object> {
  const { session, path, rateLimiter, signal } = request;
  const { planNote, ...expected } = await readExpected(request);
  const sampler = await request.getSampler();

  const withheld = new Map<ZPath, Level>();
  // If the ACL can't be read, as when the znode is missing, the value stays hidden.
  const mayReadValue = (znode: ZPath): Promise<boolean> =>
    findRequiredLevel(request, znode).then(
      (level) => {
        if (level) withheld.set(znode, level);
        return level === undefined;
      },
      () => false,
    );

  const options = { ...expected, sampler, path, mayReadValue, rateLimiter, signal };
  const store = new UsageStore(request.usageFolder, session.options);
  const result = await checkSession(session, { ...options, baseline: await store.readBaseline() });
  const { report, limits } = await addLimits(result, store, await request.findPrometheus());

  const withoutRemedies = report.findings.map((finding) => ({ ...finding, remedy: [] }));
  const { findings, claims } = reportJson({ ...report, findings: withoutRemedies });
  const examples = [...withheld.keys()].slice(0, 3).map((znode) => maskForModel(request, znode));
  const hidden = describeWithheld(
    request,
    `The check could not read values that it needs, such as ${examples.join(', ')}, so an application may be down without a finding.`,
    [...withheld.values()],
  );

  return {
    hidden,
    answer:
      hidden && verdictOf(report) === 'healthy'
        ? 'the servers are healthy, but the state of the applications is unknown'
        : describeVerdict(report),
    planNote,
    nextStep: chooseNextStep(report, READ_LOGS),
    findings: findings.map((entry, at) => ({
      ...entry,
      paths: entry.paths.slice(0, MAX_PATHS),
      cutOff: describeCutOff(entry.paths.length, 'paths', 'zkw check --json', MAX_PATHS),
      remedy: report.findings[at]?.remedy,
    })),
    notChecked: groupGaps(report.notChecked),
    claims,
    limits: limitsJson(limits),
  };
}
