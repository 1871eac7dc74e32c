/** The fields that we read from a StatefulSet's pod template. */
export interface PodTemplate {
  readonly metadata: { readonly annotations?: unknown; readonly labels?: unknown };
  readonly spec: {
    readonly containers: readonly {
      readonly name: string;
      readonly image?: string;
      readonly command?: readonly string[];
      readonly env?: readonly { readonly name: string; readonly value?: string }[];
      readonly resources?: { readonly limits?: { readonly memory?: string } };
      readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
    }[];
  };
}

export const findServerContainer = (template: PodTemplate | undefined) =>
  template?.spec.containers.find(({ name }) => name === 'zookeeper');

/** Returns an environment variable of the ZooKeeper container. The last one with a name wins. */
export const readVariable = (template: PodTemplate | undefined, name: string): string | undefined =>
  findServerContainer(template)?.env?.findLast((variable) => variable.name === name)?.value;
