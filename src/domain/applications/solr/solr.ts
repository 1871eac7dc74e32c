import * as l10n from '../../../base/l10n';
import { type Result, isProblems, invalid } from '../../common/problem';
import { type Rules, runRules } from '../../findings/rule';
import type { Application, ErrorPattern } from '../application';
import type { ChildInput, MemberDraft, MemberFormat } from '../common/memberFormat';
import { forEach } from '../common/sharedRules';
import {
  aliasBroken,
  configSetMissing,
  overseerBacklog,
  overseerMissing,
  wrongChroot,
} from './clusterRules';
import { describeSolr } from './describe';
import { guardSolr } from './guard';
import { type SolrCluster, readSolrCluster } from './read';
import {
  replicaDown,
  shardWithoutLeader,
  shardWithoutReplica,
  collectionReadOnly,
  replicaRecovering,
  shardUnfinished,
} from './shardRules';
import { parseNodeName } from './state';

const ROOT_CHILDREN = [
  'live_nodes',
  'collections',
  'configs',
  'overseer',
  'overseer_elect',
  'node_roles',
];

const RULES: Rules<readonly SolrCluster[]> = {
  'wrong-chroot': wrongChroot,
  'shard-without-replica': forEach(shardWithoutReplica),
  'shard-without-leader': forEach(shardWithoutLeader),
  'overseer-missing': forEach(overseerMissing),
  'config-set-missing': forEach(configSetMissing),
  'broken-reference': forEach(aliasBroken),
  'overseer-backlog': forEach(overseerBacklog),
  'replica-down': forEach(replicaDown),
  'replica-recovering': forEach(replicaRecovering),
  'shard-unfinished': forEach(shardUnfinished),
  'collection-read-only': forEach(collectionReadOnly),
};

const collection = (name: string): string => `/collections/${name}`;

/** From the logs and responses of Solr 9.10. */
const SOLR_ERRORS: readonly ErrorPattern[] = [
  {
    pattern: /No registered leader was found.{0,80}?collection: ?([\w.-]+)/,
    rules: ['shard-without-leader', 'shard-without-replica'],
    locate: collection,
  },
  {
    pattern: /Waiting until we see more replicas up for shard ([\w.-]*\w)/,
    rules: ['shard-without-leader'],
  },
  { pattern: /no active servers hosting shard: ([\w.-]*\w)/, rules: ['shard-without-replica'] },
  {
    pattern: /Error trying to proxy request for url(?:: \S{1,300}?\/solr\/([\w.-]+)\/)?/,
    rules: ['shard-without-replica'],
    locate: collection,
  },
  {
    pattern: /Can not find the specified config set: ([\w.-]*\w)/,
    rules: ['config-set-missing'],
  },
  {
    pattern: /Could not load conf for core (?:([\w.-]{1,200}?)_shard)?/,
    rules: ['config-set-missing'],
    locate: collection,
  },
  { pattern: /the collection time out/, rules: ['overseer-missing', 'overseer-backlog'] },
  {
    pattern: /coreNodeName \S{1,100} does not exist in shard|A chroot was specified in ZkHost/,
    rules: ['wrong-chroot'],
  },
];

/** Parses a child of `/live_nodes`. */
function parseSolrNode({ name }: ChildInput): Result<MemberDraft> {
  const address = parseNodeName(name)?.address;
  return address === undefined
    ? invalid(l10n.t('not a node name such as host:8983_solr'))
    : { address, name };
}

const SOLR_FORMATS: readonly MemberFormat[] = [
  {
    kind: 'solrLiveNodes',
    label: () => 'Apache Solr: live_nodes',
    placement: 'none',
    path: /\/live_nodes$/,
    isMember: (name) => !isProblems(parseSolrNode({ name })),
    needsData: false,
    parse: parseSolrNode,
  },
  {
    kind: 'solrState',
    label: () => 'Apache Solr: state.json',
    placement: 'known',
    path: /\/collections\/[^/]+$/,
    onlyChild: 'state.json',
    // The members are shards, which `readSolrRing` reads from several znodes.
    needsData: false,
    parse: () => [],
  },
];

/** SolrCloud. A root is a cluster's chroot. The rules were verified with Solr 9.10. */
export const solr: Application = {
  name: 'Solr',
  recognize: (_, children) =>
    ['live_nodes', 'overseer_elect'].some((name) => children.has(name)) &&
    ROOT_CHILDREN.filter((name) => children.has(name)).length >= 3
      ? (name) => ROOT_CHILDREN.includes(name)
      : undefined,
  describe: describeSolr,
  diagnose: async (roots, tree) =>
    runRules('solr', RULES, await tree.readEach(roots, (root) => readSolrCluster(root, tree))),
  errors: SOLR_ERRORS,
  guard: guardSolr,
  memberFormats: SOLR_FORMATS,
};
