/** Pure functions that translate the lab's network faults (`LinkRule`) into Toxiproxy toxics. */
import type { Flow, LinkEffect, LinkRule } from './links.ts';

/**
 * A proxy through which `from` connects to the node `to`. `from` is a node, `clients` or another sender in
 * the lab, such as `observer`. Faults are injected only into the links of nodes and `clients`,
 * and never into a node's link to itself.
 */
export interface DirectedProxy extends Flow {
  readonly listen: string;
  readonly upstream: string;
  /** The port to which this proxy leads, if it is not the link's main one. Its traffic is never captured. */
  readonly extraPort?: string;
  /**
   * This proxy's position on a link whose messages are captured. Toxiproxy cannot parse messages, so such a
   * link has three proxies in a row: Toxiproxy, the capture proxy, and Toxiproxy again. A message must be
   * captured before a toxic delays or drops it. So toxics for requests go on the last proxy. Responses travel
   * the other way, so their toxics go on the first proxy.
   */
  readonly hop?: 'before-capture' | 'capture' | 'after-capture';
}

/**
 * Whether the toxics for the direction `stream` belong on this proxy. A link can consist of several proxies,
 * and only one of them gets those toxics.
 */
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

/** The effects that toxics implement. Faults on single messages or connections need the built-in proxy. */
type ToxicEffect = Exclude<LinkEffect, { readonly kind: 'message' | 'held-connection' }>;

/**
 * The `hold` fault is implemented as a latency of about 11 days. That is longer than any fault lasts, but too
 * short to overflow a timer.
 */
const holdMs = 1_000_000_000;
/**
 * A toxic that resets connections immediately. To delay a reset, the lab puts a latency toxic in front of
 * this one. The `timeout` attribute could also delay the reset, but Toxiproxy cannot interrupt that wait.
 * Toxic removals and new connections would block until the wait ended.
 */
const reset: ToxicBody = { type: 'reset_peer', attributes: { timeout: 0 } };
const blackHole: ToxicBody = { type: 'timeout', attributes: { timeout: 0 } };

function latency(latencyMs: number, jitterMs = 0): ToxicBody {
  return { type: 'latency', attributes: { latency: latencyMs, jitter: jitterMs } };
}

/**
 * Returns the toxics for a rule. Two nodes have two proxies between them, and a rule needs toxics on both:
 * the sender's bytes travel upstream on connections that the sender opened, and downstream on connections
 * that the receiver opened. Nodes never connect to clients, so a rule for clients needs only one proxy.
 */
export function toxicsOf({ flow, effect }: LinkRule): ToxicPlacement[] {
  if (effect.kind === 'message' || effect.kind === 'held-connection') return [];
  const { from, to } = flow;
  const toxics = toxicsFor(effect);
  // A one-way `close` fault must leave the opposite direction working. So connections that the receiver
  // (`to`) opened stay open, and only the responses on them are dropped.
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
      // Cap the variation below the average size. A larger variation crashes the whole Toxiproxy server.
      const size_variation = Math.min(variationBytes, averageBytes - 1);
      return [{ type: 'slicer', attributes: { average_size: averageBytes, size_variation, delay: delayUs } }];
    }
    case 'reset':
      return effect.afterMs === 0 ? [reset] : [latency(effect.afterMs), reset];
  }
}
