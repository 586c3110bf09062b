import type { NodeId } from '../formats/history/history.ts';
import type { EventName, Fault, ProtocolEvent } from '../formats/plan/plan.ts';
import type { NemesisView } from './nemesis/nemesis.ts';
import { ProtocolEvents } from './protocol-events.ts';
import type { RunContext } from './run-context.ts';

/** Why a fault begins now. */
export interface Trigger {
  /** Undefined if the fault waited for no event, or in vain. */
  readonly event: ProtocolEvent | undefined;
  /** What the messages add to the statuses, which can be a poll behind. */
  readonly view: Pick<NemesisView, 'event' | 'leader'> & Partial<NemesisView>;
}

interface Waiter {
  readonly names: readonly EventName[];
  readonly nodes: readonly NodeId[] | undefined;
  readonly wake: (event: ProtocolEvent) => void;
}

/** Returns the fault as the history records it. The history names the target's nodes, but not those of `others`. */
export function withNamedOthers(fault: Fault, { event }: Trigger['view']): Fault {
  if (!('others' in fault) || event === undefined || fault.others?.startsWith('event:') !== true)
    return fault;
  return { ...fault, others: fault.others === 'event:node' ? event.node : event.peer };
}

/** Lets a scenario or a step wait for the protocol events that the captured messages show. */
export class Triggers {
  readonly #context: RunContext;
  readonly #events = new ProtocolEvents();
  readonly #waiters = new Set<Waiter>();
  #listening: Promise<void> | undefined;
  #seesMessages = false;
  /** The latest event of each name at each node. */
  readonly #latest = new Map<string, { readonly event: ProtocolEvent; readonly timeNs: number }>();

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Whether a message was captured since `listen`. */
  get seesMessages(): boolean {
    return this.#seesMessages;
  }

  /** The running leader, by the messages if they show one. A status can be a poll behind. */
  get leader(): NodeId | null {
    const { controller, observer } = this.#context;
    return controller.running.find((node) => node === this.#events.leader) ?? observer.leader;
  }

  listen(): Promise<void> | undefined {
    return (this.#listening ??= this.#context.cluster.links.onMessage?.((line) => {
      this.#seesMessages ||= 'call' in line;
      const events = this.#events.see(line);
      for (const event of events)
        this.#latest.set(`${event.name} ${event.node}`, { event, timeNs: line.time });
      return this.#wake(events);
    }));
  }

  /** Returns an event of one of the nodes that came after `sinceNs`. */
  latest(name: EventName, nodes: readonly NodeId[], sinceNs: number): ProtocolEvent | undefined {
    return nodes
      .flatMap((node) => this.#latest.get(`${name} ${node}`) ?? [])
      .find(({ timeNs }) => timeNs > sinceNs)?.event;
  }

  /** Resolves with the next of these events, or without one after `withinMs`. */
  async next(
    names: Waiter['names'],
    nodes: Waiter['nodes'],
    withinMs: number,
    signal: AbortSignal,
  ): Promise<ProtocolEvent | undefined> {
    const woken = new AbortController();
    const waiter: Waiter = { names, nodes, wake: (event) => woken.abort(event) };
    this.#waiters.add(waiter);
    await this.#context.sleep(withinMs, AbortSignal.any([signal, woken.signal]));
    this.#waiters.delete(waiter);
    return woken.signal.reason as ProtocolEvent | undefined;
  }

  /** Returns whether something was waiting for one of the events. */
  #wake(events: readonly ProtocolEvent[]): boolean {
    let wasAwaited = false;
    for (const event of events)
      for (const { names, nodes, wake } of this.#waiters) {
        if (!names.includes(event.name) || nodes?.includes(event.node) === false) continue;
        wake(event);
        wasAwaited = true;
      }
    return wasAwaited;
  }
}
