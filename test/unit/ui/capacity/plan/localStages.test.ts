import { expect, it } from 'vitest';
import { planServers } from '../../../../../src/domain/capacity/config/common/servers';
import {
  isLocalZooCfg,
  localEnsemble,
} from '../../../../../src/domain/capacity/config/targets/local';
import { parsePlan } from '../../../../../src/domain/capacity/plan/document';
import { planFacts } from '../../../../../src/domain/capacity/report/plan';
import { isProblems } from '../../../../../src/domain/common/problem';
import { buildLocalZooCfg } from '../../../../../src/domain/operations/apply/localZooCfg';
import { collectLines } from '../../../../../src/domain/operations/apply/members';
import { listEntries } from '../../../../../src/domain/operations/apply/settings';
import { parseLocalServer } from '../../../../../src/ui/capacity/plan/local/setup';

it('keeps a local server on loopback, and recognizable, in a stage of a resize', () => {
  const document = parsePlan(JSON.stringify({ version: 2, ensemble: { voters: 5 } }));
  const facts = isProblems(document) ? document : planFacts(document.input);
  if (isProblems(facts)) throw new Error(facts[0]?.message);
  const planFile = 'zk.zkplan.json';
  const zooCfg =
    localEnsemble(facts, planServers(facts, new Map()), { planFile }).find(
      ({ path }) => path === 'local/server.4/zoo.cfg',
    )?.text ?? '';
  const list = new Map([...collectLines(listEntries(zooCfg))].slice(0, 4));
  const { text } = buildLocalZooCfg(facts, zooCfg, list, planFile);
  expect(isLocalZooCfg(text)).toBe(true);
  expect(parseLocalServer(text, '/w/local/server.4', '4')).toMatchObject({
    port: 21_814,
    members: { length: 4 },
  });
});
