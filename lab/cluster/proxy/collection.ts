import type { MessageCapture } from './messages/message-capture.ts';
import { Proxy, type ProxySettings } from './proxy.ts';
import type { Traffic } from './toxic.ts';

/** An error response in Toxiproxy's format: `{"error": message, "status": status}` with that HTTP status. */
export class ApiError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export class ProxyCollection {
  readonly proxies = new Map<string, Proxy>();
  /** The byte counters by proxy name. They survive removal, so a recreated proxy continues counting. */
  readonly traffic = new Map<string, Traffic>();
  /** Applies to the proxies that are created after it is set. */
  messageCapture: MessageCapture | undefined;

  get(name: string): Proxy {
    const proxy = this.proxies.get(name);
    if (proxy === undefined) throw new ApiError(404, 'proxy not found');
    return proxy;
  }

  /** A proxy that cannot listen is not added. */
  async add(settings: ProxySettings): Promise<Proxy> {
    const { name, enabled } = settings;
    if (this.proxies.has(name)) throw new ApiError(409, 'proxy already exists');
    const traffic = this.traffic.get(name) ?? { upstream: 0, downstream: 0 };
    const proxy = new Proxy(settings, traffic, this.messageCapture);
    this.proxies.set(name, proxy);
    this.traffic.set(name, traffic);
    try {
      await proxy.enable(enabled);
    } catch (error) {
      this.proxies.delete(name);
      throw error;
    }
    return proxy;
  }

  async remove(name: string): Promise<void> {
    const proxy = this.get(name);
    this.proxies.delete(name);
    await proxy.enable(false);
  }
}
