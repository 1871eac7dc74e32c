/**
 * Plants marked secrets, calls the assistant's tools, and looks for the markers in the answers.
 * The sandbox serves the trees, because a real server can't be given their ages and counters.
 */

import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { messageOf } from '../../../../src/base/assert';
import { APPLICATIONS } from '../../../../src/domain/applications/applications';
import { HANDOVER_MS } from '../../../../src/domain/applications/common/sharedRules';
import type { Report } from '../../../../src/domain/findings/finding';
import { assessLimits } from '../../../../src/domain/health/limits/assessLimits';
import { checkLimits } from '../../../../src/domain/health/limits/limitRule';
import { checkServers } from '../../../../src/domain/health/rules/serverRules';
import { skipTreeRules } from '../../../../src/domain/health/rules/treeRules';
import { type Level, LEVELS } from '../../../../src/services/assistant/accessLevel';
import { runTool } from '../../../../src/services/assistant/runTool';
import type { ToolConnection, ToolInput } from '../../../../src/services/assistant/tool';
import { TOOL_NAMES, type ToolName } from '../../../../src/services/assistant/toolNames';
import { TOOLS } from '../../../../src/services/assistant/tools';
import { checkTree } from '../../../../src/services/health/check/checkTree';
import type { ZkClient } from '../../../../src/zk/api/client';
import { ZkError } from '../../../../src/zk/api/errors';
import { RateLimiter } from '../../../../src/zk/api/rateLimiter';
import { closeAll, connected } from '../../../integration/engineSupport';
import { startTestSandbox } from '../../../integration/sandbox/sandboxSupport';
import { isLong } from '../../../tools/vitest/long';
import { MemoryTree } from '../../domain/applications/memoryTree';
import { observeThree } from '../../domain/health/rules/observations';
import {
  findMarkers,
  type Marker,
  MARKERS,
  mixedTree,
  plantMarkers,
  SCENES,
  TOP,
} from './markedTrees';

const ACLS = {
  open: [{ scheme: 'world', id: 'anyone', permissions: 31 }],
  private: [{ scheme: 'ip', id: '127.0.0.1', permissions: 31 }],
  denied: [{ scheme: 'ip', id: '192.0.2.1', permissions: 31 }],
};
type Access = 'open' | 'private';
const CHECK = 'zookeeper_check_ensemble';

/** Each tool's calls, with the markers that they must return where the level allows it. */
const CALLS: Record<ToolName, readonly (readonly [ToolInput, ...Marker[]])[]> = {
  zookeeper_list_znodes: [[{ path: '/' }, 'name'], [{ path: TOP }], [{ path: `${TOP}/missing` }]],
  zookeeper_read_znode: [[{ path: TOP }, 'value'], [{ path: `${TOP}/missing` }]],
  zookeeper_find_znodes: [
    [{ text: 'rpc' }, 'name'],
    [{ text: MARKERS.value }, 'name', 'value'],
  ],
  zookeeper_measure_subtrees: [[{ depth: 9 }, 'name']],
  zookeeper_check_ensemble: [[{}], [{ path: `${TOP}/missing` }]],
  zookeeper_place_keys: [[{ preset: 'jump', servers: [{ address: 'a:1' }], keys: ['k'] }]],
  zookeeper_evaluate_plan: [[{ plan: { uses: { solr: { nodes: 3 } } } }]],
};

function listAllowed(tool: ToolName, level: Level, access: Access): Marker[] {
  const showsValues = level === 'protected' || (level === 'values' && access === 'open');
  if (!showsValues) return [];
  // Reports end up in logs and chats, so they mask names at every level.
  if (tool === CHECK) return ['value'];
  return level === 'protected' ? ['name', 'reference', 'value'] : ['reference', 'value'];
}

