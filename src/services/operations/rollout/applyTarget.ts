import * as l10n from '@vscode/l10n';
import { UserError } from '../../../base/userError';
import { isWildcardAddress } from '../../../domain/common/serverLine';
import {
  collectLines,
  formatOwnLines,
  refuseStranger,
  type ServerLines,
} from '../../../domain/operations/apply/members';
import type { RolloutStep, RolloutMembership } from '../../../domain/rollout/state';
import type { Writer } from '../../../zk/api/writer';
import type { EnsembleSampler } from '../../health/monitor/sampler';
import type { ApplyStore } from './applyStore';
import type { LocalFolder } from './configFolder';
import type { ServerChange } from './driver';
import type { LiveServer, RolloutTarget } from './options';
import { commitList } from './reconfig';
import {
  probeNewServer,
  readAllReported,
  readReported,
  type ReportSummary,
} from './reportedSettings';

interface TargetParts {
  readonly sampler: EnsembleSampler;
  readonly writer: Writer | undefined;
  readonly store: ApplyStore;
  readonly running: ReportSummary;
  /** Empty for a standalone server. */
  readonly members: ServerLines;
  readonly method: 'restarts' | 'reconfig';
  readonly gone?: readonly number[];
  readonly shortfall?: readonly string[];
  /** Set for a local ensemble, whose settings change too. */
  readonly local: LocalFolder | undefined;
}

/** A plan's members as the end state of a rollout. */
export class ApplyTarget implements RolloutTarget {
  readonly key: string;
  readonly goal: RolloutTarget['goal'];
  readonly addresses: NonNullable<RolloutTarget['addresses']>;
  readonly unconfirmed: readonly number[];
  readonly shortfall: RolloutTarget['shortfall'];
  private readonly live: ServerLines;
  /** The servers that this target has had a step for. */
  private readonly touched = new Set<number>();

  constructor(private readonly parts: TargetParts) {
    const { members, running, method, gone = [], sampler } = parts;
    this.shortfall = parts.shortfall;
    this.live = collectLines(running.lines);
    this.unconfirmed = [...members.keys()].filter((id) => !this.live.has(id));
    const membership = [...members].map(([id, { role }]) => ({ id, isVoter: role !== 'observer' }));
    this.goal = membership.length > 0 ? { membership, method, gone } : undefined;
    this.addresses = [...members].flatMap(([id, line]) => {
      const name = sampler.route.tls ? 'secureClientPort' : 'clientPort';
      // A new server has a copy of a member's configuration, and so its ports.
      const port = line[name] ?? running[name];
      const { host, clientHost = host } = line;
      const client = { host: isWildcardAddress(clientHost) ? host : clientHost, port };
      return port > 0 ? { id, host, client } : [];
    });
    this.key = `apply ${JSON.stringify([...members])}`;
  }

  /** @param hosts limits the check to the new servers on these hosts */
  async checkNewServers(hosts?: readonly string[]): Promise<string[]> {
    const { sampler, store } = this.parts;
    const isUnfinished = (await store.read()) !== undefined;
    const refusals = this.addresses
      .filter(({ id }) => this.unconfirmed.includes(id))
      .filter(({ client }) => hosts?.includes(client.host) !== false)
      .map(async (server) => {
        const conf = await probeNewServer(sampler, server);
        return conf ? refuseStranger(server, conf, this.live, isUnfinished) : [];
      });
    return (await Promise.all(refusals)).flat();
  }

  async isStale(server: LiveServer): Promise<boolean> {
    const { local, members } = this.parts;
    if (!local) return false;
    const { settings } = await local.compare(server.id, members, await readReported(server));
    return settings.length > 0;
  }

  async prepareStep(step: RolloutStep): Promise<ServerChange | undefined> {
    const { store, running, method, local } = this.parts;
    const { id } = step;
    await store.save(running);
    const isMember = this.live.has(id);
    const isFirstStart = step.action === 'start' && !isMember && !this.touched.has(id);
    this.touched.add(id);
    if (step.action === 'stop' || step.action === 'reconfig') return undefined;
    const list = this.listOf(this.goal ? step.list : []);
    // With reconfig, ZooKeeper maintains a member's list itself.
    const isKept = method === 'reconfig' && isMember;
    const lines = isKept ? [] : formatOwnLines(id, list, running.wildcards, this.live);
    return { lines, isFirstStart, zooCfg: await local?.build(id, list) };
  }

  async reconfig(
    { id, list }: { id: number; list: RolloutMembership },
    signal: AbortSignal,
  ): Promise<void> {
    const { writer, sampler } = this.parts;
    if (!writer) throw new UserError(l10n.t('this connection is read-only'));
    const readNewest = async () => [...(await readAllReported(sampler)).reported.values()][0]?.conf;
    await commitList(writer, { id, list: this.listOf(list) }, readNewest, signal);
  }

  /** The rollout has already checked each server's list and `isStale`. */
  async verify(): Promise<string[]> {
    await this.parts.store.remove();
    return [];
  }

  private listOf(membership: RolloutMembership): ServerLines {
    return new Map(
      membership.map(({ id, isVoter }) => {
        const line = this.parts.members.get(id) ?? this.live.get(id);
        if (!line) throw new UserError(l10n.t('Someone else has changed the members.'));
        return [id, { ...line, role: isVoter ? 'participant' : 'observer' }];
      }),
    );
  }
}
