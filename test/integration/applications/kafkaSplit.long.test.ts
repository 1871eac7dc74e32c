import { expect, it, onTestFinished } from 'vitest';
import { KafkaHost } from '../../tools/applications/kafka';
import { installFolder } from '../../tools/zookeeper/installFolder';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import { startEnsemble, startStandalone } from '../../tools/zookeeper/server.mjs';
import { restore, withKazoo } from '../operations/restoreSupport';
import { eventually, SCENARIO_MS } from './diagnosis';

it('keeps a running Kafka broker working after a split', { timeout: SCENARIO_MS }, async () => {
  const [old, ensemble, kafka] = await Promise.all([
    startStandalone({ extraConfig: { preAllocSize: 64 } }),
    startEnsemble(),
    KafkaHost.start(),
  ]);
  // The proxy stands for a DNS name that moves to the new ensemble.
  const address = await startProxy(old);
  onTestFinished(async () => {
    await kafka.remove();
    address.stop();
    await Promise.all([old.stop(), ensemble.stop()]);
  });
  await withKazoo(old, (kazoo) => kazoo.create('/search'));
  await kafka.configure(1, `zookeeper.connect=${address.connectString}/kafka`);
  await kafka.startServers(1);
  await kafka.run('create orders 1');
  await kafka.run('set orders retention.ms 2592000000');
  await kafka.send('orders', ['a', 'b']);

  address.refuse();
  address.cutAll();
  const { folder } = await restore('/kafka', '--only', '--data', old.dataDir);
  await old.kill();
  await installFolder(folder, ...ensemble.servers);
  address.forwardTo(await ensemble.leader());
  await address.accept();

  await withKazoo(ensemble, async (kazoo) => {
    expect(await kazoo.children('/')).toEqual(['kafka', 'zookeeper']);
    await eventually(async () => expect(await kazoo.children('/kafka/brokers/ids')).toEqual(['1']));
  });
  await kafka.run('create invoices 1');
  await kafka.send('invoices', ['a']);
  await kafka.send('orders', ['c']);
  expect([await kafka.run('count orders'), await kafka.run('count invoices')]).toEqual(['3', '1']);

  // A broker ignores a new setting if the number of its notification has started over.
  await kafka.run('set orders max.message.bytes 100');
  await eventually(() => expect(kafka.send('orders', ['x'.repeat(500)])).rejects.toThrow(/large/i));
});
