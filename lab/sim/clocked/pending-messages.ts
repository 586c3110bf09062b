/**
 * The messages that wait until a scenario decides their delivery. Only a clerk's number is read from them. As in MIT's
 * network, nothing is duplicated, and a call between nodes never fails while its request can still arrive.
 */
import { responseTimeoutMs } from '../cluster/limits.ts';
import type { PeerCall, PeerMessage } from '../cluster/peer-message.ts';
import type { ScheduledEvent } from '../world/event-queue.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { ClockedNode } from './clocked-node.ts';

/**
 * A call whose request or response is lost fails after this time on the caller's clock. It exceeds a round trip,
 * but not a heartbeat interval, so a caller that waits can send its next heartbeat.
 */
const failsAfterMs = 30;

export interface ClockedMessage {
  readonly what: 'requests' | 'responses';
  readonly caller: ClockedNode;
  readonly callee: ClockedNode;
  /** The number of the clerk that made the call, or 0. */
  readonly clerk: number;
  readonly message: PeerMessage;
}

/** A message that waits stays open. */
export type ClockedDelivery = 'deliver' | 'hold' | 'drop' | 'wait';

interface Rules {
  /** Whether the message is lost, whatever a line says. */
  readonly isCut: (message: ClockedMessage) => boolean;
  /** Whether the call fails if its handler takes long. */
  readonly timesOut: (request: ClockedMessage) => boolean;
}

export class PendingMessages {
  /** The number of responses that have arrived. */
  responses = 0;
  #sent: ClockedMessage[] = [];
  readonly #held: ClockedMessage[] = [];
  /** The requests whose handlers have not returned. */
  readonly #handled = new Set<ClockedMessage>();
  /** The same, and those whose calls have failed meanwhile. */
  readonly #unanswered = new Map<PeerCall, { request: ClockedMessage; timeout: ScheduledEvent }>();
  readonly #requestsAt = new Map<ClockedNode | undefined, number>();

  readonly #rules: Rules;

  constructor(rules: Rules) {
    this.#rules = rules;
  }

  /** The messages whose delivery is open. */
  get sent(): readonly ClockedMessage[] {
    return this.#sent;
  }

  /** The number of requests that have arrived at the node. */
  requestsAt(callee: ClockedNode | undefined): number {
    return this.#requestsAt.get(callee) ?? 0;
  }

  isHandling(callee: ClockedNode, caller: ClockedNode): boolean {
    return this.#handled.values().some((request) => request.callee === callee && request.caller === caller);
  }

  addRequest(request: Omit<ClockedMessage, 'what'>): void {
    this.#sent.push({ ...request, what: 'requests' });
  }

  /** Takes note that the handler of a call has returned, with a response or without. */
  endHandler(call: PeerCall, response?: PeerMessage): void {
    const { request, timeout } = this.#unanswered.get(call) ?? {};
    if (request === undefined || timeout === undefined) return;
    this.#unanswered.delete(call);
    this.#handled.delete(request);
    timeout.run = null;
    if (response === undefined) fail(request);
    else this.#sent.push({ ...request, what: 'responses', message: response });
  }

  /** Decides the delivery of all requests, and then of all responses. What the nodes send in turn stays open. */
  async roundTrip(deliveryOf: (message: ClockedMessage) => ClockedDelivery): Promise<void> {
    for (const what of ['requests', 'responses'])
      for (const message of this.#take((each) => each.what === what))
        await this.#settle(message, deliveryOf(message));
  }

  drop(isLost: (message: ClockedMessage) => boolean): void {
    for (const message of this.#take(isLost)) fail(message);
  }

  /** Fails open calls, as a partition does. A held request still arrives, like one whose handler starts late. */
  disconnect(matches: (request: ClockedMessage) => boolean): void {
    for (const request of [...this.#handled, ...this.#held].filter(matches)) {
      this.#handled.delete(request);
      request.message.call?.end();
    }
  }

  /** Delivers the held messages, and returns them. */
  async release(): Promise<ClockedMessage[]> {
    const held = this.#held.splice(0);
    for (const message of held) await this.#settle(message, 'deliver');
    return held;
  }

  #take(matches: (message: ClockedMessage) => boolean): ClockedMessage[] {
    const taken = this.#sent.filter(matches);
    this.#sent = this.#sent.filter((message) => !matches(message));
    return taken;
  }

  async #settle(pending: ClockedMessage, delivery: ClockedDelivery): Promise<void> {
    const { what, caller, callee, message } = pending;
    if (delivery === 'wait') this.#sent.push(pending);
    else if (delivery === 'hold') this.#held.push(pending);
    else if (delivery === 'drop' || this.#rules.isCut(pending) || (what === 'requests' && !callee.isUp))
      fail(pending);
    else if (what === 'requests') this.#handle(pending);
    else {
      this.responses += 1;
      message.call?.end(message.payload);
    }
    await (what === 'requests' ? callee : caller).clock.drain();
  }

  #handle(request: ClockedMessage): void {
    const { callee, message } = request;
    this.#requestsAt.set(callee, this.requestsAt(callee) + 1);
    if (message.call !== undefined) this.#awaitHandler(request, message.call);
    callee.simulated.receive(message);
  }

  #awaitHandler(request: ClockedMessage, call: PeerCall): void {
    this.#handled.add(request);
    const startTimer = (): ScheduledEvent =>
      request.caller.clock.after(responseTimeoutMs * nsPerMs, () => {
        if (this.#rules.timesOut(request)) this.disconnect((each) => each === request);
        else handler.timeout = startTimer();
      });
    const handler = { request, timeout: startTimer() };
    this.#unanswered.set(call, handler);
  }
}

function fail({ caller, message }: ClockedMessage): void {
  caller.clock.after(failsAfterMs * nsPerMs, () => message.call?.end());
}
