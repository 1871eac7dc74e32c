// @ts-check
/** Builds and verifies the two packages, for `npm run package` and for the UI tests. */

import assert from 'node:assert/strict';
import { cp, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { decodeTrace } from './decodeTrace.mjs';
import { run } from './run.mjs';
import { smokeTest } from './smokeTest.mjs';

export const PROJECT = fileURLToPath(new URL('../../', import.meta.url));
/** Sizes in bytes that only an accident reaches, such as packing the source maps. */
const LIMITS = { vsix: 6_000_000, npm: 2_000_000 };
/** release.yml publishes with the same version. */
const VSCE = '@vscode/vsce@3.9.2';

/** The files needed for packaging. They are copied because tests may be using the project's `dist`. */
const SOURCES = [
  'src',
  'media',
  'l10n',
  'scripts/release',
  'package.json',
  'CHANGELOG.md',
  'LICENSE',
  'package.nls.json',
  'package.nls.zh-cn.json',
  'esbuild.mjs',
  'tsconfig.json',
  '.vscodeignore',
];
/** The files of the npm package, and where the production build has them. */
const NPM_FILES = {
  'README.md': 'scripts/release/zkw.md',
  LICENSE: 'LICENSE',
  'ThirdPartyNotices.txt': 'dist/ThirdPartyNotices.zkw.txt',
  'rollout-step.sh': 'media/docs/operations/rollout-step.sh',
  'dist/cli.js': 'dist/cli.js',
  'dist/zkw': 'dist/zkw',
  'dist/sandbox.js': 'dist/sandbox.js',
  'l10n/bundle.l10n.zh-cn.json': 'l10n/bundle.l10n.zh-cn.json',
};

/**
 * @typedef {object} Packages
 * @property {string} vsix the extension's file
 * @property {string} npm the tarball of `zkw`
 * @property {string} maps a folder with the source maps, which neither package contains
 * @property {string} printed the output of vsce
 */

/**
 * Packs the extension for VS Code, and `zkw` for npm, from one production build.
 * @param {string} folder an empty one
 * @returns {Promise<Packages>}
 */
export async function packProject(folder) {
  for (const name of SOURCES) {
    await cp(join(PROJECT, name), join(folder, name), { recursive: true });
  }

  await symlink(join(PROJECT, 'node_modules'), join(folder, 'node_modules'), 'junction');
  const manifest = JSON.parse(await readFile(join(folder, 'package.json'), 'utf8'));
  const home = manifest.repository.url.replace(/\.git$/, '');

  const vsix = join(folder, `${manifest.name}-${manifest.version}.vsix`);
  const page = ['--readme-path', 'media/docs/extension.md'];
  const images = ['--baseImagesUrl', `${home}/raw/HEAD/media/docs`];
  // vsce starts the build, through the `vscode:prepublish` script.
  const vsce = ['--yes', VSCE, 'package', '--no-dependencies', ...page, ...images, '--out', vsix];
  const made = await run('npx', vsce, { cwd: folder });

  const zkw = join(folder, 'zkw');
  for (const [to, from] of Object.entries(NPM_FILES)) {
    await cp(join(folder, from), join(zkw, to), {
      recursive: true,
      filter: (path) => extname(path) !== '.map',
    });
  }

  const npmManifest = {
    name: manifest.name,
    version: manifest.version,
    description:
      'zkw, a command line for Apache ZooKeeper: edit and back up znodes, check health, plan capacity and inspect hash rings',
    keywords: ['zookeeper', 'zkcli', 'cli', 'znode', 'backup', 'consistent-hashing'],
    license: manifest.license,
    homepage: `${home}/blob/HEAD/media/docs/zkw/zkw.md`,
    bugs: `${home}/issues`,
    repository: { type: 'git', url: `git+${home}.git` },
    // The project's own range is that of its build tools, which zkw doesn't need.
    engines: { node: '>=20' },
    bin: { zkw: 'dist/cli.js' },
  };
  await writeFile(join(zkw, 'package.json'), `${JSON.stringify(npmManifest, undefined, 2)}\n`);
  const npm = await run('npm', ['pack', '--silent'], { cwd: zkw });

  const maps = join(folder, 'source-maps');
  await cp(join(folder, 'dist'), maps, {
    recursive: true,
    filter: (path) => ['', '.map'].includes(extname(path)),
  });
  return { vsix, npm: join(zkw, npm.stdout.trim()), maps, printed: made.stdout + made.stderr };
}

/**
 * Checks that the packages are small, have their notices, and that the installed `zkw` works and its
 * stack traces can be decoded. Rejects with the first problem.
 * @param {Packages} packages
 */
export async function verifyPackages(packages) {
  assert.doesNotMatch(packages.printed, /warning/i);
  for (const kind of /** @type {const} */ (['vsix', 'npm'])) {
    const { size } = await stat(packages[kind]);
    assert.ok(size <= LIMITS[kind], `The ${kind} package has ${size} bytes, over ${LIMITS[kind]}.`);
  }

  // A zip archive stores its file names uncompressed.
  const archive = await readFile(packages.vsix);
  for (const file of [
    'LICENSE.txt',
    'dist/ThirdPartyNotices.txt',
    'dist/extension.js',
    NPM_FILES['rollout-step.sh'],
  ]) {
    assert.ok(archive.includes(`extension/${file}`), `The .vsix lacks ${file}.`);
  }

  assert.ok(!archive.includes('js.map'), 'The .vsix contains a source map.');
  const { trace } = await smokeTest(packages.npm);
  const [, file = '', line] = /(src\/\S+):(\d+):/.exec(decodeTrace(trace, packages.maps)) ?? [];
  assert.ok(file, `The source maps don't decode this trace: ${trace}`);
  const source = (await readFile(join(PROJECT, file), 'utf8')).split('\n');
  assert.match(source[Number(line) - 1] ?? '', /new UsageError/);
}
