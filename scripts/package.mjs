// @ts-check
/**
 * `npm run package` builds and verifies the .vsix and the npm tarball, and puts them in
 * dist/packages/ with their source maps. With the path of a tarball as its argument, it only
 * runs the smoke test on that.
 */

import { cp, mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { ensureModules } from '../test/tools/ensureModules.mjs';
import { packProject, PROJECT, verifyPackages } from './release/pack.mjs';
import { smokeTest } from './release/smokeTest.mjs';

async function buildPackages() {
  const output = join(PROJECT, 'dist/packages');
  await rm(output, { recursive: true, force: true });
  await ensureModules();
  const folder = await mkdtemp(join(tmpdir(), 'zkw-package-'));
  try {
    const packages = await packProject(folder);
    await verifyPackages(packages);
    await cp(packages.maps, join(output, 'source-maps'), { recursive: true });
    for (const file of [packages.vsix, packages.npm]) {
      const copy = join(output, basename(file));
      await cp(file, copy);
      console.log(`${relative('.', copy)}  ${(await stat(copy)).size} bytes`);
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

const [, , tarball] = process.argv;
if (tarball) {
  await smokeTest(tarball);
  console.log(`zkw works on Node.js ${process.version} (${process.platform})`);
} else {
  await buildPackages();
}
