/** Reads the sources of a ring that `zkw` shares with the ring's page: znodes and ring files. */

import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import * as l10n from '../../base/l10n';
import { silentLogger } from '../../base/logger';
import { UserError } from '../../base/userError';
import { listNames } from '../../domain/applications/common/text';
import { sentences } from '../../domain/common/joinText';
import { formatCount } from '../../domain/common/numbers';
import { findRings, type RingLocation, selectRing } from '../../domain/rings/discovery/findRings';
import { describeSkipped } from '../../domain/rings/discovery/parse';
import { expandPattern } from '../../domain/rings/keys/keyPattern';
import { type RingFacts, toPoolFacts } from '../../domain/rings/ringFacts';
import { readRingFile } from '../../domain/rings/ringFile';
import type { RingSettings, RingKeySource, RingMembers } from '../../domain/rings/settings';
import { checkRingReference } from '../../services/rings/ringReference';
import { createTree, RingSource } from '../../services/rings/ringSource';
import { ZnodeCache } from '../../zk/cache/znodeCache';
import { requirePort, splitSuffix } from '../shared/address';
import { UsageError } from '../shared/command';
import { type EnsembleValues, PATH, resolveEnsemble, withClient } from '../shared/ensemble';
import { printError } from '../shared/output';
import { findSavedConnection } from '../shared/savedConnections';
import type { GivenKeys } from './keys';
import { loadNamedPool, readServerFile, readText } from './placementArguments';

const MAX_LISTED_RINGS = 20;

type Registry = Extract<RingMembers, { path: string }>;

/** Parses the value of `--znode`. Throws `UsageError` if it lacks the connection or the path. */
export async function parseRegistryArgument(text: string): Promise<Registry> {
  const isPath = text.startsWith('/');
  if (!isPath) await requirePort(text);

  const [connection, path] = isPath ? [process.env['ZKW_SERVER'], text] : await splitSuffix(text);
  if (!connection || !path) {
    throw new UsageError(
      l10n.t('--znode takes a connection and a path, such as zk1:2181/services/orders'),
    );
  }

  return { connection, path };
}

/** Where the editor asks which ring to show, `zkw` lists them. */
function rejectSeveral(rings: readonly RingLocation[]): never {
  const paths = listNames(
    rings.map(({ path }) => path),
    MAX_LISTED_RINGS,
  );
  throw new UsageError(l10n.t('this znode has several rings; use one of: {0}', paths));
}

/** Connects and reads once the ring that a znode has or stands for. */
export async function readRegistryFacts(
  registry: Registry,
  values: EnsembleValues,
): Promise<RingFacts> {
  const given = PATH.parse(registry.path);
  const ensemble = await resolveEnsemble(registry.connection, values);
  return withClient(ensemble, async (client) => {
    const options = { connectString: ensemble.connectString };
    const tree = createTree({ client, options });
    const rings = registry.layout ? [] : await tree.attempt(() => findRings(given, tree));
    const found = await selectRing(rings ?? [], tree, rejectSeveral);
    const { path, layout } = found ?? { path: given, layout: registry.layout };
    const cache = new ZnodeCache(client, silentLogger);
    const source = new RingSource({ client, cache, options }, path, registry.consumer);
    try {
      const ring = await source.read(layout);
      const { members, problems, caveats = [], variants = [] } = ring;
      // The page shows this in its list of calls.
      const shown = variants.length > 1 ? variants.filter(({ isShown }) => isShown) : [];
      const calls = shown.map(({ label }) =>
        l10n.t('This ring is only for these calls: {0}', label),
      );
      return {
        ...ring,
        caveats: [...calls, ...describeSkipped(members, problems), ...caveats],
      };
    } finally {
      source.dispose();
      cache.dispose();
    }
  });
}

/**
 * Reads a ring file.
 * @throws `UserError` for any problem, since an ignored setting could change the answer
 */
export async function loadRingSettings(file: string): Promise<RingSettings> {
  const { settings, problems } = readRingFile(await readText(file));
  if (!settings || problems.length > 0) throw new UserError(`${file}: ${sentences(problems)}`);
  return settings;
}

/**
 * Reads the servers that a ring file names.
 * @throws `UsageError` if they are on a connection that isn't saved
 * @throws `UserError` if their file or registry is unreadable or invalid
 */
export async function readRingFileFacts(
  file: string,
  members: RingMembers,
  values: EnsembleValues,
): Promise<RingFacts> {
  if ('servers' in members) return { members: members.servers };
  if ('path' in members) {
    // A file must not be able to send the user's credentials to an address of its choice.
    if (await findSavedConnection(members.connection)) return readRegistryFacts(members, values);
    throw new UsageError(
      l10n.t(
        '{0} is not a saved connection; add --znode host:2181{1}',
        members.connection,
        members.path,
      ),
    );
  }

  const path = await resolveReference(file, members.file);
  if (members.pool === undefined) return { members: await readServerFile(path) };

  const pool = await loadNamedPool(path, members.pool);
  return { ...toPoolFacts(pool), source: pool.source };
}

/** Lists the folders that may be a ring file's workspace, from the current one down to its own. */
function listWorkspaces(file: string): string[] {
  if (!resolve(file).startsWith(process.cwd() + sep)) return [dirname(file)];

  const names = relative('.', file).split(sep);
  return names.map((_, depth) => join(...names.slice(0, depth)));
}

/** Finds a file that a ring file names, in the first possible workspace that has it. */
async function resolveReference(file: string, reference: string): Promise<string> {
  const folder =
    listWorkspaces(file).find((it) => existsSync(join(it, reference))) ?? dirname(file);
  const path = join(folder, await checkRingReference(folder, reference));
  // A ring file can't ask for standard input.
  return path === '-' ? resolve(path) : path;
}

/**
 * Returns the keys of the ring file in `--pool`, if it has any.
 * @throws `UsageError` if they are on a connection that isn't saved
 * @throws `UserError` if their file is outside the folder, or their znode can't be read
 */
export async function readRingFileKeys(
  keys: RingKeySource | undefined,
  values: EnsembleValues & { readonly pool?: string },
): Promise<GivenKeys | undefined> {
  if (!keys) return undefined;
  if ('file' in keys || 'list' in keys) {
    const file =
      'file' in keys
        ? await resolveReference(values.pool ?? '', keys.file)
        : Buffer.from(keys.list.join('\n'));
    if (file.length === 0) return undefined;
    return keys.columns === undefined ? file : { file, columns: keys.columns };
  }

  if ('pattern' in keys) {
    const { count, total, keyAt } = expandPattern(keys.pattern);
    if (count < total) {
      printError(
        l10n.t('Only the first {0} of {1} keys are used.', formatCount(count), formatCount(total)),
      );
    }

    return Array.from({ length: count }, (_, i) => keyAt(i));
  }

  // As with the servers, a file must not choose where the user's credentials go.
  if (!(await findSavedConnection(keys.connection))) {
    throw new UsageError(
      l10n.t(
        'the ring’s keys are on {0}, which is not a saved connection; add --keys',
        keys.connection,
      ),
    );
  }

  const ensemble = await resolveEnsemble(keys.connection, values);
  return withClient(
    ensemble,
    async (client) => (await client.getChildren(PATH.parse(keys.path))).names,
  );
}
