import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { messageOf } from '../../base/assert';
import { UserError } from '../../base/userError';
import type { PodNamespace } from '../../domain/znodes/connection/addressMap';
import { formatConnectString } from '../api/connectString';
import { commandNotFoundError, findProgram, isCommandMissing } from './findProgram';

const CLIENT_PORT = 2181;
const KUBECTL_TIMEOUT_MS = 30_000;
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;
const MAX_MESSAGE_CHARS = 2_000;
const MAX_PODS = 50;
const MAX_LOG_LINES = 10_000;

/** A StatefulSet that might be a ZooKeeper ensemble. */
export interface PodEnsemble extends PodNamespace {
  readonly name: string;
  /** Lists every pod by its in-cluster DNS name. */
  readonly connectString: string;
}

/**
 * Lists the kubectl contexts, starting with the current context. Rejects with kubectl's error
 * message.
 */
export async function readContexts(): Promise<string[]> {
  const current = await kubectl('config', 'current-context').catch(() => '');
  const names = (await kubectl('config', 'get-contexts', '--output=name')).split('\n');
  return [...new Set([current, ...names].map((name) => name.trim()).filter(Boolean))];
}

/**
 * Lists the StatefulSets that expose a ZooKeeper client port. Searches all namespaces, and falls
 * back to the context's namespace if that is forbidden.
 */
export async function readEnsembles(context: string): Promise<PodEnsemble[]> {
  const list = ['get', 'statefulsets', '--output=json', `--context=${context}`];
  const text = await kubectl(...list, '--all-namespaces').catch(() => kubectl(...list));
  const { items = [] } = JSON.parse(text) as { readonly items?: readonly StatefulSet[] };
  return items.flatMap(({ metadata, spec }) => {
    const ports = spec.template.spec.containers.flatMap((container) => container.ports ?? []);
    const { containerPort: port } =
      ports.find(({ containerPort }) => containerPort === CLIENT_PORT) ??
      ports.find(({ name }) => name === 'client') ??
      {};
    if (port === undefined) return [];
    const { name, namespace } = metadata;
    const domain = `${spec.serviceName}.${namespace}.svc.cluster.local`;
    const hosts = Array.from({ length: Math.min(spec.replicas ?? 1, MAX_PODS) }, (_, pod) => ({
      host: `${name}-${pod}.${domain}`,
      port,
    }));
    return [
      { context, namespace, name, connectString: formatConnectString({ hosts, chroot: '' }) },
    ];
  });
}

/**
 * Reads the end of a pod's log, preceded by that of its previous container, which says why it
 * restarted. Rejects with kubectl's error message.
 */
export async function readPodLog(
  { context, namespace }: PodNamespace,
  pod: string,
  signal: AbortSignal,
): Promise<string> {
  const args = [
    'logs',
    `pod/${pod}`,
    `--context=${context}`,
    `--namespace=${namespace}`,
    '--timestamps',
    `--tail=${MAX_LOG_LINES}`,
  ];
  // A pod that never restarted has no previous container.
  const previous = await runKubectl([...args, '--previous'], signal).catch(() => '');
  try {
    return previous + (await runKubectl(args, signal));
  } catch (error) {
    if (previous === '') throw error;
    return previous;
  }
}

/** The StatefulSet fields that we read. The API server has already validated them. */
interface StatefulSet {
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: {
    readonly replicas?: number;
    readonly serviceName: string;
    readonly template: {
      readonly spec: {
        readonly containers: readonly {
          readonly ports?: readonly { readonly name?: string; readonly containerPort: number }[];
        }[];
      };
    };
  };
}

const kubectl = (...args: string[]): Promise<string> => runKubectl(args);

/**
 * Runs kubectl in one context and namespace, without a shell, and returns its output.
 * @param input the text for `--filename=-`
 * @throws UserError with kubectl's message
 */
export async function runKubectlIn(
  { context, namespace }: PodNamespace,
  args: readonly string[],
  { input, signal }: { input?: string; signal?: AbortSignal | undefined } = {},
): Promise<string> {
  try {
    return await runKubectl(
      [...args, `--context=${context}`, `--namespace=${namespace}`],
      signal,
      input,
    );
  } catch (error) {
    signal?.throwIfAborted();
    const { stderr = '' } = error as { stderr?: string };
    const reason = stderr.trim() || messageOf(error);
    throw new UserError(`kubectl ${args[0]}: ${reason.slice(0, MAX_MESSAGE_CHARS)}`, {
      cause: error,
    });
  }
}

async function runKubectl(
  args: readonly string[],
  signal?: AbortSignal,
  input?: string,
): Promise<string> {
  const options = { timeout: KUBECTL_TIMEOUT_MS, maxBuffer: MAX_OUTPUT_BYTES, windowsHide: true };
  try {
    const running = promisify(execFile)(await findProgram('kubectl'), args, { ...options, signal });
    // If kubectl exits without reading, its own message says why.
    running.child.stdin?.on('error', () => {}).end(input);
    return (await running).stdout;
  } catch (error) {
    throw isCommandMissing(error) ? commandNotFoundError('kubectl') : error;
  }
}
