/** Changes of the configuration and of the leader, from an operator's request to the core and back. */
import type { Membership } from '../core/configuration.ts';
import type { ChangeAnswer, ChangeOutcome } from '../core/effects.ts';
import type { RaftStatus } from '../core/status.ts';

/** A change that is neither done nor given up after this is of unknown outcome. */
const changeLimitMs = 30_000;
/** A transfer takes an election: a node that does not lead after this was not able to. */
const transferLimitMs = 1_500;

interface WaitingChange {
  readonly since: number;
  readonly resolve: (outcome: ChangeOutcome) => void;
}

export interface ClusterRequestsOptions {
  readonly nowMs: () => number;
  readonly status: () => RaftStatus;
  readonly change: (request: number, target: Membership, onTopOf: number) => void;
  readonly transfer: (to: string) => void;
}

export class ClusterRequests {
  readonly #options: ClusterRequestsOptions;
  readonly #changes = new Map<number, WaitingChange>();
  #transfers: (WaitingChange & { readonly to: string })[] = [];
  #lastNumber = 0;

  constructor(options: ClusterRequestsOptions) {
    this.#options = options;
  }

  /** Asks for a configuration in place of the one at index `onTopOf`. */
  change(target: Membership, onTopOf: number): Promise<ChangeOutcome> {
    return new Promise((resolve) => {
      this.#lastNumber += 1;
      this.#changes.set(this.#lastNumber, { since: this.#options.nowMs(), resolve });
      this.#options.change(this.#lastNumber, target, onTopOf);
    });
  }

  /** The outcome is `done`, `not-leader` or `given-up`. */
  transfer(to: string): Promise<ChangeOutcome> {
    const { role, leader } = this.#options.status();
    if (leader === to) return Promise.resolve('done');
    if (role !== 'leader') return Promise.resolve('not-leader');
    return new Promise((resolve) => {
      this.#transfers.push({ to, since: this.#options.nowMs(), resolve });
      this.#options.transfer(to);
    });
  }

  /** The core has decided the outcome of a change. */
  changed({ request, outcome }: ChangeAnswer): void {
    this.#changes.get(request)?.resolve(outcome);
    this.#changes.delete(request);
  }

  /**
   * Looks for the new leader, and gives up requests that have waited too long. Returns whether a request was
   * answered.
   */
  beat(): boolean {
    const waited = this.#transfers.length + this.#changes.size;
    if (waited === 0) return false;
    const now = this.#options.nowMs();
    const { leader } = this.#options.status();
    this.#transfers = this.#transfers.filter(({ to, since, resolve }) => {
      if (leader === to) resolve('done');
      else if (now - since >= transferLimitMs) resolve('given-up');
      else return true;
      return false;
    });
    for (const [request, { since, resolve }] of this.#changes) {
      if (now - since < changeLimitMs) continue;
      this.#changes.delete(request);
      resolve('given-up');
    }
    return this.#transfers.length + this.#changes.size < waited;
  }

  /** Answers everything that still waits: the node stops. */
  close(): void {
    for (const { resolve } of [...this.#changes.values(), ...this.#transfers]) resolve('given-up');
    this.#changes.clear();
    this.#transfers = [];
  }
}
