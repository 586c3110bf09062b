/** Tracks an operator's membership changes and leadership transfers until their outcome is known. */
import type { Membership } from '../core/configuration.ts';
import type { ChangeResult, ChangeOutcome } from '../core/effects.ts';
import type { RaftStatus } from '../core/status.ts';

/** Timeout of a membership change, after which its outcome is reported as unknown. */
const changeLimitMs = 30_000;
/** Timeout of a leadership transfer, which needs only one election. */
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
  readonly transferResponseMs?: number | undefined;
}

export class ClusterRequests {
  readonly #options: ClusterRequestsOptions;
  readonly #changes = new Map<number, WaitingChange>();
  #transfers: (WaitingChange & { readonly to: string; hasLed?: boolean })[] = [];
  #lastNumber = 0;

  constructor(options: ClusterRequestsOptions) {
    this.#options = options;
  }

  /**
   * Requests a membership change. The change is refused unless `onTopOf` equals the log index of the current
   * configuration.
   */
  change(target: Membership, onTopOf: number): Promise<ChangeOutcome> {
    return new Promise((resolve) => {
      this.#lastNumber += 1;
      this.#changes.set(this.#lastNumber, { since: this.#options.nowMs(), resolve });
      this.#options.change(this.#lastNumber, target, onTopOf);
    });
  }

  /** Requests a leadership transfer. Resolves to `done`, `not-leader` or `given-up`. */
  transfer(to: string): Promise<ChangeOutcome> {
    const { role, leader } = this.#options.status();
    if (leader === to) return Promise.resolve('done');
    if (role !== 'leader') return Promise.resolve('not-leader');
    return new Promise((resolve) => {
      this.#transfers.push({ to, since: this.#options.nowMs(), resolve });
      this.#options.transfer(to);
    });
  }

  /** Completes a membership change with the outcome that the core reported. */
  changed({ request, outcome }: ChangeResult): void {
    this.#changes.get(request)?.resolve(outcome);
    this.#changes.delete(request);
  }

  /**
   * Completes the transfers whose target has become leader, and times out old requests. Returns whether any
   * request was completed.
   */
  beat(): boolean {
    const waited = this.#transfers.length + this.#changes.size;
    if (waited === 0) return false;
    const now = this.#options.nowMs();
    const { leader } = this.#options.status();
    this.#transfers = this.#transfers.filter((transfer) => {
      const { to, since, resolve } = transfer;
      transfer.hasLed ||= leader === to;
      if (transfer.hasLed && now - since >= (this.#options.transferResponseMs ?? 0)) resolve('done');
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

  /** Completes all pending requests as `given-up`, because the node is stopping. */
  close(): void {
    for (const { resolve } of [...this.#changes.values(), ...this.#transfers]) resolve('given-up');
    this.#changes.clear();
    this.#transfers = [];
  }
}
