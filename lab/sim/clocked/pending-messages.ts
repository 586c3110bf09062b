/**
 * The messages that wait until a scenario decides their delivery. As in MIT's network, nothing is duplicated, and a call
 * between nodes never fails while its request can still arrive.
 */
import { responseTimeoutMs } from '../world/timeouts.ts';
import type { OpaqueCall, OpaqueMessage } from './clocked-cluster.ts';
import type { ClockedNode } from './clocked-node.ts';

export interface ClockedMessage {
  /** A one-way message counts as a request, and its sender as the caller. */
  readonly what: 'requests' | 'responses';
  readonly caller: ClockedNode;
  readonly callee: ClockedNode;
  /** The number of the clerk that made the call, or 0. */
  readonly clerk: number;
  readonly message: OpaqueMessage;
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
  readonly #unanswered = new Map<OpaqueCall, { request: ClockedMessage; cancelTimeout: () => void }>();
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

  addResponse(response: Omit<ClockedMessage, 'what'>): void {
    this.#sent.push({ ...response, what: 'responses' });
  }

  /** Takes note that the handler of a call has returned, with a response or without. */
  endHandler(call: OpaqueCall, response?: OpaqueMessage): void {
    const handler = this.#unanswered.get(call);
    if (handler === undefined) return;
    const { request } = handler;
    this.#unanswered.delete(call);
    this.#handled.delete(request);
    handler.cancelTimeout();
    if (response === undefined) request.message.drop();
    else this.#sent.push({ ...request, what: 'responses', message: response });
  }

  /** Decides the delivery of all requests, and then of all responses. What the nodes send in turn stays open. */
  async roundTrip(deliveryOf: (message: ClockedMessage) => ClockedDelivery): Promise<void> {
    for (const what of ['requests', 'responses']) {
      const messages = this.#take((each) => each.what === what);
      for (const message of messages) {
        const receiver = this.#settle(message, deliveryOf(message));
        if (receiver.clock.drainsAll !== true || message === messages.at(-1)) await receiver.clock.drain();
      }
    }
  }

  drop(isLost: (message: ClockedMessage) => boolean): void {
    for (const { message } of this.#take(isLost)) message.drop();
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
    for (const message of held) await this.#settle(message, 'deliver').clock.drain();
    return held;
  }

  #take(matches: (message: ClockedMessage) => boolean): ClockedMessage[] {
    const taken = this.#sent.filter(matches);
    this.#sent = this.#sent.filter((message) => !matches(message));
    return taken;
  }

  /** Returns the message's receiver. */
  #settle(pending: ClockedMessage, delivery: ClockedDelivery): ClockedNode {
    const { what, caller, callee, message } = pending;
    if (delivery === 'wait') this.#sent.push(pending);
    else if (delivery === 'hold') this.#held.push(pending);
    else if (delivery === 'drop' || this.#rules.isCut(pending) || (what === 'requests' && !callee.isUp))
      message.drop();
    else if (what === 'requests') this.#handle(pending);
    else {
      this.responses += 1;
      message.deliver();
    }
    return what === 'requests' ? callee : caller;
  }

  #handle(request: ClockedMessage): void {
    const { caller, callee, message } = request;
    if (caller.leads) callee.ledNs = callee.clock.nowNs();
    this.#requestsAt.set(callee, this.requestsAt(callee) + 1);
    if (message.call !== undefined) this.#awaitHandler(request, message.call);
    message.deliver();
  }

  #awaitHandler(request: ClockedMessage, call: OpaqueCall): void {
    this.#handled.add(request);
    const startTimer = (): (() => void) =>
      request.caller.clock.setTimer(responseTimeoutMs, () => {
        if (this.#rules.timesOut(request)) this.disconnect((each) => each === request);
        else handler.cancelTimeout = startTimer();
      });
    const handler = { request, cancelTimeout: startTimer() };
    this.#unanswered.set(call, handler);
  }
}
