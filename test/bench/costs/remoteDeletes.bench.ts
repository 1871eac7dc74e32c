import { expect, it } from 'vitest';
import { formatCount } from '../../../src/domain/common/numbers';
import { path } from '../../integration/engineSupport';
import { listFolders } from '../../integration/znodes/editorReads';
import { createZnodes } from '../createZnodes';
import { describeCost, recordBudget, startDistantServer } from '../distantServer';
import { record } from '../measure';
import { runZkCli, runZkw } from '../programs';

const { client, at, measure, measureZkw } = await startDistantServer();

it('deletes 50,000 znodes', async () => {
  await createZnodes(client, listFolders('/large', { folders: 50, children: 1_000 }));
  recordBudget(
    'Delete 50,000 znodes',
    await measureZkw('', 'rm', '-r', at, '/large'),
    'requests',
    53_000,
  );
  expect(await client.exists(path('/large'))).toBeUndefined();
});

// zkCli takes a round trip per znode, so its tree has to be small.
it('lists and deletes 500 znodes, beside zkCli', async () => {
  const measureBoth = async (run: typeof runZkw, list: string[], remove: string[]) => {
    await createZnodes(client, listFolders('/small', { folders: 10, children: 49 }));
    const listing = await measure(async () =>
      expect((await run(list)).stdout).toContain('/small/t9/part_48'),
    );
    const deletion = await measure(() => run(remove));
    expect(await client.exists(path('/small'))).toBeUndefined();
    return { listing, deletion };
  };

  const ours = await measureBoth(runZkw, ['ls', '-R', at, '/small'], ['rm', '-r', at, '/small']);
  const theirs = await measureBoth(
    (args) => runZkCli(at, args),
    ['ls', '-R', '/small'],
    ['deleteall', '/small'],
  );

  const compare = (task: keyof typeof ours, what: string, against: string): void =>
    record({
      what: describeCost(what, ours[task]),
      unit: 's',
      ours: ours[task].seconds,
      against: `${against}, ${formatCount(theirs[task].trips)} trips`,
      theirs: theirs[task].seconds,
      target: 0.1,
    });
  compare('listing', 'zkw ls -R, 500 znodes', 'zkCli ls -R');
  compare('deletion', 'zkw rm -r, with undo', 'zkCli deleteall');
});