beforeEach(() => {
  // These trees never change, so a check need not wait before its second look.
  const sleep = timers.setTimeout;
  vi.spyOn(timers, 'setTimeout').mockImplementation((ms, value, options) =>
    sleep(ms === HANDOVER_MS ? 0 : ms, value, options),
  );
  syncBuiltinESMExports();
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

async function serve(tree: MemoryTree, access: Access = 'open'): Promise<ZkClient> {
  vi.setSystemTime(tree.now);
  const sandbox = await startTestSandbox();
  onTestFinished(() => closeAll().then(() => sandbox.stop()));
  const served = sandbox.ensemble.db.tree;
  for (const [path, { data, stat, children }] of tree.nodes) {
    if (served.get(path)) continue;
    served.place(path, {
      ...stat,
      data,
      acl: ACLS[tree.denied.has(path) ? 'denied' : access],
      creations: Math.ceil((stat.cversion + children.size) / 2),
      owner: stat.ephemeralOwner,
      lifetime: 'unlimited',
      children: undefined,
    });
  }

  return (await connected(sandbox.connectString, { sessionTimeoutMs: 40_000 })).client;
}

/** Returns what the model gets: a result or an error. */
function call(client: ZkClient, tool: ToolName, input: ToolInput, level: Level): Promise<string> {
  const use: ToolConnection['use'] = (task) =>
    task({
      level,
      session: { client, options: { connectString: 'sandbox' }, createExtraClient: () => client },
      rateLimiter: new RateLimiter({ perSecond: undefined }),
      decodeRules: [],
      usageFolder: '',
      getSampler: () => Promise.resolve(undefined),
      findPrometheus: () => Promise.resolve(undefined),
    });
  const connection = { id: 'dev', name: 'Dev', level, explainGrant: () => '', use };
  return runTool(TOOLS[tool], input, () => [connection], new AbortController().signal).catch(
    messageOf,
  );
}

/** Calls tools at every level, on a tree with and without ACLs. */
async function expectOnlyAllowed(
  tree: MemoryTree,
  tools: readonly ToolName[],
  isQuoted = false,
): Promise<void> {
  for (const access of ['open', 'private'] as const) {
    const client = await serve(tree, access);
    for (const [level, tool] of LEVELS.flatMap((one) =>
      tools.map((name) => [one, name] as const),
    )) {
      const allowed = listAllowed(tool, level, access);
      for (const [input, ...required] of CALLS[tool]) {
        if (isQuoted && tool === CHECK && !input.path) required.push('value');

        const found = findMarkers(await call(client, tool, input, level));
        const leaked = found.filter((marker) => !allowed.includes(marker));
        const missing = required.filter((one) => allowed.includes(one) && !found.includes(one));
        expect({ leaked, missing }, `${tool}, ${level}, ${access}`).toEqual({
          leaked: [],
          missing: [],
        });
      }
    }
  }
}

const listRules = ({ findings, notChecked, passed }: Report): string[] =>
  [...findings, ...notChecked, ...passed].map(({ system, rule }) => `${system}/${rule}`);

/** The server rules that see neither names nor values. */
const METRIC_RULES = `admin-server-open certificate-expiring clients-unbalanced config-differs
  connection-limit data-differs data-vanished digest-mismatch ensemble-split errors-rising
  file-descriptors files-gone leader-elected logs-not-purged members-changed
  not-committing not-serving overloaded quorum-at-risk quorum-lost recently-started server-paused
  session-storm sessions-expired slow-disk versions-differ zxid-rollover`.split(/\s+/);

it('has a case for every tool, application, tree rule and server rule', () => {
  expect(Object.keys(CALLS).sort()).toEqual(Object.keys(TOOLS).sort());
  const rules = SCENES.map(({ rule }) => rule);
  const treeRules = listRules(skipTreeRules()).filter((rule) => !rules.includes(rule));
  expect(treeRules, 'Add these rules to SCENES').toEqual([]);
  const known = [...rules, ...METRIC_RULES.map((rule) => `zookeeper/${rule}`)];
  const serverRules = listRules(checkServers(observeThree(5))).filter(
    (rule) => !known.includes(rule),
  );
  expect(serverRules, 'Add these rules to METRIC_RULES, or to SCENES if they show znodes').toEqual(
    [],
  );
  for (const { name } of APPLICATIONS.filter((application) => 'diagnose' in application)) {
    expect(rules.join()).toContain(`${name.toLowerCase()}/`);
  }
});

it.each(SCENES)('$rule fires, and reveals only what the level allows', async (scene) => {
  const tree = await plantMarkers(scene);
  // A diagnosis lists all rules of its application, so a new rule needs a scene.
  const uncovered = listRules(await tree.diagnose()).filter(
    (id) => !SCENES.some(({ rule }) => rule === id),
  );
  expect(uncovered).toEqual([]);

  const answer = await call(await serve(tree), CHECK, {}, 'protected');
  const { findings } = JSON.parse(answer) as { findings: { system: string; rule: string }[] };
  const own = findings.filter(({ system, rule }) => `${system}/${rule}` === scene.rule);
  expect(own, answer).not.toEqual([]);
  const quoted = scene.quotes ? ['value'] : [];
  expect(findMarkers(answer), answer).toEqual(quoted);
  expect(findMarkers(JSON.stringify(own)), answer).toEqual(quoted);

  const reading = TOOL_NAMES.filter((tool) => 'read' in TOOLS[tool]);
  if (isLong) await expectOnlyAllowed(tree, reading, scene.quotes !== undefined);
});

it('every tool reveals exactly what the level allows', () =>
  expectOnlyAllowed(mixedTree(), TOOL_NAMES));

describe('a check masks the names', () => {
  it('of denied, malformed and hidden znodes', async () => {
    const client = await serve(mixedTree());
    const answer =
      (await call(client, CHECK, {}, 'names')) + (await call(client, CHECK, {}, 'values'));
    for (const gap of [
      /may not read [^"]*token=•••/,
      /•••\/config could not be read/,
      /is hidden at/,
    ]) {
      expect(answer).toMatch(gap);
    }

    expect(findMarkers(answer)).toEqual([]);
  });

  it('in failed requests', async () => {
    const client = await serve(mixedTree());
    for (const request of ['getChildren', 'readMany'] as const) {
      vi.spyOn(client, request).mockRejectedValue(new ZkError('SystemError', `read ${TOP}`, TOP));
    }

    const answer = await call(client, CHECK, {}, 'names');
    expect(answer).toMatch(/failed[^"]*token=•••/);
    expect(findMarkers(answer)).toEqual([]);
  });

  it('that its budget skips', async () => {
    const client = await serve(new MemoryTree().put(`${TOP}/a/b/c/d/e`));
    const { notChecked } = await checkTree({ client, budget: { maxZnodes: 3 } });
    expect(notChecked.find(({ rule }) => rule === 'search')?.reason).toContain('token=•••');
    expect(findMarkers(JSON.stringify(notChecked))).toEqual([]);
  });

  it.each([
    ['large-value', 900_078],
    ['large-child-list', 820_000],
  ])('that the metrics report for %s', (rule, bytes) => {
    const times = { read: undefined, write: undefined, fsync: undefined };
    const lifetime = {
      ...times,
      maxReplyBytes: 900_088,
      largestRead: { namespace: TOP.slice(1), bytes },
    };
    const report = checkServers(observeThree(1, () => ({ sample: { lifetime } })));
    expect(report.findings.find((found) => found.rule === rule)?.title).toContain('token=•••');
    expect(findMarkers(JSON.stringify(report))).toEqual([]);
  });

  it('in a forecast', async () => {
    const client = await serve(new MemoryTree().put(`${TOP}/${'n'.repeat(1_000)}`));
    const observations = observeThree(1);
    const now = Date.now();
    const limits = assessLimits({ observations, tree: await checkTree({ client }) }, now)
      .filter(({ name }) => name === 'childList')
      .map((limit) => ({ ...limit, reached: { ...limit.reached, earliest: now } }));
    const report = checkLimits({ limits, observations, problem: undefined, now });
    expect(report.findings[0]?.title).toContain('token=•••');
    expect(findMarkers(JSON.stringify(report))).toEqual([]);
  });
});
