import { assert, constantFrom, integer, property, record, string } from 'fast-check';
import { expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { lintCompose } from '../../../../../src/domain/capacity/config/lint/compose';
import { readComposeServices } from '../../../../../src/domain/capacity/config/lint/composeServices';
import { lintZooCfg } from '../../../../../src/domain/capacity/config/lint/lint';
import { computeFileChanges } from '../../../../../src/domain/capacity/config/merge/merge';
import { evaluatePlanInput } from '../../../../../src/domain/capacity/report/plan';
import { isProblems } from '../../../../../src/domain/common/problem';
import { effort } from '../../../../tools/vitest/long';
import { anyCharacter } from '../../../anyCharacter';
import { sample, SAMPLES } from '../plan/planSupport';
import { findFile, generateFiles } from './configSupport';

const ensembles = record({
  voters: constantFrom(0, 3, 5, 7),
  zones: integer({ min: 3, max: 5 }),
  observers: constantFrom(0, 1, 4),
  sessionTimeoutMs: constantFrom(2_000, 10_000, 90_000),
  snapCount: integer({ min: 1000, max: 1_000_000 }),
  maxBufferBytes: constantFrom(1_048_575, 4_194_304),
});

it('generates valid files for any plan, and a second run changes nothing', () => {
  assert(
    property(
      constantFrom(...SAMPLES),
      ensembles,
      string({ unit: anyCharacter, maxLength: 60 }),
      (name, ensemble, title) => {
        const { input } = sample(name);
        const evaluated = evaluatePlanInput({
          ...input,
          title,
          ensemble: { ...input.ensemble, ...ensemble },
        });
        if (isProblems(evaluated)) return;

        const first = generateFiles(evaluated);
        const written = new Map(first.map(({ path, text }) => [path, text]));
        // The second run reads the server list from the files of the first run.
        const again = generateFiles(evaluated, { existing: written });
        const kinds = new Set(computeFileChanges(again, written).map(({ kind }) => kind));
        expect([...kinds]).toEqual(['unchanged']);
        for (const [path, text] of written) {
          if (/ya?ml$/.test(path)) {
            expect(
              parseAllDocuments(text).flatMap(({ errors }) => errors),
              path,
            ).toEqual([]);
          }
        }

        const compose = findFile(first, 'docker-compose.yml').text;
        expect(readComposeServices(compose).length > 0).toBe(compose.includes('ZOO_SERVERS:'));
        expect(lintCompose(compose)).toEqual([]);
        const plan = { file: 'a.zkplan.json', evaluated };
        expect(lintZooCfg(findFile(first, 'zoo.cfg').text, false, { plan })).toEqual([]);
        expect(lintZooCfg(findFile(first, 'local/server.1/zoo.cfg').text, false, { plan })).toEqual(
          [],
        );
      },
    ),
    { numRuns: effort(5, 200) },
  );
});
