/**
 * The time of a scene. It is that of the cluster's clock, so that a scene plays the same against a process and
 * in the simulator. Every wait ends with the scene, and with the first rule that is seen broken.
 */
import { setMaxListeners } from 'node:events';
import type { Clock } from '../cluster/cluster.ts';
import { heartbeatMs } from './asked-cluster.ts';
import { NotSetUp, SceneOver, type Owed } from './outcome.ts';

const pollMs = 2;
const nsPerMs = 1e6;
/** Silence accuses a node only after this many of its longest election time-outs. */
const electionsWaited = 20;

export class SceneTime {
  /** Long enough for everything that a right node does by itself. */
  readonly patienceMs: number;
  readonly #afterWait: () => void;
  readonly #clock: Clock;
  readonly #beganNs: number;
  readonly #over = new AbortController();

  /** @param afterWait throws if the scene must not go on */
  constructor(clock: Clock, longestElectionMs: number, afterWait: () => void) {
    this.patienceMs = electionsWaited * longestElectionMs;
    this.#afterWait = afterWait;
    this.#clock = clock;
    this.#beganNs = clock.nowNs();
    // Each wait listens to the end of the scene.
    setMaxListeners(0, this.#over.signal);
  }

  get nowMs(): number {
    return (this.#clock.nowNs() - this.#beganNs) / nsPerMs;
  }

  async wait(ms: number): Promise<void> {
    await this.#clock.sleep(ms, this.#over.signal);
    this.#afterWait();
  }

  /**
   * Looks until there is something to see, or something holds. Throws `NotSetUp` if it does not come about in
   * time.
   * @param owed tells by which rule it had to come about, when it did not
   */
  async until<T>(
    step: string,
    look: () => T | false | undefined,
    withinMs = this.patienceMs,
    owed?: () => Owed,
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

  /** The result of a promise, or undefined if that takes longer. */
  async within<T>(promise: Promise<T>, ms: number): Promise<T | undefined> {
    const timer = new AbortController();
    const late = this.#clock.sleep(ms, timer.signal).then(
      () => undefined,
      () => undefined,
    );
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
