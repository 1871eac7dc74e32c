import type { ServerRole } from '../../../common/serverLine';
import { reason } from '../common/text';
import { SECURE_PORT } from '../common/tls';
import { METRICS_PORT } from '../common/zooKeys';

/** Returns the labels of an ensemble's pods, optionally for a single role. */
export const labels = (name: string, indent: string, role?: ServerRole): string[] => [
  `${indent}app.kubernetes.io/name: zookeeper`,
  `${indent}app.kubernetes.io/instance: ${name}`,
  ...(role === undefined ? [] : [`${indent}app.kubernetes.io/component: ${role}`]),
];

/** Returns a `matchLabels` selector for the same labels. */
export const matchLabels = (name: string, indent: string, role?: ServerRole): string[] => [
  `${indent}matchLabels:`,
  ...labels(name, `${indent}  `, role),
];

/** Returns the opening lines of a Kubernetes object, up to `spec:`. */
export const objectHeader = (
  type: string,
  name: string,
  ensemble: string,
  role?: ServerRole,
): string[] => [
  '---',
  ...type.split(' ').map((word, at) => `${at === 0 ? 'apiVersion' : 'kind'}: ${word}`),
  'metadata:',
  `  name: ${name}`,
  '  labels:',
  ...labels(ensemble, '    ', role),
  'spec:',
];

/** Generates a client Service, and a headless Service for peer discovery. */
export function services(name: string, hasTls: boolean): string[] {
  const ports = [
    ['client', hasTls ? SECURE_PORT : 2181],
    ['metrics', METRICS_PORT],
    ['quorum', 2888],
    ['election', 3888],
  ] as const;
  const service = (suffix: string, spec: readonly string[], shown: number): string[] => [
    ...objectHeader('v1 Service', `${name}${suffix}`, name),
    ...spec,
    '  selector:',
    ...labels(name, '    '),
    '  ports:',
    ...ports
      .slice(0, shown)
      .flatMap(([port, number]) => [`    - name: ${port}`, `      port: ${number}`]),
  ];
  return [
    ...service('', ['  type: ClusterIP'], 2),
    ...service(
      '-headless',
      [
        '  clusterIP: None',
        `  ${reason('servers must find each other before they are ready: readiness needs a quorum')}`,
        '  publishNotReadyAddresses: true',
      ],
      ports.length,
    ),
  ];
}

/**
 * Generates a PodDisruptionBudget that allows one eviction at a time across voters and observers.
 */
export function disruptionBudget(name: string): string[] {
  return [
    ...objectHeader('policy/v1 PodDisruptionBudget', name, name),
    `  ${reason('one pod at a time, regardless of ensemble size: the next one waits until this one is in sync')}`,
    '  maxUnavailable: 1',
    '  selector:',
    ...matchLabels(name, '    '),
  ];
}

/** Generates a NetworkPolicy that admits peers, clients and metrics scrapers. */
export function networkPolicy(name: string, hasTls: boolean): string[] {
  return [
    ...objectHeader('networking.k8s.io/v1 NetworkPolicy', name, name),
    '  podSelector:',
    ...matchLabels(name, '    '),
    '  policyTypes: ["Ingress"]',
    '  ingress:',
    '    - from:',
    '        - podSelector:',
    ...matchLabels(name, '            '),
    ...(hasTls
      ? [`    ${reason('clients: from anywhere, because they need a certificate')}`, '    - ports:']
      : [
          `    ${reason('clients: only pods in this namespace, because nothing else restricts access')}`,
          '    - from:',
          '        - podSelector: {}',
          '      ports:',
        ]),
    `        - port: ${hasTls ? SECURE_PORT : 2181}`,
    `    ${reason('Prometheus, from any namespace')}`,
    '    - ports:',
    `        - port: ${METRICS_PORT}`,
  ];
}

/** Lists the names that the headless Service gives the pods within their namespace, voters first. */
export function listPodHosts(
  name: string,
  { voters, observers }: { readonly voters: number; readonly observers: number },
): string[] {
  const podsOf = (set: string, count: number): string[] =>
    Array.from({ length: count }, (_, at) => `${set}-${at}.${name}-headless`);
  return [...podsOf(name, voters), ...podsOf(`${name}-observer`, observers)];
}
