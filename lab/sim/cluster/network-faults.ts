/** The random decisions of a simulated network, at the rates that were chosen for the run. */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';
import { randomDelayMs, randomFraction } from '../world/conditions.ts';
import type { SimContext } from '../world/sim-context.ts';
import type { SimFlow } from '../world/sim-flow.ts';
import type { SimLinks } from '../world/sim-links.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { Transport } from './sim-program.ts';

/** As in the course's network, most calls whose request or response is lost fail before their timeout. */
const earlyFailure = { chance: 0.7, withinMs: 100 };

/** What happens to one message. */
export interface Delivery {
  readonly isLost: boolean;
  /** Whether it may arrive before earlier messages. */
  readonly overtakes: boolean;
  /** Its delay if nothing goes wrong, and its actual delay. */
  readonly usualMs: number;
  readonly delayMs: number;
}

export class NetworkFaults {
  readonly #context: SimContext;
  readonly #links: SimLinks;
  readonly #nodes: readonly NodeId[];
  readonly #hasConnections: boolean;
  readonly #random: Random;
  readonly #randomOfFlow = new Map<SimFlow, Random>();
  /** Whether the series of clogs ended while the faults were off. */
  #isClogDue = false;

  constructor(context: SimContext, links: SimLinks, nodes: readonly NodeId[], transport: Transport) {
    this.#context = context;
    this.#links = links;
    this.#nodes = nodes;
    this.#hasConnections = transport === 'connections';
    this.#random = seededRandom(forkSeed(context.seed, 'network'));
    if (this.#hasConnections && context.conditions.network.clogsPerMinute > 0) this.#clogLater();
  }

  /** Call this when the faults are switched on again. */
  resume(): void {
    if (!this.#isClogDue) return;
    this.#isClogDue = false;
    this.#clogLater();
  }

  /** Both transports have the same rates. They draw in different orders, and another order changes what a seed means. */
  delivery(from: NodeId, to: NodeId): Delivery {
    const { lost, reordered, delayMs: usual } = this.#context.conditions.network;
    const { areOn } = this.#context.faults;
    const random = this.#randomOf(from, to);
    const overtakes = areOn && random.chance(reordered);
    const usualMs = randomDelayMs(random, usual);
    const isLostEarly = this.#hasConnections && areOn && random.chance(lost);
    const delayMs = overtakes && !isLostEarly ? usualMs + this.#extraDelayMs(random) : usualMs;
    const isLost = isLostEarly || (!this.#hasConnections && areOn && random.chance(lost));
    return { isLost, overtakes, usualMs, delayMs };
  }

  /** Returns the delay of a second copy of a message that was sent, or undefined if there is none. */
  duplicateMs({ usualMs }: Delivery, mayDuplicate: boolean): number | undefined {
    const { conditions, faults } = this.#context;
    if (!this.#hasConnections || !faults.areOn) return undefined;
    const isDuplicated = this.#random.chance(conditions.network.duplicated) && mayDuplicate;
    return isDuplicated ? usualMs + this.#extraDelayMs(this.#random) : undefined;
  }

  /** Whether a request is sent again to a node that has restarted. */
  resends(): boolean {
    const { conditions, faults } = this.#context;
    return faults.areOn && conditions.network.reachesNextIncarnation && this.#random.chance(1 / 2);
  }

  usualMs(from: NodeId, to: NodeId): number {
    return randomDelayMs(this.#randomOf(from, to), this.#context.conditions.network.delayMs);
  }

  /** Returns when a call fails that has lost a message, or undefined if it fails only at its timeout. */
  earlyFailureMs(caller: NodeId, callee: NodeId): number | undefined {
    const random = this.#randomOf(caller, callee);
    return random.chance(earlyFailure.chance) ? randomFraction(random) * earlyFailure.withinMs : undefined;
  }

  #extraDelayMs(random: Random): number {
    return randomFraction(random) * this.#context.conditions.network.extraDelayMsMax;
  }

  /** Calls have one stream for each link, so that removing a stall does not change the delays on other links. */
  #randomOf(from: NodeId, to: NodeId): Random {
    if (this.#hasConnections) return this.#random;
    const flow = this.#links.flow(from, to);
    let random = this.#randomOfFlow.get(flow);
    if (random === undefined) {
      random = seededRandom(forkSeed(this.#context.seed, `network ${from} ${to}`));
      this.#randomOfFlow.set(flow, random);
    }
    return random;
  }

  #clogLater(): void {
    const { time, conditions, counts, faults } = this.#context;
    const everyMs = 60_000 / conditions.network.clogsPerMinute;
    time.after(randomDelayMs(this.#random, [1, everyMs]) * nsPerMs, () => {
      this.#isClogDue = !faults.areOn;
      if (!faults.areOn) return;
      const [from, to] = this.#random.sample(this.#nodes, 2);
      if (from === undefined || to === undefined) return;
      const flow = this.#links.flow(from, to);
      const forMs = randomFraction(this.#random) * conditions.network.clogMsMax;
      flow.impose('clog', { kind: 'hold' });
      counts.linksClogged += 1;
      time.after(forMs * nsPerMs, () => void flow.lift('clog'));
      this.#clogLater();
    });
  }
}
