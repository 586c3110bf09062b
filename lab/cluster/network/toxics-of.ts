/** How rules on flows become toxics on directed proxies. Pure. */
import type { Flow, LinkEffect, LinkRule } from './links.ts';

/** A proxy through which `from` dials the node `to`. `from` is a node, `clients`, or a side without rules. */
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

/** One toxic, without its name and place. */
export interface ToxicBody {
  readonly type: 'latency' | 'bandwidth' | 'timeout' | 'reset_peer' | 'slicer';
  readonly attributes: Readonly<Record<string, number>>;
}

/** The toxics for one stream of one proxy, in the order of adding. */
export interface ToxicPlacement extends Flow {
  readonly stream: 'upstream' | 'downstream';
  readonly toxics: readonly ToxicBody[];
}

/** The effects of toxics. Single messages are struck by the proxy that reads them. */
type ToxicEffect = Exclude<LinkEffect, { readonly kind: 'message' }>;

/** The latency of a `hold`: longer than any cut (11 days), yet a time that every timer can wait. */
const holdMs = 1_000_000_000;
/**
 * A delayed reset has a latency before it instead of a `timeout` of its own. Toxiproxy cannot break that off:
 * it would answer no removal and accept no connection until the time is over.
 */
const reset: ToxicBody = { type: 'reset_peer', attributes: { timeout: 0 } };
const blackHole: ToxicBody = { type: 'timeout', attributes: { timeout: 0 } };

function latency(latencyMs: number, jitterMs = 0): ToxicBody {
  return { type: 'latency', attributes: { latency: latencyMs, jitter: jitterMs } };
}

/**
 * The bytes of a flow travel upstream on connections that its beginning dialled, and downstream on those that
 * its end dialled. So a rule is two toxics, one on each of the two proxies between the ends. Clients are
 * never dialled: there it is one.
 */
export function toxicsOf({ flow, effect }: LinkRule): ToxicPlacement[] {
  if (effect.kind === 'message') return [];
  const { from, to } = flow;
  const toxics = toxicsFor(effect);
  // A one-way `close` between nodes must not end the connections that the flow's end dialled, or it would cut
  // the end's own requests as well. It loses the answers instead.
  const onAnswers = effect.kind === 'close' && to !== 'clients' ? [blackHole] : toxics;
  return [
    ...(to === 'clients' ? [] : [{ from, to, stream: 'upstream', toxics } as const]),
    ...(from === 'clients' ? [] : [{ from: to, to: from, stream: 'downstream', toxics: onAnswers } as const]),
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
