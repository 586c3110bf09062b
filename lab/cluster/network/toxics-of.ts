/** Pure functions that translate link rules into toxics on directed proxies. */
import type { Flow, LinkEffect, LinkRule } from './links.ts';

/**
 * A proxy through which `from` dials the node `to`. `from` is a node, `clients`, or a fault-free source such
 * as `observer`.
 */
export interface DirectedProxy extends Flow {
  readonly listen: string;
  readonly upstream: string;
  /**
   * Toxiproxy cannot parse messages, so a link whose messages are captured has three proxies in a row: Toxiproxy, the
   * capture proxy, and Toxiproxy again. Toxics act on bytes that were captured already: on requests in the last proxy,
   * and on responses in the first.
   */
  readonly hop?: 'before-capture' | 'capture' | 'after-capture';
}

/** Whether the toxics for this stream of the proxy's link go on this proxy. */
export function takesToxics({ hop }: DirectedProxy, stream: ToxicPlacement['stream']): boolean {
  return hop === undefined || hop === (stream === 'upstream' ? 'after-capture' : 'before-capture');
}

/** A toxic without its name and stream. */
export interface ToxicBody {
  readonly type: 'latency' | 'bandwidth' | 'timeout' | 'reset_peer' | 'slicer';
  readonly attributes: Readonly<Record<string, number>>;
}

/** The toxics for one stream of one proxy, in the order of addition. */
export interface ToxicPlacement extends Flow {
  readonly stream: 'upstream' | 'downstream';
  readonly toxics: readonly ToxicBody[];
}

/** The effects that toxics implement. Faults on single messages are injected by the capture proxy. */
type ToxicEffect = Exclude<LinkEffect, { readonly kind: 'message' }>;

/** The latency that implements `hold`: 11 days is longer than any cut, but still fits in every timer. */
const holdMs = 1_000_000_000;
/**
 * An immediate reset. A delayed reset uses a latency toxic in front of it instead of the `timeout` attribute,
 * which Toxiproxy cannot interrupt: removals and new connections would block until it expired.
 */
const reset: ToxicBody = { type: 'reset_peer', attributes: { timeout: 0 } };
const blackHole: ToxicBody = { type: 'timeout', attributes: { timeout: 0 } };

function latency(latencyMs: number, jitterMs = 0): ToxicBody {
  return { type: 'latency', attributes: { latency: latencyMs, jitter: jitterMs } };
}

/**
 * Returns the toxics for a rule. A flow's bytes travel upstream on connections that `from` dialled, and
 * downstream on connections that `to` dialled. So a rule needs toxics on both proxies between two nodes.
 * Nodes never dial clients, so a client flow has only one proxy.
 */
export function toxicsOf({ flow, effect }: LinkRule): ToxicPlacement[] {
  if (effect.kind === 'message') return [];
  const { from, to } = flow;
  const toxics = toxicsFor(effect);
  // A one-way `close` must not close the connections that `to` dialled, because that would also cut the
  // requests of `to`. It drops the responses on them instead.
  const responseToxics = effect.kind === 'close' && to !== 'clients' ? [blackHole] : toxics;
  return [
    ...(to === 'clients' ? [] : [{ from, to, stream: 'upstream', toxics } as const]),
    ...(from === 'clients'
      ? []
      : [{ from: to, to: from, stream: 'downstream', toxics: responseToxics } as const]),
  ];
}

function toxicsFor(effect: ToxicEffect): ToxicBody[] {
  switch (effect.kind) {
    case 'close':
      return [reset];
    case 'black-hole':
      return [blackHole];
    case 'hold':
      return [latency(holdMs)];
    case 'latency':
      return [latency(effect.latencyMs, effect.jitterMs)];
    case 'bandwidth':
      return [{ type: 'bandwidth', attributes: { rate: effect.kilobytesPerSecond } }];
    case 'slicer': {
      const { averageBytes, variationBytes, delayUs } = effect;
      // Toxiproxy crashes, with all its proxies, when the variation exceeds the average.
      const size_variation = Math.min(variationBytes, averageBytes - 1);
      return [{ type: 'slicer', attributes: { average_size: averageBytes, size_variation, delay: delayUs } }];
    }
    case 'reset':
      return effect.afterMs === 0 ? [reset] : [latency(effect.afterMs), reset];
  }
}
