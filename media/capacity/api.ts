import type { InputChange } from '../../src/domain/capacity/plan/edit';
import type {
  FilesUpdate,
  FromReportPage,
  ReportAction,
  ReportSnapshot,
} from '../../src/protocol/report';
import { connectHost } from '../shared/host';

export const { post, listen } = connectHost<FromReportPage, ReportSnapshot | FilesUpdate, object>([
  'snapshot',
  'files',
]);

/** Changes inputs in the plan's file, as one undo step. */
export const writeInputs = (...changes: InputChange[]): void =>
  post({ type: 'setInputs', changes });

/** Runs a command on the plan, or goes to a rejected input, whose old value the command would use. */
export function runAction(action: ReportAction): void {
  const rejected = document.querySelector<HTMLInputElement>('.inputs [aria-invalid="true"]');
  if (!rejected || action === 'showText') return post({ type: 'run', action });
  rejected.focus();
  rejected.select();
}
