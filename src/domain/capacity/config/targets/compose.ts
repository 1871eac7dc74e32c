import * as l10n from '@vscode/l10n';
import { isProblems, type Result } from '../../../common/problem';
import { listStages, voterIds } from '../../../rollout/stages';
import type { PlanFacts } from '../../report/plan';
import { block } from '../common/blocks';
import { memoryMiB, memoryReason, openFilesReason } from '../common/facts';
import type { ConfigFile, TargetOptions } from '../common/file';
import {
  countRoles,
  isStandalone,
  membershipOf,
  type PlannedServer,
  planServers,
} from '../common/servers';
import { reason, REGENERATED, yamlText } from '../common/text';
import type { WriteResult } from '../common/writeResult';
import { METRICS_PORT } from '../common/zooKeys';
import {
  containerMerge,
  containerServers,
  IMAGE,
  imageVariables,
  serversVariable,
  variableValue,
} from './container';
import { READY } from './kubernetesStatefulSet';
import { planLine } from './zooCfg';

const PATH = 'docker-compose.yml';
/** The kernel's limit. */
const MAX_CPU_SHARES = 262_144;

/**
 * Generates `docker-compose.yml` for the official image, with ports published on loopback only.
 * Existing servers keep their IDs, because volumes are named after them.
 */
export function compose(
  facts: PlanFacts,
  { planFile, name, existing }: TargetOptions,
): Result<WriteResult> {
  const known = containerServers(PATH, existing.get(PATH), { list: 'settings', ids: 'services' });
  if (isProblems(known)) return known;
  const planned = planServers(facts, known);
  const to = membershipOf(new Map(planned.map((server) => [server.id, server])));
  const [stage = to] = known.size === 0 ? [] : listStages(membershipOf(known), to);
  const voters = voterIds(stage).length;
  const servers = planServers(facts, known, { voters, observers: stage.length - voters });
  const step = {
    before: countRoles(known).voters,
    voters,
    planned: voterIds(to).length,
  };
  const isSingleServer = isStandalone(servers);
  const hosts = servers.map(({ id, line: { role } }) => ({ id, role, host: `zk${id}` }));
  const { cores } = facts.computed.sizing.machine;
  const head = [
    reason(planLine(facts, planFile)),
    reason(REGENERATED),
    `name: ${name}`,
    '',
    'x-zookeeper: &zookeeper',
    `  image: ${IMAGE}`,
    '  restart: unless-stopped',
    `  ${reason(memoryReason(facts))}`,
    `  mem_limit: ${memoryMiB(facts)}m`,
    `  ${reason(`1024 for each of the plan’s ${cores.size} cores; no limit, since throttling pauses a server`)}`,
    `  cpu_shares: ${Math.min(MAX_CPU_SHARES, Math.max(2, Math.round(1024 * cores.size)))}`,
    '  stop_grace_period: 30s',
    '  ulimits:',
    `    ${reason(openFilesReason(facts))}`,
    `    nofile: ${facts.input.ensemble.openFiles}`,
    '  healthcheck:',
    `    ${reason('healthy only as part of a quorum')}`,
    `    test: ["CMD", "bash", "-c", ${yamlText(READY)}]`,
    '    interval: 10s',
    '    timeout: 5s',
    '    start_period: 30s',
    '',
    'x-environment: &environment',
    ...imageVariables(facts, { isAlone: isSingleServer }).flatMap((variable) => [
      `  ${reason(variable.reason)}`,
      ...variableValue(`  ${variable.name}`, variable),
    ]),
    ...(isSingleServer
      ? []
      : [...changeReasons(step), `  ZOO_SERVERS: ${yamlText(serversVariable(hosts))}`]),
  ];
  const services = ['services:', ...servers.flatMap((server, at) => service(server, at))];
  const volumes = [
    'volumes:',
    ...servers.flatMap(({ id }) => [`  zk${id}-data:`, `  zk${id}-datalog:`]),
  ];
  const text = [
    block('hash', 'settings', head),
    block('hash', 'services', services),
    block('hash', 'volumes', volumes),
  ].join('\n');
  const file: ConfigFile = {
    path: PATH,
    text,
    merge: containerMerge('x-zookeeper: &zookeeper'),
  };
  const isStep = step.before > 0 && step.before !== voters;
  const note = { path: PATH, text: (path: string) => stepText(path, step) };
  return { files: [file], notes: isStep ? [note] : [] };
}

/** One step toward the planned voter count. */
interface VoterStep {
  /** The voter count in the existing file, or 0 if there is no file. */
  readonly before: number;
  readonly voters: number;
  readonly planned: number;
}

function stepText(path: string, { before, voters, planned }: VoterStep): string {
  const texts = [
    ...(before === 1
      ? [
          l10n.t(
            'Before applying {0}, stop the one server that has the data, so that both start with the two-server list.',
            path,
          ),
        ]
      : []),
    voters === planned
      ? l10n.t(
          '{0} goes from {1} to {2} voters: apply it only after the file with {1} has been applied and all servers are in sync.',
          ...[path, before, voters],
        )
      : l10n.t(
          '{0} has {1} voters as a step toward {2}, since changing two at once could elect two leaders: apply it, wait until all servers are in sync, then write the files again.',
          path,
          voters,
          planned,
        ),
    l10n.t('Applying it to all servers at once is an outage.'),
  ];
  return texts.join(' ');
}

/**
 * Returns the comments above the server list. They don't depend on the previous file, so a file
 * that matches the plan does not change on the next write.
 */
const changeReasons = ({ voters, planned }: VoterStep): string[] =>
  [
    ...(voters === planned
      ? []
      : [
          `${voters} voters in this step, ${planned} planned: adding or removing two at once could elect two leaders and lose writes.`,
          'Apply this, wait until docker compose ps shows all servers as healthy, then write the files again.',
        ]),
    'After a change, docker compose up -d --remove-orphans restarts all servers at once. That is an outage, but keeps the data.',
    ...(voters < 3
      ? []
      : [
          'To avoid it, run docker compose up -d --wait --no-deps zkN for one server at a time: new ones first, the leader last.',
          'If a server to be removed leads, first restart it with docker restart. Use --remove-orphans only at the end.',
        ]),
    ...(voters === 2
      ? [
          'If a single server has held the data so far, run docker compose down, without -v, first. Both must start with this list.',
        ]
      : []),
  ].map((line) => `  ${reason(line)}`);

function service({ id, zone, line }: PlannedServer, at: number): string[] {
  return [
    `  ${reason(`zone ${zone}, ${line.role}`)}`,
    `  zk${id}:`,
    '    <<: *zookeeper',
    `    hostname: zk${id}`,
    '    environment:',
    '      <<: *environment',
    `      ZOO_MY_ID: ${id}`,
    '    ports:',
    `      - "127.0.0.1:${2181 + at}:2181"`,
    `      - "127.0.0.1:${METRICS_PORT + at}:${METRICS_PORT}"`,
    '    volumes:',
    `      - zk${id}-data:/data`,
    `      - zk${id}-datalog:/datalog`,
  ];
}
