import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import type { ConfigTarget } from '../../../../../src/domain/capacity/config/common/file';
import { noteText } from '../../../../../src/domain/capacity/config/common/writeResult';
import { configChanges } from '../../../../../src/domain/capacity/config/configChanges';
import { isProblems } from '../../../../../src/domain/common/problem';
import { isPosix } from '../../../../tools/vitest/posix';
import { evaluateSample } from './configSupport';

const OPTIONS = {
  targets: new Set<ConfigTarget>(['kubernetes']),
  planFile: 'q.zkplan.json',
  name: 'zk',
};

interface StatefulSet {
  kind: string;
  metadata: { name: string };
  spec: {
    replicas: number;
    updateStrategy: { type: string };
    template: {
      spec: { containers: [{ command: string[]; env: { name: string; value: string }[] }] };
    };
  };
}

async function write(text: string | undefined, [voters = 0, observers = 0]: readonly number[]) {
  const evaluated = evaluateSample('queue', {
    voters,
    observers,
  });
  const files = new Map(text === undefined ? [] : [['kubernetes.yml', text]]);
  const found = await configChanges(evaluated, OPTIONS, () => Promise.resolve(files));
  if (isProblems(found)) throw new Error(found[0]?.message);

  const [change, summary] = found.changes;
  return {
    text: change && 'text' in change ? change.text : text,
    plan: summary && 'text' in summary ? summary.text : '',
    notes: found.notes.map(noteText),
  };
}

/** Runs each pod's start command in bash, and returns `ID:list` with the IDs in its list. */
function startPods(text = ''): string {
  const sets = parseAllDocuments(text).map((document) => document.toJS() as StatefulSet);
  const pods = sets
    .filter(({ kind }) => kind === 'StatefulSet')
    .flatMap(({ metadata, spec }) => {
      expect(spec.updateStrategy.type).toBe('OnDelete');
      const [{ command, env }] = spec.template.spec.containers;
      const script = command[2]?.replace(/printf .*/, 'echo -n "$ZOO_MY_ID:$ZOO_SERVERS"') ?? '';
      const variables = Object.fromEntries(env.map(({ name, value }) => [name, value]));
      return Array.from({ length: spec.replicas }, (_, at) =>
        execFileSync('bash', ['--norc', '-c', `HOSTNAME=${metadata.name}-${at}; ${script}`], {
          env: variables,
          encoding: 'utf8',
        }),
      );
    });
  return pods.map((pod) => pod.replace(/server\.(\d+)=\S* ?/g, '$1')).join(' ');
}

describe('the stages of kubernetes.yml', () => {
  it.each([
    [
      [3, 0],
      [5, 0],
      ['1:1234 2:1234 3:1234 4:1234', '1:12345 2:12345 3:12345 4:12345 5:12345'],
    ],
    [
      [5, 0],
      [3, 0],
      ['1:1234 2:1234 3:1234 4:1234 5:12345', '1:123 2:123 3:123 4:1234', '1:123 2:123 3:123'],
    ],
    [
      [3, 0],
      [1, 0],
      ['1:12 2:12 3:123', '1: 2:12', '1:'],
    ],
    [
      [1, 0],
      [3, 0],
      ['1:12 2:12', '1:123 2:123 3:123'],
    ],
    [[3, 0], [3, 1], ['1:123101 2:123101 3:123101 101:123101']],
    [
      [3, 1],
      [3, 0],
      ['1:123 2:123 3:123 101:123101', '1:123 2:123 3:123'],
    ],
  ])('go from %j to %j voters and observers, then stay unchanged', async (from, to, stages) => {
    let { text } = await write(undefined, from);
    for (const stage of stages) {
      const next = await write(text, to);
      text = next.text;
      const isLast = stage === stages.at(-1);
      if (isPosix) expect(startPods(text)).toBe(stage);
      expect(next.notes).toEqual([
        expect.stringContaining(`kubernetes.yml is ${isLast ? 'the last' : 'one'} stage`),
      ]);
      expect(text).toContain('Never skip a stage');
      expect(text).not.toMatch(/kubectl (delete|wait|exec)/);
      expect(next.plan.includes('neither gets Ready')).toBe(stage.startsWith('1:12 '));
      // Only a voter can lead, and a single one that stays can't take over.
      expect(next.plan.includes('make it hand over')).toBe(
        /^1:(\d{2,4}) .* (\d):\1\2$/.test(stage),
      );
      expect(next.plan.includes('write the files again')).toBe(!isLast);
    }

    expect(await write(text, to)).toMatchObject({ text, notes: [] });
  });
});
