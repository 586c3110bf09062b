/**
 * The time of a scene. It is that of the cluster's clock, so that a scene plays the same against a process and
 * in the simulator. Every wait ends with the scene, and with the first rule that is seen broken.
 */
import { setMaxListeners } from 'node:events';
import type { Cluster } from '../../cluster/cluster.ts';
import { nsPerMs } from '../../check/words.ts';
import { NotSetUp, SceneOver, type OwedRule } from './outcome.ts';
import { heartbeatMs } from './settings.ts';

const pollMs = 2;

/** Silence accuses a node only after this many of its longest election time-outs. */
const electionsWaited = 20;
/** Of the time of a scene: a machine on which something waits for longer is busy. */
const busyShare = 0.5;

export interface WaitOptions {
  readonly withinMs?: number;
  /** Tells by which rule the step had to come about, when it did not. */
  readonly owed?: () => OwedRule;
}

export class HarnessTime {
  /** Long enough for everything that a right node does by itself. */
  readonly patienceMs: number;
  readonly #afterWait: () => void;
  readonly #cluster: Cluster;
  readonly #waitedBeforeMs: number;
  readonly #beganNs: number;
  readonly #over = new AbortController();

  /** @param afterWait throws if the scene must not go on */
  constructor(cluster: Cluster, longestElectionMs: number, afterWait: () => void) {
    this.patienceMs = electionsWaited * longestElectionMs;
    this.#afterWait = afterWait;
    this.#cluster = cluster;
    this.#beganNs = cluster.clock.nowNs();
    this.#waitedBeforeMs = cluster.processorWaitMs?.() ?? 0;
    // Each wait listens to the end of the scene.
    setMaxListeners(0, this.#over.signal);
  }

  get nowMs(): number {
    return (this.#cluster.clock.nowNs() - this.#beganNs) / nsPerMs;
  }

  get nowNs(): number {
    return this.nowMs * nsPerMs;
  }

  /** Processes waited for a processor so long that the machine may be the reason for something, and not the node. */
  get wasBusy(): boolean {
    const waitedMs = (this.#cluster.processorWaitMs?.() ?? 0) - this.#waitedBeforeMs;
    return waitedMs > busyShare * this.nowMs;
  }

  async wait(ms: number): Promise<void> {
    await this.#cluster.clock.sleep(ms, this.#over.signal);
    this.#afterWait();
  }

  /** Looks until there is something to see, or something holds. Throws `NotSetUp` if that takes too long. */
  async until<T>(
    step: string,
    look: () => T | false | undefined,
    { withinMs = this.patienceMs, owed }: WaitOptions = {},
  ): Promise<T> {
    const endMs = this.nowMs + withinMs;
    let result = look();
    while (result === undefined || result === false) {
      if (this.nowMs > endMs)
        throw new NotSetUp(step, `it did not happen within ${Math.round(withinMs)} ms`, owed?.());
      await this.wait(pollMs);
      result = look();
    }
    this.#afterWait();
    return result;
  }

  /** Tries again and again for long, until the result is good. Returns the last one. */
  async repeated<T>(
    attempt: () => Promise<T>,
    isGood = (result: T): boolean => result !== undefined,
  ): Promise<T> {
    const endMs = this.nowMs + this.patienceMs;
    for (;;) {
      const result = await attempt();
      if (isGood(result) || this.nowMs > endMs) return result;
      await this.wait(heartbeatMs);
    }
  }

  /** As `repeated`, for an attempt that tells whether it has succeeded. */
  succeeds(attempt: () => Promise<boolean>): Promise<boolean> {
    return this.repeated(attempt, (isDone) => isDone);
  }

  /** The result of a promise, or undefined if that takes longer. */
  async within<T>(promise: Promise<T>, ms: number): Promise<T | undefined> {
    const timer = new AbortController();
    const nothing = (): undefined => undefined;
    const late = this.#cluster.clock.sleep(ms, timer.signal).then(nothing, nothing);
    try {
      return await Promise.race([promise, late]);
    } finally {
      timer.abort();
    }
  }

  get isOver(): boolean {
    return this.#over.signal.aborted;
  }

  end(): void {
    this.#over.abort(new SceneOver('the scene is over'));
  }
}
