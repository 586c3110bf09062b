/**
 * Finds out whether two clusters of a node can run side by side, which a fixed port or path prevents. Until that is
 * known, a cluster injects faults only while it is alone: another one could take the port of a node that it has killed.
 */
import type { SetupRecord } from '../adapter-check/setup-record.ts';

type Known = Pick<SetupRecord, 'isParallel'>;

/** One cluster of the pool, until it is disposed of. */
export interface Tenant extends Disposable {
  /** Whether it starts alone because no cluster has formed yet. Neither load nor a conflict can then make it fail. */
  readonly isFirst: boolean;
  /** Resolves when the cluster, which has formed, may inject faults. */
  untilSafe(cancelled: AbortSignal): Promise<void>;
}

/** One failed start may have been bad luck. */
const conflictsMax = 2;
/** A cluster that is alone waits this long for the pool to start a second one. */
const companionWithinMs = 1_500;
const pollIntervalMs = 50;

export class Coexistence {
  /** Whether a cluster of the pool has formed. */
  hasFormed = false;
  readonly #known: Known;
  readonly #stages = new Map<Tenant, 'starting' | 'waiting' | 'playing'>();
  #startsTogether: boolean;
  /** How many clusters have failed to form beside one that was waiting. */
  #conflicts = 0;

  /**
   * @param known shared by all pools of the node in this process
   * @param startsTogether whether the first clusters may start at once, because an earlier one has formed
   */
  constructor(known: Known, startsTogether: boolean) {
    this.#known = known;
    this.#startsTogether = startsTogether || this.isParallel;
  }

  get isParallel(): boolean {
    return this.#known.isParallel;
  }

  get isSerial(): boolean {
    return !this.isParallel && this.#conflicts >= conflictsMax;
  }

  /** Whether a cluster may start beside those that are running. */
  get admits(): boolean {
    if (!this.hasFormed) return this.#startsTogether;
    return this.isParallel || (!this.isSerial && this.#waiting > 0);
  }

  enter(): Tenant {
    const tenant: Tenant = {
      isFirst: !this.hasFormed && !this.#startsTogether && this.#stages.size === 0,
      untilSafe: (cancelled) => this.#untilSafe(tenant, cancelled),
      [Symbol.dispose]: () => {
        if (this.#stages.get(tenant) === 'starting') {
          this.#startsTogether = false;
          this.#conflicts += Math.min(1, this.#waiting);
        }
        this.#stages.delete(tenant);
      },
    };
    this.#stages.set(tenant, 'starting');
    return tenant;
  }

  async #untilSafe(tenant: Tenant, cancelled: AbortSignal): Promise<void> {
    this.hasFormed = true;
    this.#stages.set(tenant, 'waiting');
    if (this.#waiting > 1) this.#known.isParallel = true;
    for (let aloneMs = 0; !this.isParallel && !cancelled.aborted;) {
      if (this.#stages.size === 1 && (this.isSerial || aloneMs >= companionWithinMs)) break;
      await new Promise((resolve) => setTimeout(resolve, pollIntervalMs));
      aloneMs = this.#stages.size === 1 ? aloneMs + pollIntervalMs : 0;
    }
    this.#stages.set(tenant, 'playing');
  }

  get #waiting(): number {
    return [...this.#stages.values()].filter((stage) => stage === 'waiting').length;
  }
}
