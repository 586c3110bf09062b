/**
 * A network in which each message waits until a scenario decides its delivery. It reads only a request's ID and clerk. As in MIT's
 * network, nothing is duplicated, and a call between nodes never fails while its request can still arrive.
 */
import { parseJson } from '../../support/parse-json.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { ClockedNode } from './clocked-node.ts';
import type { ScheduledEvent } from '../world/event-queue.ts';
import { responseTimeoutMs } from '../incarnation/limits.ts';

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
  readonly line: Buffer;
  /** Ends the call, with a response or without. Only the first time counts. */
  readonly complete: (response?: Buffer) => void;
}

/** A message that waits stays open. */
export type ClockedDelivery = 'deliver' | 'hold' | 'drop' | 'wait';

interface Rules {
  /** Whether the message is lost, whatever a line says. */
  readonly isCut: (message: ClockedMessage) => boolean;
  /** Whether the call fails if its handler takes long. */
  readonly timesOut: (request: ClockedMessage) => boolean;
}

export class ClockedNetwork {
  /** The number of responses that have arrived. */
  responses = 0;
  #sent: ClockedMessage[] = [];
  readonly #held: ClockedMessage[] = [];
  /** The requests whose handlers have not returned. */
  readonly #handled = new Set<ClockedMessage>();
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

  call(caller: ClockedNode, callee: ClockedNode, line: Buffer): void {
    const { starts } = caller.process;
    const { id, clerk = 0 }: { id?: unknown; clerk?: unknown } = parseJson(line.toString()) ?? {};
    let isComplete = false;
    const complete = (response?: Buffer): void => {
      if (isComplete) return;
      isComplete = true;
      caller.process.complete(starts, Number(id), callee.process.id, response);
    };
    this.#sent.push({
      what: 'requests',
      caller,
      callee,
      clerk: Number(clerk),
      line: Buffer.from(line),
      complete,
    });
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
      request.complete();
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

  async #settle(message: ClockedMessage, delivery: ClockedDelivery): Promise<void> {
    const { what, caller, callee, line, complete } = message;
    if (delivery === 'wait') this.#sent.push(message);
    else if (delivery === 'hold') this.#held.push(message);
    else if (
      delivery === 'drop' ||
      this.#rules.isCut(message) ||
      (what === 'requests' && !callee.process.isUp)
    )
      fail(message);
    else if (what === 'requests') this.#handle(message);
    else {
      this.responses += 1;
      complete(line);
    }
    await (what === 'requests' ? callee : caller).clock.drain();
  }

  #handle(request: ClockedMessage): void {
    const { caller, callee, line } = request;
    this.#handled.add(request);
    this.#requestsAt.set(callee, this.requestsAt(callee) + 1);
    const startTimer = (): ScheduledEvent =>
      caller.clock.after(responseTimeoutMs * nsPerMs, () => {
        if (this.#rules.timesOut(request)) this.disconnect((each) => each === request);
        else timeout = startTimer();
      });
    let timeout = startTimer();
    callee.process.handle(line, (response) => {
      this.#handled.delete(request);
      timeout.run = null;
      if (response === undefined) fail(request);
      else this.#sent.push({ ...request, what: 'responses', line: Buffer.from(response) });
    });
  }
}

function fail({ caller, complete }: ClockedMessage): void {
  caller.clock.after(failsAfterMs * nsPerMs, complete);
}
