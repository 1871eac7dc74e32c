import { runRules } from '../../findings/rule';
import type { Application, ErrorPattern } from '../application';
import { describeClickHouse } from './describe';
import { classifyRoot, TABLE_CHILDREN } from './formats';
import { guardClickHouse } from './guard';
import { metadataBehind, mutationStuck, queueStuck, replicaLagging } from './progressRules';
import { readTable } from './readTable';
import { replicaInactive, replicaLost, replicaMissing } from './replicaRules';
import { ddlWaiting, readTasks } from './tasks';

const TABLE_RULES = {
  'replica-missing': replicaMissing,
  'replica-inactive': replicaInactive,
  'replica-lost': replicaLost,
  'replica-lagging': replicaLagging,
  'queue-stuck': queueStuck,
  'mutation-stuck': mutationStuck,
  'metadata-behind': metadataBehind,
};

const DATABASE_CHILDREN = ['replicas', 'log', 'metadata', 'counter'];

const OWNS_CHILD = {
  table: (name: string) => TABLE_CHILDREN.has(name),
  database: (name: string) => DATABASE_CHILDREN.includes(name),
  tasks: (name: string) => name.startsWith('query-'),
  zeroCopy: (name: string) => name.startsWith('zero_copy_'),
};

/** From ClickHouse 18.16 and 26.7. Most of them also name a replica's or a task's path. */
const CLICKHOUSE_ERRORS: readonly ErrorPattern[] = [
  {
    pattern: /table metadata was not found in zookeeper|Transaction failed \(No node\)/,
    rules: ['replica-missing'],
  },
  {
    pattern: /Table is in readonly mode/,
    rules: ['replica-inactive', 'replica-lost', 'replica-missing'],
  },
  { pattern: /Replica \S{1,500} already exists/, rules: ['replica-inactive'] },
  { pattern: /No active replica has part (\w+)/, rules: ['queue-stuck'] },
  {
    pattern: /Distributed DDL task \S{1,500} is not finished|Watching task \S{1,500} is executing/,
    rules: ['ddl-waiting'],
  },
  { pattern: /Metadata on replica is not up to date/, rules: ['metadata-behind'] },
  { pattern: /during execution of mutations? '?(\d{10})?/, rules: ['mutation-stuck'] },
];

/**
 * ClickHouse. A root is a replicated table or a distributed DDL queue. Replicated databases and
 * zero-copy locks are only recognized. The layouts were verified with 18.16 and 26.7.
 */
export const clickHouse: Application = {
  name: 'ClickHouse',
  recognize(_, children) {
    const kind = classifyRoot(children);
    return kind && OWNS_CHILD[kind];
  },
  describe: describeClickHouse,
  async diagnose(roots, tree) {
    const rootsOf = (kind: string) =>
      roots.filter(({ children }) => classifyRoot(children) === kind);
    const tables = await tree.readEach(rootsOf('table'), (root) => readTable(root, tree));
    const tasks = await tree.readEach(rootsOf('tasks'), (root) => readTasks(root, tree));
    const rules = { ...TABLE_RULES, 'ddl-waiting': () => ddlWaiting(tasks.flat()) };
    return runRules('clickhouse', rules, tables);
  },
  errors: CLICKHOUSE_ERRORS,
  guard: guardClickHouse,
};
