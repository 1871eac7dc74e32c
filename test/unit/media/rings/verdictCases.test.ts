/** The page gives the answer of `zkw` for a doubt, a log's minutes and HAProxy's two rings. */

import { describe, expect, it } from 'vitest';
import { ask, CONSISTENT_URI, haproxy, nginx, nginxLine, times } from '../../cli/rings/askHeadroom';
import { place } from '../../domain/rings/placement/place';
import { openPool } from './ringPage';

describe.each([
  ['sticky sessions', haproxy(4, 'balance roundrobin\n cookie S insert')],
  ['bounded loads', haproxy(6, `${CONSISTENT_URI}\n hash-balance-factor 125`)],
  ['an unknown parameter', nginx(4, '$uri', 'standby')],
  ['nginx’s plain hash', nginx(4).replace(' consistent', '')],
])('with %s', (_, pool) => {
  it.each([500, 2_000, 6_000])(
    'the page has the range of zkw at %d requests/s',
    async (requests) => {
      const { bounds } = await (await openPool(pool, requests)).show();
      const { verdict, range, lines } = await ask(pool, requests);
      expect([bounds?.verdict, bounds?.range]).toEqual([verdict, range]);
      expect(lines[0]).toContain(bounds?.answer ?? 'an answer');
    },
  );
});

it('previews the servers that bounded loads need, and then says "Yes"', async () => {
  const pool = haproxy(4, `${CONSISTENT_URI}\n hash-balance-factor 125`);
  const { controller, show } = await openPool(pool, 3_000);
  const { added = [] } = (await show()).bounds ?? {};
  controller.receive({ type: 'whatIf', whatIf: { removed: [], added } });
  expect((await show()).bounds?.verdict).toBe('enough');
});

it('names the worst minute of zkw, and keeps it during a preview of its failure', async () => {
  const log = times(10, (minute) =>
    times(1_000, (i) => nginxLine(minute === 7 && i < 400 ? '/sale' : `/v/${minute}/${i}`, minute)),
  ).flat();
  const { controller, show } = await openPool(nginx(4), 1_800, log);
  const { verdict } = await show();
  const { minute, worstFailure } = await ask(nginx(4), 1_800, log);
  expect(verdict?.worstMinute).toEqual({ name: '2027-01-05 00:07', requests: minute?.requests });
  expect(verdict?.worstFailure?.utilization).toBeCloseTo(worstFailure?.utilization ?? NaN, 9);

  const failed = [worstFailure?.failed ?? ''];
  controller.receive({ type: 'whatIf', whatIf: { removed: [], added: [], failed } });
  const { busiest } = (await show()).verdict ?? {};
  expect(busiest?.utilization).toBeCloseTo(worstFailure?.utilization ?? NaN, 9);
});

it('previews another algorithm for a proxy’s pool, and follows its file again after a stored choice', async () => {
  const { controller, show } = await openPool(nginx(4), 1_800);
  expect((await show()).snapshot.previewsPresets).toBe(true);

  controller.receive({ type: 'preset', id: 'nginx-hash' });
  expect((await show()).snapshot.previewsPresets).toBe(false);
  controller.receive({ type: 'preset', id: 'nginx-consistent' });
  expect(controller.settings.preset).toBeUndefined();
});

it('drops the condition and the second ring once the release is stated', async () => {
  const { controller, show } = await openPool(haproxy(4, CONSISTENT_URI), 1_850);
  const open = await show();
  expect([open.snapshot.state?.kind, open.verdict?.verdict]).toEqual(['hypothetical', 'unknown']);

  controller.receive({ type: 'option', name: 'release', value: 'early-3' });
  const { snapshot, verdict } = await show();
  expect([snapshot.state?.kind, verdict?.otherRing]).toEqual(['exact', undefined]);
  expect(verdict?.worstFailure?.utilization).toBe(open.verdict?.otherRing?.utilization);
});

it('ignores a stated release once the file no longer hashes consistently', async () => {
  const { controller, show } = await openPool(haproxy(4, 'balance uri'), 1_850);
  controller.applyUserSettings({ ...controller.settings, options: { release: 'usual' } });
  expect(controller.result).toBeDefined();
  expect((await show()).snapshot.state?.kind).toBe('exact');
});

it('draws the ring that a log shows', async () => {
  const servers = times(4, (i) => ({ address: `10.0.0.${i + 1}:80`, name: `s${i + 1}` }));
  const options = { balance: 'uri', release: 'early-3' };
  const early = place('haproxy-consistent', servers, options);
  const logged = new Map(times(300, (i) => [`/v/${i}`, early.answerOf(Buffer.from(`/v/${i}`))]));
  const log = [...logged].map(
    ([uri, server]) =>
      `192.0.2.1:4711 [05/Jan/2027:09:00:00.000] front web/${server} 0/0/0/1/1 200 5 - - ---- 1/1/0/0/0 0/0 "GET ${uri} HTTP/1.1"\n`,
  );
  const { show } = await openPool(haproxy(4, CONSISTENT_URI), 1_000, log);
  const { snapshot, owners, verdict } = await show();
  expect([snapshot.state?.kind, verdict?.verdict]).toEqual(['exact', 'enough']);
  expect(owners).toEqual(logged);
});
