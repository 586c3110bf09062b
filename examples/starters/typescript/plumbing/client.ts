/** The responses that a client can get (docs/reference/contract.md). */
import type { Configuration, Result } from './types.ts';

const STATUS_OF = {
  'bad-request': 400,
  unauthorized: 401,
  'not-found': 404,
  'method-not-allowed': 405,
  'change-in-progress': 409,
  'stale-configuration': 412,
  'too-large': 413,
  'unsupported-media-type': 415,
  'precondition-required': 428,
  unsupported: 501,
  'not-leader': 503,
  maybe: 504,
};

/** An error response. */
export class Problem extends Error {
  readonly status: number;
  readonly body: object;

  constructor(type: keyof typeof STATUS_OF, title: string, more: object = {}) {
    super(title);
    this.status = STATUS_OF[type];
    this.body = { type, title, status: this.status, ...more };
  }
}

export type Outcome = Result | Configuration | Problem;

/** A request that waits for its response. Only the first response counts. */
export class Client {
  #onOutcome: ((outcome: Outcome) => void) | null;

  constructor(onOutcome: (outcome: Outcome) => void) {
    this.#onOutcome = onOutcome;
  }

  /** The request took effect. */
  respond(result: Result | Configuration): void {
    this.#finish(result);
  }

  /** The request did not take effect and never will. The client may try `leader`. */
  notLeader(leader: string | null): void {
    this.#finish(new Problem('not-leader', 'this node is not the leader', { leader }));
  }

  /** The outcome is unknown. A request gets this response by itself after 10 s. */
  maybe(): void {
    this.#finish(new Problem('maybe', 'the request may or may not take effect'));
  }

  /** Refuses a membership change. */
  reject(type: 'change-in-progress' | 'stale-configuration' | 'unsupported'): void {
    this.#finish(new Problem(type, 'the request was rejected'));
  }

  isWaiting(): boolean {
    return this.#onOutcome !== null;
  }

  #finish(outcome: Outcome): void {
    this.#onOutcome?.(outcome);
    this.#onOutcome = null;
  }
}
