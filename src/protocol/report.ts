import type { InputChange } from '../domain/capacity/plan/edit';

/** The plan's source text. */
export interface ReportSnapshot {
  readonly type: 'snapshot';
  readonly text: string;
  /** How the plan's ensemble differs from it in size, if it does. */
  readonly sizeDifference?: string | undefined;
}

export type FromReportPage =
  | { readonly type: 'ready' }
  /** Opens a model's documentation. */
  | { readonly type: 'openModel'; readonly model: string }
  | { readonly type: 'setInputs'; readonly changes: readonly InputChange[] }
  | { readonly type: 'run'; readonly action: ReportAction };

/** The commands that the report's buttons run. */
export type ReportAction =
  | 'writeConfig'
  | 'changeMembers'
  | 'startLocal'
  | 'loadTest'
  | 'check'
  | 'showText';
