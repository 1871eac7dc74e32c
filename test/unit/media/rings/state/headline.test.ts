import { expect, it } from 'vitest';
import { computeDistribution } from '../../../../../media/rings/state/distribution';
import { type Headline, writeHeadline } from '../../../../../media/rings/state/headline';
import { pickHighlight } from '../../../../../media/rings/state/highlight';
import { open } from '../../../ui/rings/liveRing';

it('keeps a hypothetical ring’s second line short, so that a live page doesn’t jump', async () => {
  const { latest } = await open('/web', { '/web/10.0.0.1:80': '', '/web/10.0.0.2:80': '' });
  const { snapshot } = latest;
  if (!snapshot) throw new Error('The page has no ring.');

  const distribution = computeDistribution(snapshot, undefined);
  expect(writeHeadline(snapshot, pickHighlight('load', snapshot, distribution, undefined))).toEqual(
    [
      'An example ring: your clients’ algorithm is unknown',
      expect.stringMatching(/^10\.0\.0\.\d gets \d+% of the hash space\.$/),
      '[[Load your keys]] to see how they spread.',
    ],
  );
});

async function readHeadline(...input: Parameters<typeof open>): Promise<Headline> {
  const snapshot = (await open(...input)).latest.snapshot ?? expect.unreachable();
  const distribution = computeDistribution(snapshot, undefined);
  return writeHeadline(snapshot, pickHighlight('load', snapshot, distribution, undefined));
}

const instance = (id: string, address: string, enabled = true) => ({
  [`/services/a/${id}`]: { name: 'a', id, address, port: 80, serviceType: '', enabled },
});

it('names an instance that is registered twice, and so gets more', async () => {
  const znodes = { ...instance('1', 'a'), ...instance('2', 'b'), ...instance('3', 'b') };
  const [lead] = await readHeadline('/services/a', znodes, { preset: 'round-robin' });
  expect(lead).toBe('b gets 67% of the requests');
});

it('has the shares during Dubbo’s warm-up, and afterward', async () => {
  const provider = (url: string) => `/dubbo/A/providers/${encodeURIComponent(`dubbo://${url}`)}`;
  const znodes = {
    [provider('a:80/A?side=provider')]: {},
    [provider(`b:80/A?warmup=60000000&timestamp=${Date.now() - 15_000_000}`)]: {},
  };
  expect(await readHeadline('/dubbo/A/providers', znodes)).toEqual([
    'a gets 80% of the requests for now',
    'After the warm-up: Each server gets 50% of the requests.',
  ]);
});

it('doesn’t call nginx’s hash fair while a server is down', async () => {
  const znodes = { ...instance('1', 'a'), ...instance('2', 'b'), ...instance('3', 'c', false) };
  const [lead] = await readHeadline('/services/a', znodes, { preset: 'nginx-hash' });
  expect(lead).toBe('The shares depend on your keys');
});
