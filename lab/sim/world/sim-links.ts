/**
 * The network links of a simulated cluster. Each pair of endpoints has two `SimFlow` objects, one per
 * direction.
 */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { LabError } from '../../support/lab-error.ts';
import type { LinkEnd, LinkRule, Links, MessageListener } from '../../network/links.ts';
import { faultOn, MessageFault } from '../../network/proxy/messages/message-fault.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import { SimFlow } from './sim-flow.ts';
import type { SimContext } from './sim-context.ts';

export class SimLinks implements Links {
  /** Indexed by source, then by destination. */
  readonly #flows = new Map<LinkEnd, ReadonlyMap<LinkEnd, SimFlow>>();
  readonly #imposed = new Map<string, readonly SimFlow[]>();
  readonly #onReset: () => void;
  readonly #world: SimContext;
  readonly #messageFaults = new Map<string, MessageFault>();
  readonly #listeners: MessageListener[] = [];
  #triggeredAtNs: number | undefined;

  /**
   * @param ends the endpoints. Every pair of them gets a link.
   * @param onReset called after `reset` has lifted all link faults, so that the simulator can stop its other
   * faults too
   */
  constructor(world: SimContext, ends: readonly LinkEnd[], onReset: () => void) {
    const { time, seed } = world;
    for (const from of ends) {
      const others = ends.filter((to) => to !== from);
      const flowTo = (to: LinkEnd): SimFlow =>
        new SimFlow(time, seededRandom(forkSeed(seed, `flow-${from}-${to}`)), ({ request, isResponse }) =>
          faultOn(this.#messageFaults, { from, to }, request, isResponse),
        );
      this.#flows.set(from, new Map(others.map((to) => [to, flowTo(to)])));
    }
    this.#onReset = onReset;
    this.#world = world;
  }

  flow(from: LinkEnd, to: LinkEnd): SimFlow {
    const flow = this.#flows.get(from)?.get(to);
    if (flow === undefined) throw new LabError('links', `There is no link from ${from} to ${to}.`);
    return flow;
  }

  onMessage(listener: MessageListener): Promise<void> {
    this.#listeners.push(listener);
    return Promise.resolve();
  }

  /** The network calls this when a node sends a message. */
  announce(line: MessageLine): void {
    let hasTriggered = false;
    for (const listener of this.#listeners) hasTriggered = listener(line) || hasTriggered;
    if (!hasTriggered) return;
    this.#triggeredAtNs = line.time;
    this.#world.time.settled();
  }

  /** Whether a message has triggered a fault at this instant. */
  get hasJustTriggered(): boolean {
    return this.#triggeredAtNs === this.#world.time.nowNs();
  }

  hasMet(name: string): Promise<boolean> {
    return Promise.resolve(this.#messageFaults.get(name)?.hasMet === true);
  }

  impose(name: string, rules: readonly LinkRule[]): Promise<void> {
    if (this.#imposed.has(name)) {
      return refusal(`A link fault named "${name}" is already active. Lift it first.`);
    }
    const effect = rules[0]?.effect;
    if (effect?.kind === 'message')
      this.#messageFaults.set(name, new MessageFault({ flows: rules.map(({ flow }) => flow), effect }));
    const flows = rules.map(({ flow, effect }) => {
      const found = this.flow(flow.from, flow.to);
      found.impose(name, effect);
      return found;
    });
    this.#imposed.set(name, flows);
    this.#emitCuts();
    return Promise.resolve();
  }

  move(name: string, rules: readonly LinkRule[]): Promise<void> {
    const before = this.#imposed.get(name);
    if (before === undefined) return refusal(`No link fault named "${name}" is active.`);
    const wanted = rules.map(({ flow, effect }) => ({ found: this.flow(flow.from, flow.to), effect }));
    for (const { found, effect } of wanted) if (!before.includes(found)) found.impose(name, effect);
    const flows = wanted.map(({ found }) => found);
    this.#imposed.set(name, flows);
    this.#release(
      name,
      before.filter((flow) => !flows.includes(flow)),
    );
    return Promise.resolve();
  }

  lift(name: string): Promise<void> {
    const flows = this.#imposed.get(name);
    if (flows === undefined) return refusal(`No link fault named "${name}" is active.`);
    this.#imposed.delete(name);
    this.#messageFaults.get(name)?.end();
    this.#messageFaults.delete(name);
    this.#release(name, new Set(flows));
    return Promise.resolve();
  }

  async reset(): Promise<void> {
    for (const name of [...this.#imposed.keys()]) await this.lift(name);
    this.#onReset();
  }

  #release(name: string, flows: Iterable<SimFlow>): void {
    for (const flow of flows) this.#world.counts.messagesHeldAndReleased += flow.lift(name);
    this.#emitCuts();
  }

  #emitCuts(): void {
    const cuts = [...this.#flows].flatMap(([from, flows]) =>
      [...flows].filter(([, flow]) => flow.isCut).map(([to]) => ({ from, to })),
    );
    this.#world.emit({ kind: 'cut', flows: cuts });
  }
}

function refusal(message: string): Promise<never> {
  return Promise.reject(new LabError('links', message));
}
