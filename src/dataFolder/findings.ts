/** Collects problems found in a data folder and reports each message once. */
export class FolderProblems {
  private readonly reported = new Set<string>();
  /** Whether data was lost. A log that was merely truncated by a server crash doesn't count. */
  hasLoss = false;
  /** Whether two folders have different transactions with the same zxid. */
  hasConflict = false;

  constructor(private readonly report: (message: string, isDamage: boolean) => void) {}

  /** @param isDamage whether a file is broken or missing, as opposed to a limit on what is known */
  note(message: string, isDamage = false): void {
    if (this.reported.has(message)) return;
    this.reported.add(message);
    this.report(message, isDamage);
  }

  noteLoss(message: string, isDamage = true): void {
    this.hasLoss = true;
    this.note(message, isDamage);
  }
}
