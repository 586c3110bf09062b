import { join } from 'node:path';
import { captureSettingsOf, type KnownProtocol } from '../../adapters/protocols/known-protocols.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { messagesFile } from '../../formats/history/messages.ts';
import type { DirectedProxy } from '../toxics-of.ts';
import { connectToxiproxy, connectWithBatches, type ApiAddress } from '../toxiproxy-client.ts';
import { proxyNameOf, type ProxyServer } from '../toxiproxy-links.ts';
import type { Traffic } from './toxic.ts';

interface RecordOptions {
  readonly voters: readonly NodeId[];
  /**
   * The adapter, whose `wire` field names the peer protocol. The default protocol is that of `docs/reference/rpc.md`.
   */
  readonly adapter?: { readonly wire?: KnownProtocol } | undefined;
  /** The directory for `messages.jsonl`. */
  readonly logDirectory: string;
  readonly timeNs?: () => number;
  /** The value of `process.hrtime.bigint()` at which `timeNs` was 0. */
  readonly originNs?: bigint | undefined;
}

/** The calls that only the built-in proxy has, on one of its collections of proxies. */
export class ProxyClient implements ApiAddress {
  readonly url: string;
  readonly token: string;

  constructor({ url, token }: ApiAddress) {
    this.url = url;
    this.token = token;
  }

  /** Enables message capture, and returns this collection as the server for `proxies`. */
  async recording(options: RecordOptions, proxies: readonly DirectedProxy[]): Promise<ProxyServer> {
    const { logDirectory, timeNs, voters, adapter } = options;
    const originNs = options.originNs ?? process.hrtime.bigint() - BigInt(Math.round(timeNs?.() ?? 0));
    const between = proxies.filter(
      ({ from, to, extraPort }) =>
        from !== 'clients' && from !== 'observer' && from !== to && extraPort === undefined,
    );
    const toxiproxy = connectWithBatches(this);
    await toxiproxy.api.post(`${this.url}/listening`, {
      path: join(logDirectory, messagesFile),
      beganNs: String(originNs),
      links: Object.fromEntries(between.map(({ from, to }) => [proxyNameOf({ from, to }), { from, to }])),
      voters,
      wire: captureSettingsOf(adapter?.wire),
    });
    return { toxiproxy, proxies, isCapturing: true, hasBatches: true };
  }

  /** Returns the byte counters by proxy name. */
  async traffic(): Promise<ReadonlyMap<string, Traffic>> {
    const { data } = await connectToxiproxy(this).api.get<Record<string, Traffic>>(`${this.url}/traffic`);
    return new Map(Object.entries(data));
  }
}
