import { messageOf } from '../../base/assert';
import { toDisposable, DisposableOwner } from '../../base/disposable';
import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';
import { formatTime } from '../../domain/common/time';
import { servingMembers } from '../../domain/health/monitoring/clientSurvey';
import { isPartialView } from '../../domain/health/monitoring/coverage';
import { sampleOf } from '../../domain/health/monitoring/ensembleSample';
import type { Ephemerals, QueryResult } from '../../domain/health/monitoring/observations';
import type { BalanceRequest, BalanceState } from '../../protocol/balance';
import { LiveCheck } from '../../services/health/check/liveCheck';
import { MAX_LISTED_CONNECTIONS } from '../../services/health/monitor/details';
import type { EnsembleSampler } from '../../services/health/monitor/sampler';
import { ClientReader, describeRefusal } from '../../services/operations/balance/clientReader';
import { measureTop, type Top } from '../../services/operations/balance/top';
import { countWatches } from '../../services/operations/balance/watchCounts';
import type { Prompter } from '../shared/prompts/prompter';
import { createLinker, type ToLink, toTopTables } from './balanceView';

const MEASURE_MS = 5_000;

/**
 * The state of the *Busiest clients and paths* section for one open connection. The expensive
 * commands, `dump` and `wchc`, are sent only when the user asks.
 */
export class BalanceSection extends DisposableOwner {
  private readonly abort = new AbortController();
  private readonly reader: ClientReader;
  private readonly toLink: ToLink;
  private top: Top | undefined;
  private measurement: 'folded' | 'pending' | 'running' | 'done' = 'folded';
  private problem: string | undefined;
  private ephemerals: Ephemerals | undefined;
  private watches: ReadonlyMap<bigint, number> | undefined;

  constructor(
    readonly sampler: EnsembleSampler,
    private readonly ui: Pick<Prompter, 'confirm'>,
    private readonly onDidChange: () => void,
  ) {
    super();
    this.reader = new ClientReader(sampler);
    this.toLink = createLinker(sampler.route);
    this.store.add(toDisposable(() => this.abort.abort()));
    this.store.add(LiveCheck.of(sampler).onDidChange(() => this.update()));
  }

  get state(): BalanceState {
    const { top, ephemerals, watches, problem } = this;
    return {
      top: top && toTopTables(top, { ephemerals, watches }, this.toLink),
      measuredAt: top && formatTime(top.survey.sample.at, Date.now()),
      isMeasuring: this.measurement === 'running',
      problem,
    };
  }

  /** @throws UserError if the servers refuse what the user asked for */
  async handle(request: BalanceRequest): Promise<void> {
    switch (request.kind) {
      case 'showTop':
        if (this.measurement === 'folded') this.measurement = 'pending';
        return this.update();
      case 'measure':
        return this.measure();
      case 'owners':
        this.ephemerals = requireKnown(await this.reader.ephemerals());
        return this.notify();
      case 'watches':
        if (await this.confirmWatches()) {
          this.watches = requireKnown(await countWatches(this.reader));
        }

        return this.notify();
    }
  }

  private get canMeasureUnasked(): boolean {
    const sample = this.sampler.latest?.sample;
    const counts = (sample ? servingMembers(sample) : []).map(
      (member) => sampleOf(member)?.gauges.connections ?? 0,
    );
    return (
      !isPartialView(sample) && counts.length > 0 && Math.max(...counts) <= MAX_LISTED_CONNECTIONS
    );
  }

  /** Whether a server that refused the last measurement has listed its clients since. */
  private get isRefusalOutdated(): boolean {
    const { sample, unlisted = [] } = this.top?.survey ?? {};
    return unlisted.some(({ member }) => {
      const details = LiveCheck.of(this.sampler).observations.details.get(member.address);
      return details?.clients.kind === 'known' && details.at > (sample?.at ?? 0);
    });
  }

  private update(): void {
    if (this.measurement === 'done' && this.isRefusalOutdated) {
      this.top = undefined;
      this.measurement = 'pending';
    }

    if (this.measurement === 'pending' && this.canMeasureUnasked) void this.measure();
    this.notify();
  }

  private notify(): void {
    if (!this.store.isDisposed) this.onDidChange();
  }

  private async measure(): Promise<void> {
    if (this.measurement === 'running') return;

    const isRequested = this.measurement === 'done';
    this.measurement = 'running';
    this.problem = undefined;
    this.notify();
    try {
      const { signal } = this.abort;
      this.top = await measureTop(this.reader, {
        durationMs: MEASURE_MS,
        withOwners: isRequested,
        signal,
      });
      if (isRequested) this.ephemerals = this.top.ephemerals;
    } catch (error) {
      this.problem = messageOf(error);
    }

    this.measurement = 'done';
    this.notify();
  }

  private confirmWatches(): Promise<boolean> {
    return this.ui.confirm({
      message: l10n.t('Count the watches of each session?'),
      detail: l10n.t(
        'Each server lists all of its data watches, which can stall it if it has very many. Child watches are not listed.',
      ),
      action: l10n.t('Count Watches'),
    });
  }
}

function requireKnown<T>(result: QueryResult<T>): T {
  if (result.kind === 'refused') throw new UserError(describeRefusal(result.refusal));
  return result.value;
}
