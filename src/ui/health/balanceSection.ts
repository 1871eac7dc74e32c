import { messageOf } from '../../base/assert';
import { toDisposable, DisposableOwner } from '../../base/disposable';
import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';
import { formatTime } from '../../domain/common/time';
import { servingMembers, toSurvey } from '../../domain/health/monitoring/clientSurvey';
import { sampleOf } from '../../domain/health/monitoring/ensembleSample';
import { listFileless } from '../../domain/health/monitoring/lostFiles';
import {
  type Ephemerals,
  type QueryResult,
  knownValue,
} from '../../domain/health/monitoring/observations';
import { nameServers } from '../../domain/health/monitoring/serverNames';
import { findSessionStates } from '../../domain/operations/balance/protection';
import { forecastRestart } from '../../domain/operations/balance/restart';
import { decideRestart } from '../../domain/operations/rollout/decide';
import type { BalanceRequest, BalanceState } from '../../protocol/balance';
import { LiveCheck } from '../../services/health/check/liveCheck';
import { MAX_LISTED_CONNECTIONS } from '../../services/health/monitor/details';
import type { EnsembleSampler } from '../../services/health/monitor/sampler';
import { ClientReader, describeRefusal } from '../../services/operations/balance/clientReader';
import { measureTop, type Top } from '../../services/operations/balance/top';
import { countWatches } from '../../services/operations/balance/watchCounts';
import type { Prompter } from '../shared/prompts/prompter';
import {
  chartEvenShare,
  chartForecast,
  createLinker,
  type ToLink,
  toRestartAnswer,
  toTopTables,
} from './balanceView';

const MEASURE_MS = 5_000;
/** Scenario IDs. Any other is the address of a server to restart. */
const [NO_RESTART, ROLLING_RESTART] = ['', '*'];

/**
 * The state of the *Load balance* section for one open connection. The forecast follows the live
 * samples. The expensive commands, `dump` and `wchc`, are sent only when the user asks.
 */
export class BalanceSection extends DisposableOwner {
  private readonly abort = new AbortController();
  private readonly reader: ClientReader;
  private readonly check: LiveCheck;
  private readonly toLink: ToLink;
  private scenario = NO_RESTART;
  private top: Top | undefined;
  private measurement: 'folded' | 'pending' | 'running' | 'done' = 'folded';
  private secondList: ReturnType<typeof setTimeout> | undefined;
  private problem: string | undefined;
  private owners: { readonly at: number; readonly ephemerals: Ephemerals | undefined } | undefined;
  private watches: ReadonlyMap<bigint, number> | undefined;

  constructor(
    readonly sampler: EnsembleSampler,
    private readonly ui: Pick<Prompter, 'confirm'>,
    private readonly onDidChange: () => void,
  ) {
    super();
    this.reader = new ClientReader(sampler);
    this.toLink = createLinker(sampler.route);
    this.check = LiveCheck.of(sampler);
    this.store.add(toDisposable(() => this.abort.abort()));
    this.store.add(toDisposable(() => clearTimeout(this.secondList)));
    this.store.add(this.check.onDidChange(() => this.update()));
  }

  get state(): BalanceState {
    const { top, owners, watches, problem } = this;
    const { samples, details, ownSession } = this.check.observations;
    const sample = this.sampler.latest?.sample;
    const servers = sample ? servingMembers(sample) : [];
    const scenarios = [
      { id: NO_RESTART, label: l10n.t('Is it safe to restart…') },
      ...servers.map((member) => ({
        id: member.address,
        label: l10n.t('Restart {0}', nameServers([member])),
      })),
      { id: ROLLING_RESTART, label: l10n.t('Rolling restart, leader last') },
    ];
    const survey = sample && toSurvey(sample, details, ownSession);
    const address = this.scenario === ROLLING_RESTART ? undefined : this.scenario;
    const forecast =
      survey && this.scenario !== NO_RESTART
        ? forecastRestart(
            {
              decision: decideRestart(samples, address, listFileless({ samples, details })),
              survey,
              details,
              sessionStates: findSessionStates(survey, owners?.ephemerals),
              statesAgeMs: owners && this.reader.now() - owners.at,
            },
            address,
          )
        : undefined;
    const format = (at: number): string => formatTime(at, Date.now());
    return {
      scenarios,
      scenario: forecast ? this.scenario : NO_RESTART,
      chart:
        servers.length < 2
          ? undefined
          : forecast
            ? chartForecast(forecast)
            : chartEvenShare(servers),
      restart:
        forecast && toRestartAnswer(forecast, this.toLink, owners?.ephemerals && format(owners.at)),
      top: top && toTopTables(top, { ephemerals: owners?.ephemerals, watches }, this.toLink),
      measuredAt: top && format(top.survey.sample.at),
      isMeasuring: this.measurement === 'running',
      problem,
    };
  }

  /** @throws UserError if the servers refuse what the user asked for */
  async handle(request: BalanceRequest): Promise<void> {
    switch (request.kind) {
      case 'scenario':
        if (request.id !== NO_RESTART) {
          // Without them, the answer says what is unknown, so a refusal is no error here.
          await Promise.all([this.check.refreshDetails(MEASURE_MS), this.readOwners()]);
        }
        this.scenario = request.id;
        return this.notify();
      case 'showTop':
        if (this.measurement === 'folded') this.measurement = 'pending';
        return this.update();
      case 'measure':
        return this.measure();
      case 'owners':
        requireKnown(await this.readOwners());
        return this.notify();
      case 'watches':
        if (await this.confirmWatches())
          this.watches = requireKnown(await countWatches(this.reader));
        return this.notify();
    }
  }

  private get canMeasureUnasked(): boolean {
    const sample = this.sampler.latest?.sample;
    const counts = (sample ? servingMembers(sample) : []).map(
      (member) => sampleOf(member)?.gauges.connections ?? 0,
    );
    return counts.length > 0 && Math.max(...counts) <= MAX_LISTED_CONNECTIONS;
  }

  private update(): void {
    if (this.canMeasureUnasked) {
      if (this.measurement === 'pending') void this.measure();
      // The noisy-client rule needs a second client list, and would otherwise wait for it.
      // The refresh rejects only when the sampler is disposed.
      this.secondList ??= setTimeout(() => {
        this.check.refreshDetails(MEASURE_MS / 2).catch(() => {});
      }, MEASURE_MS);
    }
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
      const { ephemerals } = this.top;
      if (isRequested) this.owners = { at: this.reader.now(), ephemerals };
      // Keeps the noisy-client rule in step with the tables.
      await this.check.refreshDetails(MEASURE_MS);
    } catch (error) {
      this.problem = messageOf(error);
    }
    this.measurement = 'done';
    this.notify();
  }

  private async readOwners(): Promise<QueryResult<Ephemerals>> {
    const result = await this.reader.ephemerals();
    this.owners = { at: this.reader.now(), ephemerals: knownValue(result) };
    return result;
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
