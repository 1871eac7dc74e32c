import type { Disposable } from '../../base/disposable';
import { Emitter } from '../../base/event';
import type { Memento } from './host/memento';

const keyOf = (connectionId: string): string => `plan.${connectionId}`;

/**
 * Remembers the URI of each connection's plan: the one that was last saved from it, or
 * chosen on its Health page.
 */
export class EnsemblePlans implements Disposable {
  private readonly changed = new Emitter<string>();

  /** Fires with the connection's ID. */
  readonly onDidChange = this.changed.event;

  constructor(
    private readonly memento: Memento,
    private readonly connections: { readonly profiles: readonly { readonly id: string }[] },
  ) {}

  get(connectionId: string): string | undefined {
    const uri = this.memento.get(keyOf(connectionId));
    return typeof uri === 'string' ? uri : undefined;
  }

  async set(connectionId: string, uri: string | undefined): Promise<void> {
    await this.memento.update(keyOf(connectionId), uri);
    this.changed.fire(connectionId);
  }

  /** Keeps a plan with its connections when its URI changes. */
  async move(from: string, to: string): Promise<void> {
    const users = this.connections.profiles.filter(({ id }) => this.get(id) === from);
    await Promise.all(users.map(({ id }) => this.set(id, to)));
  }

  dispose(): void {
    this.changed.dispose();
  }
}
