import { toEnglish } from '../../../common/language';
import { bytes, formatBandwidth, short } from '../../../common/numbers';
import { znodeCount } from '../../load/zooKeeperLoad';
import { valueAt } from '../../plan/paths';
import { formatInput } from '../../report/inputs/inputText';
import { getPromptedInputs, getUsePath, titleOf, USE_NAMES } from '../../report/inputs/uses';
import type { PlanFacts } from '../../report/plan';
import { describePoolTiles } from '../../report/poolTiles';
import { describeCores } from '../../report/tiles';
import { items, markdownText } from '../common/text';

/** Returns the Markdown sections that whoever approves the purchase needs: for what, and what to order. */
export const purchaseRequest = (facts: PlanFacts): string[] => [
  '## Workload',
  '',
  ...items([...describeUses(facts), describeLoad(facts), describeHorizon(facts)]),
  '',
  '## What to order',
  '',
  ...items(describeOrder(facts)),
];

const describeUses = ({ input }: PlanFacts): string[] =>
  USE_NAMES.filter((use) => use !== 'own' && valueAt(input, getUsePath(use))).map((use) => {
    const values = getPromptedInputs(use).flatMap(({ path, field }) => {
      const text = formatInput(path, field, valueAt(input, path));
      return text === '' ? [] : markdownText(`${toEnglish(field.label ?? field.help)}: ${text}.`);
    });
    return `**${toEnglish(titleOf(use))}.** ${values.join(' ')}`;
  });

function describeLoad({ computed: { load } }: PlanFacts): string {
  const amounts = Object.entries({
    Znodes: znodeCount(load.znodes),
    Sessions: load.sessions,
    Watches: load.watches,
    'Reads per second': load.reads,
    'Writes per second': load.writes,
    'Requests when all clients restart': load.burstReads + load.burstWrites,
  }).flatMap(([label, value]) => (value > 0 ? `${label}: ${short(value)}.` : []));
  return `**Today’s peak load on ZooKeeper.** ${amounts.join(' ')}`;
}

function describeHorizon({
  input,
  plan: { horizon },
  computed: { pool, sizedFor },
}: PlanFacts): string {
  if (!horizon) return '**Horizon.** None: the plan is for today’s load.';
  const years = horizon.years === 1 ? '1 year' : `${horizon.years} years`;
  const growth = short(100 * input.ensemble.growthPerYear);
  return (
    `**Horizon.** ${years} at ${growth}% growth per year, or ${short(horizon.factor)} times today’s load.` +
    (sizedFor.factor < 0.999 * horizon.factor
      ? ` **The order is sized for only ${short(sizedFor.factor)} times.**`
      : '') +
    (pool ? ' The pool is sized for today.' : '')
  );
}

function describePool({ input, computed: { demand, pool } }: PlanFacts): string[] {
  if (!demand || !pool) return [];
  const [servers, ...sizes] = describePoolTiles(input, pool);
  const each = sizes.map(
    ({ title, value, input: { isSet } }) =>
      `${title} per server: ${value}${isSet ? '' : ' (assumed)'}.`,
  );
  const type =
    input.pool.instanceTypes.length > 1 ? ` of the type “${markdownText(pool.type.name)}”` : '';
  return [`**${demand.title}.** ${servers?.value}${type}. ${each.join(' ')}`];
}

const DEVICES = { hdd: 'hard disk', ssd: 'SSD', nvme: 'NVMe SSD' } as const;

function describeOrder(facts: PlanFacts): string[] {
  const { runsOn, logDevice, dedicatedLogDevice } = facts.input.ensemble;
  const { voters, observers } = facts.computed.shape.shape;
  const { cores, memory, disk, network } = facts.plan.machine;
  const servers = voters + observers;
  // Docker Compose runs all servers on one machine.
  const perMachine = runsOn === 'compose' ? servers : 1;
  const count = (amount: number, noun: string): string =>
    amount === 1 ? `1 ${noun} with` : `${amount} ${noun}s, each with`;
  const machines = count(servers / perMachine, runsOn === 'kubernetes' ? 'node' : 'machine');
  const disks = dedicatedLogDevice ? 2 : 1;
  return [
    ...describePool(facts),
    `**ZooKeeper’s machines.** ${machines} ${describeCores(perMachine * cores.size)}, ${bytes(perMachine * memory.size)} of memory and a ${formatBandwidth(network.size)} network.`,
    `**ZooKeeper’s disks.** ${count(servers * disks, DEVICES[logDevice])} ${bytes(disk.size / disks)}. ` +
      (dedicatedLogDevice
        ? 'Each server has one for snapshots and one for its transaction log, which every write waits for.'
        : 'Each server has one, which every write waits for.'),
  ];
}
