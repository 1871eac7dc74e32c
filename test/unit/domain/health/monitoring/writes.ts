import {
  readLifetime,
  readNamespaces,
  readTotals,
} from '../../../../../src/domain/health/monitoring/sample';
import { observeThree } from '../rules/observations';

type Counters = Record<'transactions' | 'bytes', number> &
  Partial<Record<'operations' | 'fired' | 'largest' | 'proposal', number>>;

/** Takes six samples of three servers that all have these counters. */
export const observeWrites = (countersAt: (index: number) => Counters) =>
  observeThree(6, (index, id) => {
    const {
      transactions,
      bytes,
      operations = transactions,
      fired = 0,
      largest,
      proposal,
    } = countersAt(index);
    const values: Record<string, number | undefined> = {
      cnt_updatelatency: 0,
      sum_updatelatency: 0,
      cnt_node_changed_watch_count: fired,
      sum_node_changed_watch_count: fired,
      cnt_sync_processor_batch_size: transactions,
      sum_sync_processor_batch_size: transactions,
      cnt_app_write_per_namespace: operations,
      sum_app_write_per_namespace: bytes,
      max_app_write_per_namespace: largest,
      max_proposal_size: id === 3 ? proposal : undefined,
    };
    const lookup = (key: string) => values[key];
    const { znodeWrites, maxWriteBytes } = readNamespaces(Object.keys(values), lookup);
    const totals = { ...readTotals(lookup), znodeWrites };
    const lifetime = { ...readLifetime(lookup), maxWriteBytes };
    return { sample: { zxid: (1n << 32n) + BigInt(transactions), totals, lifetime } };
  });
