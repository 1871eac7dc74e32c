// @ts-check

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cached } from '../cache.mjs';

const SPEC = 'kubernetes-client=1.34';

/** Installs conda-forge's kubectl unless it is in the cache, and returns its path. */
export async function ensureKubectl() {
  const options = ['--yes', '--override-channels', '--channel', 'conda-forge'];
  const folder = await cached('kubectl', SPEC, 'kubectl', (target) =>
    promisify(execFile)('micromamba', [
      'create',
      ...options,
      '--prefix',
      join(target, 'env'),
      SPEC,
    ]),
  );
  return join(folder, 'env/bin/kubectl');
}
