import { isObject } from '../../../base/json';
import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import type { ConnectionProfile } from '../../../domain/znodes/connection/connection';
import type { ConnectionsFile } from '../../../domain/znodes/connection/connectionsFile';
import type { EnsembleIdentity } from '../../../domain/znodes/connection/identity';
import { parseRules, selectRules } from '../../../domain/znodes/values/rules';
import {
  accessLevel,
  includesLevel,
  type Level,
  limitLevel,
  limitsOthers,
} from '../../../services/assistant/accessLevel';
import type { ToolConnection, ToolSource } from '../../../services/assistant/tool';
import type { EnsembleSampler } from '../../../services/health/monitor/sampler';
import { identifyEnsemble } from '../../../services/znodes/identity/readIdentity';
import { toSubject } from '../../../services/znodes/identity/subject';
import type { ZkClient } from '../../../zk/api/client';
import type { Route } from '../../../zk/api/sharesServer';
import { createNodeClient } from '../../../zk/engine/nodeClient';
import { trustSystemForFetch } from '../../../zk/transport/trust';
import { UsageError } from '../../shared/command';
import {
  createRateLimiter,
  createSampler,
  type Ensemble,
  type EnsembleValues,
  resolveEnsemble,
  withClient,
} from '../../shared/ensemble';
import { openKnownEnsembles } from '../../shared/protection';
import { findSavedConnection, readSavedConnections } from '../../shared/savedConnections';
import { usageFolder } from '../../shared/stateFolder';

export type McpValues = EnsembleValues & Grants;

/** The options of `zkw mcp` that grant access. */
export interface Grants {
  readonly allow?: Level;
  readonly 'allow-production': boolean;
}

export const describeHidden = (name: string): string =>
  l10n.t(
    '{0} is hidden from assistants. Allow it in the zookeeperWorkbench.assistant setting or, for production, with --allow-production.',
    name,
  );

/**
 * Offers a `CONNECTION` argument to the tools, with the access that the settings grant right now.
 * Each use opens its own session, so an idle assistant costs the servers nothing.
 * @throws UsageError if it or an option is invalid, or a connection that isn't hidden lacks a secret
 */
export async function createConnection(name: string, values: McpValues): Promise<ToolConnection> {
  const file = await readSavedConnections();
  const hide = (): Promise<never> => Promise.reject(new UserError(describeHidden(name)));
  const named = await findSavedConnection(name);
  // With --ssh, a saved address such as localhost may lead to other servers.
  if (named && values.ssh !== undefined) {
    throw new UsageError(l10n.t('{0} cannot be combined with {1}', '--ssh', name));
  }

  // A hidden connection needs no secrets, so don't fail for lack of them.
  if (named && (await findAccess(named, named, file, values)) === 'nothing') {
    return { id: name, name, level: 'nothing', explainGrant: () => '', use: hide };
  }

  const ensemble = await resolveEnsemble(name, values, { canPrompt: false });
  const { connectString, saved } = ensemble;
  const route = { connectString, ...ensemble.route };
  const listed = await findAccess(route, saved, file, values);

  const use: ToolConnection['use'] = async (task, { signal, worksWithoutSession }) => {
    const rateLimiter = createRateLimiter(ensemble, signal);
    const decodeRules = selectRules(parseRules(file.decoders).rules, saved?.id);
    const options = { rateLimiter, decodeRules, signal };
    let wasConnected = false as boolean;
    try {
      return await withClient(ensemble, async (client) => {
        wasConnected = true;
        const level = await findAccess(route, saved, file, values, await identifyEnsemble(client));
        return level === 'nothing'
          ? hide()
          : withSource(ensemble, client, { ...options, level }, task);
      });
    } catch (error) {
      if (wasConnected || !worksWithoutSession) throw error;
      // Servers without a quorum accept no session, but they still report their state.
      return withSource(
        ensemble,
        createNodeClient({ connectString }),
        { ...options, level: listed },
        task,
      );
    }
  };

  const explainGrant: ToolConnection['explainGrant'] = (level) =>
    saved?.origin === 'workspace'
      ? 'The user must first copy this connection from the workspace settings to the user settings.'
      : `The user can allow access by starting zkw mcp with --allow ${level}.`;
  return { id: name, name, level: listed, explainGrant, use };
}

async function withSource<T>(
  { connectString, route: access, clientOptions, saved }: Ensemble,
  client: ZkClient,
  {
    signal,
    ...options
  }: Pick<ToolSource, 'rateLimiter' | 'decodeRules' | 'level'> & { signal: AbortSignal },
  task: (source: ToolSource) => Promise<T>,
): Promise<T> {
  const route = { connectString, ...access };
  const prometheus = saved?.prometheus;
  if (prometheus) trustSystemForFetch(prometheus.url);

  const credentials = process.env['ZKW_PROMETHEUS_AUTH'];
  let sampler: EnsembleSampler | undefined;
  try {
    return await task({
      ...options,
      session: {
        client,
        options: route,
        createExtraClient: (servers, _, overrides) =>
          createNodeClient({ ...clientOptions, ...overrides, connectString: servers }),
      },
      usageFolder: usageFolder(await readSavedConnections()),
      getSampler: () =>
        Promise.resolve((sampler ??= createSampler(route, client, clientOptions, saved))),
      findPrometheus: () => Promise.resolve(prometheus && { ...prometheus, credentials, signal }),
    });
  } finally {
    sampler?.dispose();
  }
}

/**
 * Returns an assistant's access to one `CONNECTION` argument, from the user's settings, the command
 * line, and the production or hidden connections to the same ensemble.
 *
 * @param route where the argument leads
 * @param saved the saved connection that it names, if any
 * @param identity what the ensemble reports. Without it, only addresses are compared
 */
export async function findAccess(
  route: Route,
  saved: ConnectionProfile | undefined,
  file: ConnectionsFile,
  grants: Grants,
  identity?: EnsembleIdentity,
): Promise<Level> {
  const applyGrant = (profile: ConnectionProfile): ConnectionProfile =>
    grants['allow-production'] ? { ...profile, production: false } : profile;
  const all = [...file.connections, ...file.overridden].map(applyGrant);
  const user = {
    connections: all.filter(({ origin }) => origin === 'user'),
    levels: isObject(file.assistant) ? file.assistant : {},
  };
  const levelOf = (profile: ConnectionProfile | undefined): Level => {
    const level = profile ? accessLevel(applyGrant(profile), user) : 'names';
    const { allow = level } = grants;
    // An assistant can edit a workspace's connections, so --allow doesn't apply to them.
    const isFixed = level === 'nothing' || profile?.origin === 'workspace';
    return isFixed || includesLevel(level, allow) ? level : allow;
  };

  const { subject, others } = toSubject(route, saved, all);
  const limiting = others.filter((other) => limitsOthers(other, user));
  const evidence = await openKnownEnsembles(file).gather(route, identity, limiting);
  return limitLevel(levelOf(saved), { ...subject, identity }, evidence, user, levelOf);
}
