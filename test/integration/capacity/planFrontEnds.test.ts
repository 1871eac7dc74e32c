// Gives the same folders to the editor's Write Config Files and to `zkw plan --write`.

import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { TARGETS } from '../../../src/domain/capacity/config/common/file';
import { evaluatePlanText } from '../../../src/domain/capacity/report/plan';
import { isProblems } from '../../../src/domain/common/problem';
import {
  compareFiles,
  type ConfigFolder,
  findDestination,
} from '../../../src/ui/capacity/plan/files/destination';
import { writeConfigFiles } from '../../../src/ui/capacity/plan/files/flow';
import { ScriptedUser } from '../../fakes/scriptedUser';
import { zkw, zkwInProcess } from '../zkwProcess';

const PLAN = 'plans/a.zkplan.json';
const HOSTS = { 1: 'h1', 2: 'h2', 3: 'h3' };
const at = (path: string): string => `plans/a.zkconfig/${path}`;

/** A Git repository that is also the editor's workspace. */
class Project {
  private readonly root = fs.mkdtempSync(join(tmpdir(), 'zkw-front-ends-'));

  constructor() {
    onTestFinished(() => fs.rmSync(this.root, { recursive: true }));
    fs.mkdirSync(this.pathOf('.git'));
  }

  pathOf = (path: string): string => join(this.root, path);
  read = (path: string): string => fs.readFileSync(this.pathOf(path), 'utf8');
  remove = (path: string): void => fs.rmSync(this.pathOf(path), { recursive: true });
  append = (path: string, line: string): void => this.put(path, `${this.read(path)}${line}\n`);

  put(path: string, text: string): void {
    fs.mkdirSync(dirname(this.pathOf(path)), { recursive: true });
    fs.writeFileSync(this.pathOf(path), text);
  }

  putPlan(ensemble: object = {}, more: object = {}, path = PLAN): void {
    const input = { ownLoad: { sessions: 500 }, ensemble: { hosts: HOSTS, ...ensemble }, ...more };
    this.put(path, JSON.stringify({ version: 2, ...input }));
  }

  /** Leaves out the plans, in which only the editor records its answers. */
  listFiles(): Record<string, string> {
    const paths = fs.readdirSync(this.root, { recursive: true, encoding: 'utf8' });
    const isFile = (path: string) => fs.statSync(this.pathOf(path)).isFile();
    const files = paths.filter((path) => isFile(path) && !path.endsWith('.zkplan.json'));
    return Object.fromEntries(files.map((path) => [path, this.read(path)]));
  }

  async writeInEditor(plan: string): Promise<void> {
    // The user accepts every default.
    const user = new ScriptedUser();
    user.pick = ({ active, items }) => Promise.resolve(active ?? items[0]?.value) as Promise<never>;
    user.input = ({ value = '' }) => Promise.resolve(value);
    await writeConfigFiles(this.evaluate(plan), plan, this.folder, user).catch(() => undefined);
  }

  async writeWithZkw(plan: string): Promise<void> {
    await zkwInProcess(['plan', this.pathOf(plan), '--write']);
  }

  /** Returns the page's state of the files, and the exit code of `--check`. */
  async judge(plan: string) {
    const evaluated = this.evaluate(plan);
    const files = await findDestination(evaluated, plan, this.folder).then(
      (destination) => compareFiles(evaluated, destination),
      () => ({ state: 'refused' }),
    );
    const { code } = await zkwInProcess(['plan', this.pathOf(plan), '--write', '--check']);
    return { state: files?.state ?? 'none', code };
  }

  private evaluate(plan: string) {
    const evaluated = evaluatePlanText(this.read(plan));
    if (isProblems(evaluated)) throw new Error(evaluated[0]?.message);
    return evaluated;
  }

  private readonly folder: ConfigFolder = {
    describe: (folder) => folder,
    refusal: () => Promise.resolve(undefined),
    showChanges: () => Promise.resolve(),
    showSummary: () => Promise.resolve(),
    save: () => Promise.resolve(),
    read: (paths) => {
      const found = paths.filter((path) => fs.existsSync(this.pathOf(path)));
      return Promise.resolve(new Map(found.map((path) => [path, this.read(path)])));
    },
    write: (changes) => {
      for (const change of changes) if ('text' in change) this.put(change.path, change.text);
      return Promise.resolve();
    },
  };
}

const EXIT_CODES: Readonly<Record<string, number>> = {
  current: 0,
  none: 2,
  unknown: 2,
  refused: 2,
};
const OTHER = 'plans/b.zkplan.json';
const SHARED = { configFolder: '../deploy' };

