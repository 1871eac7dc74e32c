import { bytes, GIB, MIB } from '../../../common/numbers';
import type { PlanFacts } from '../../report/plan';
import { flattenOutline, indentOf, outlineLines, parseOutline } from '../common/outline';
import { reason } from '../common/text';

export interface VolumeClaims {
  readonly lines: readonly string[];
  /** The name of the transaction log's claim template. */
  readonly logVolume: string;
  /** Existing claims that are smaller than planned, as in `data 10Gi < 12Gi`. */
  readonly tooSmall: readonly string[];
}

const TEMPLATES = 'volumeClaimTemplates:';
/** The log's claim in Bitnami's chart, if its `dataLogDir` is set. */
export const BITNAMI_LOG_VOLUME = 'data-log';

/**
 * Generates a StatefulSet's claim templates, one for snapshots and one for the transaction log.
 * Templates are immutable, so those in the existing `block` are copied as they are.
 */
export function volumeClaims(facts: PlanFacts, block = ''): VolumeClaims {
  const { data, log } = splitDisk(facts);
  const existing = flattenOutline(parseOutline(block.split('\n'))).find(
    ({ key }) => key === TEMPLATES,
  );
  const sizes = new Map(
    existing?.children.map((template) => {
      const text = outlineLines(template).join('\n');
      const valueOf = (key: string) =>
        new RegExp(`(?<![^\\s{])${key}: "?([\\w.-]+)`).exec(text)?.[1];
      return [valueOf('name'), valueOf('storage')];
    }),
  );
  const logVolume = sizes.has(BITNAMI_LOG_VOLUME) ? BITNAMI_LOG_VOLUME : 'datalog';
  const planned = [
    { name: 'data', size: data },
    { name: logVolume, size: log },
  ];
  const device = facts.input.ensemble.dedicatedLogDevice ? ', on a dedicated device' : '';
  const templates = planned.flatMap(({ name, size }) => [
    '    - metadata:',
    `        name: ${name}`,
    '      spec:',
    '        accessModes: ["ReadWriteOnce"]',
    '        resources:',
    '          requests:',
    `            storage: ${formatQuantity(size)}`,
  ]);
  return {
    lines: [
      `  ${reason(`the plan calls for ${bytes(data)} for snapshots and ${bytes(log)} for the transaction log${device}`)}`,
      `  ${reason('these templates are never regenerated: Kubernetes rejects changes to them. PVCs outlive their pods')}`,
      ...(existing
        ? outlineLines(existing, 2 - indentOf(existing.line))
        : [`  ${TEMPLATES}`, ...templates]),
    ],
    logVolume,
    tooSmall: planned
      .filter(({ name, size }) => parseQuantity(sizes.get(name)) < size)
      .map(({ name, size }) => `${name} ${sizes.get(name)} < ${formatQuantity(size)}`),
  };
}

/** Each volume gets at least this share of a disk with room to spare. */
const MIN_SHARE = 0.1;

/**
 * Divides the machine's disk between snapshots and logs, in bytes. Each gets its estimate, and half
 * of what is left.
 */
function splitDisk({ computed }: PlanFacts): { data: number; log: number } {
  const { disk, machine } = computed.sizing;
  const unit = machine.disk.size >= 10 * GIB ? GIB : MIB;
  const total = Math.floor(machine.disk.size / unit);
  const used = Math.min(total, disk.recommended / unit);
  const least = Math.max(1, Math.min(MIN_SHARE * total, (total - disk.needed / unit) / 2));
  const share = disk.logShare * used + (total - used) / 2;
  const log = Math.round(Math.min(total - least, Math.max(least, share)));
  return { data: (total - log) * unit, log: log * unit };
}

const formatQuantity = (size: number): string =>
  size % GIB === 0 ? `${size / GIB}Gi` : `${size / MIB}Mi`;

/** Converts a Kubernetes quantity such as `10Gi` or `5G` to bytes. Returns NaN for other text. */
function parseQuantity(text = ''): number {
  const [, number, prefix = '', binary] = /^([\d.]+)([kKMGTPE]?)(i?)$/.exec(text) ?? [];
  return Number(number) * (binary ? 1024 : 1000) ** ' KMGTPE'.indexOf(prefix.toUpperCase());
}
