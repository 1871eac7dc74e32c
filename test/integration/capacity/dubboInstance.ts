import type { ZkClient } from '../../../src/zk/api/client';
import { bytes, connected, path } from '../engineSupport';

export interface DubboSettings {
  readonly application: string;
  readonly address: string;
  /** Interface names. */
  readonly offers: readonly string[];
  readonly uses: readonly string[];
  /** `delay-notification`: 5,000 in Dubbo 3. Dubbo 2.7 has no delay. */
  readonly delayMs: number;
}

/**
 * Sends the requests of one Dubbo process that registers by interface. It follows the behavior of
 * Dubbo's `ZookeeperRegistry`, `AbstractZookeeperClient` and Curator watcher. Its time is simulated,
 * in milliseconds, and requests take none.
 */
export class DubboInstance {
  /** The number of providers in the last list read for each interface. */
  readonly providers = new Map<string, number>();
  /** The interfaces whose watches have fired, until they are reread. One thread does so in order. */
  readonly changed: string[] = [];
  /** When that thread is next free. */
  private freeAt = 0;
  private readonly existing = new Set<string>();
  private readonly notifiedAt = new Map<string, number>();

  private constructor(
    private readonly client: ZkClient,
    readonly settings: DubboSettings,
  ) {
    client.onDidSeeWatch((event) => this.changed.push(event.path.split('/')[2] ?? ''));
  }

  /** Opens a session, exports the services, then subscribes to the references. */
  static async start(connectString: string, settings: DubboSettings): Promise<DubboInstance> {
    const { client } = await connected(connectString, { sessionTimeoutMs: 60_000 });
    const instance = new DubboInstance(client, settings);
    for (const name of settings.offers) {
      await instance.register(name, 'provider');
      await instance.subscribe(name, 'configurators');
    }
    for (const name of settings.uses) {
      await instance.register(name, 'consumer');
      for (const category of ['providers', 'configurators', 'routers']) {
        await instance.subscribe(name, category);
      }
    }
    return instance;
  }

  /** Handles the events whose turn comes before `time`. */
  async runUntil(time: number): Promise<void> {
    while (this.freeAt < time) {
      const name = this.changed.shift();
      if (name === undefined) break;
      // Dubbo reads first, and then blocks the event thread until the listener is due.
      await this.list(name, 'providers');
      const dueAt = (this.notifiedAt.get(name) ?? -Infinity) + this.settings.delayMs;
      this.freeAt = Math.max(this.freeAt, dueAt);
      this.notifiedAt.set(name, this.freeAt);
    }
    this.freeAt = Math.max(this.freeAt, time);
  }

  private async register(name: string, side: 'provider' | 'consumer'): Promise<void> {
    const folder = `/dubbo/${name}/${side}s`;
    await this.checkFolder(folder);
    const url = encodeURIComponent(urlOf(this.settings, name, side));
    await this.client.create(path(`${folder}/${url}`), bytes(this.settings.address), {
      mode: 'ephemeral',
    });
  }

  private async subscribe(name: string, category: string): Promise<void> {
    await this.checkFolder(`/dubbo/${name}/${category}`);
    await this.list(name, category);
  }

  /** Dubbo would create a missing folder, but folders outlive a restart. */
  private async checkFolder(folder: string): Promise<void> {
    if (this.existing.has(folder)) return;
    await this.client.exists(path(folder));
    this.existing.add(folder);
  }

  private async list(name: string, category: string): Promise<void> {
    const at = path(`/dubbo/${name}/${category}`);
    const { names } = await this.client.getChildren(at, { watch: true });
    if (category === 'providers') this.providers.set(name, names.length);
  }
}

/** Builds a URL with the parameters that Dubbo registers for a service with six methods. */
function urlOf({ application, address }: DubboSettings, name: string, side: string): string {
  const query = Object.entries({
    anyhost: true,
    application,
    background: false,
    deprecated: false,
    dubbo: '2.0.2',
    dynamic: true,
    generic: false,
    interface: name,
    methods: 'create,update,cancel,findById,findByCustomer,listRecent',
    pid: 18_460,
    'prefer.serialization': 'fastjson2,hessian2',
    release: '3.2.14',
    revision: '1.4.2',
    'service-name-mapping': true,
    side,
    timeout: 3000,
    timestamp: Date.now(),
    version: '1.0.0',
  }).map(([key, value]) => `${key}=${value}`);
  const origin = side === 'provider' ? `dubbo://${address}:20880` : `consumer://${address}`;
  return `${origin}/${name}?${query.join('&')}`;
}