interface Scene {
  readonly title: string;
  /** The inputs of the plan that wrote the files. */
  readonly ensemble?: object;
  readonly more?: object;
  readonly change: (project: Project) => void;
  /** The plan to continue with. */
  readonly plan?: string;
  /** The state after the change, and after the next write. */
  readonly states: readonly [string, string?];
}

const SCENES: Scene[] = [
  { title: 'no change', change: () => undefined, states: ['current'] },
  {
    title: 'a folder beside the plan’s',
    more: SHARED,
    change: () => undefined,
    states: ['current'],
  },
  {
    title: 'a renamed plan',
    more: SHARED,
    change(project) {
      project.put(OTHER, project.read(PLAN));
      project.remove(PLAN);
    },
    plan: OTHER,
    states: ['current'],
  },
  {
    title: 'a copied plan',
    more: SHARED,
    change: (project) => project.put(OTHER, project.read(PLAN)),
    plan: OTHER,
    states: ['none'],
  },
  {
    title: 'another plan’s files in the default folder',
    more: { configFolder: 'b.zkconfig' },
    change: (project) => project.putPlan({}, {}, OTHER),
    plan: OTHER,
    states: ['refused', 'refused'],
  },
  {
    title: 'a folder outside the project',
    change: (project) => project.putPlan({}, { configFolder: '../../outside' }),
    states: ['refused', 'refused'],
  },
  ...['zoo.cfg', 'java.env', 'myid', 'a-zookeeper.service'].map((path): Scene => ({
    title: `a missing ${path}`,
    change: (project) => project.remove(at(path)),
    states: ['outOfDate'],
  })),
  ...Object.entries({ compose: 'docker-compose.yml', kubernetes: 'kubernetes.yml' }).map(
    ([runsOn, path]): Scene => ({
      title: `a missing ${path}`,
      ensemble: { runsOn },
      change: (project) => project.remove(at(path)),
      states: ['outOfDate'],
    }),
  ),
  { title: 'a missing PLAN.md', change: (it) => it.remove(at('PLAN.md')), states: ['current'] },
  {
    title: 'a load that changes only comments',
    change: (project) => project.putPlan({}, { ownLoad: { sessions: 501 } }),
    states: ['current'],
  },
  {
    title: 'a new limit',
    change: (it) => it.putPlan({ maxClientCnxns: 99 }),
    states: ['outOfDate'],
  },
  { title: 'a new order', change: (it) => it.putPlan({ cores: 8 }), states: ['outOfDate'] },
  {
    title: 'a plan that now wants TLS',
    change: (project) => project.putPlan({ tls: true }),
    states: ['outOfDate', 'conflicting'],
  },
  {
    title: 'a heap that is too small',
    change: (project) => project.append(at('java.env'), 'JVMFLAGS=-Xmx8m'),
    states: ['outOfDate', 'conflicting'],
  },
  {
    title: 'an edited unit',
    change: (project) => project.append(at('a-zookeeper.service'), 'Alias=zk.service'),
    states: ['edited', 'edited'],
  },
  {
    title: 'an unreadable server list',
    change: (project) => project.append(at('zoo.cfg'), 'server.4=${HOST}'),
    states: ['unknown', 'unknown'],
  },
];

describe('the editor and zkw', () => {
  it.each(SCENES)('agree about $title', async ({ ensemble, more, change, plan = PLAN, states }) => {
    const [before, after = 'current'] = states;
    const folders = [];
    for (const write of ['writeInEditor', 'writeWithZkw'] as const) {
      const project = new Project();
      project.putPlan(ensemble, more);
      await project[write](PLAN);
      change(project);
      expect(await project.judge(plan)).toEqual({ state: before, code: EXIT_CODES[before] ?? 1 });
      await project[write](plan);
      expect(await project.judge(plan)).toEqual({ state: after, code: EXIT_CODES[after] ?? 1 });
      folders.push(project.listFiles());
    }

    expect(folders[1]).toEqual(folders[0]);
  });
});

it.each(['search', 'cache'])('zkw writes the same files for %s in every locale', async (name) => {
  const folders = [];
  for (const locale of ['C.UTF-8', 'zh_CN.UTF-8']) {
    const project = new Project();
    const sample = join(import.meta.dirname, `../../sample/plans/${name}.zkplan.json`);
    project.put(PLAN, fs.readFileSync(sample, 'utf8'));
    const args = ['plan', project.pathOf(PLAN), `--write=${TARGETS.join()}`];
    const { code, stderr } = await zkw(args, { LC_ALL: locale });
    expect([code, /\p{sc=Han}/u.test(stderr)]).toEqual([0, locale.startsWith('zh')]);
    folders.push(project.listFiles());
  }

  expect(folders[1]).toEqual(folders[0]);
});
