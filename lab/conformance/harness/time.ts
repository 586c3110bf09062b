/**
 * Timing for test cases. It uses the cluster's clock, so a test case runs the same against a process and in
 * the simulator. Every wait rejects when the harness stops, or once a violation has been recorded.
 */
import { setMaxListeners } from 'node:events';
import type { Cluster } from '../../cluster/cluster.ts';
import { nsPerMs } from '../../check/format.ts';
import { within } from '../../cluster/within.ts';
import type { Inaction } from './citations.ts';
import { HarnessStopped, Inconclusive } from './outcome.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { measureLoad, type StallDetector } from '../../support/load-meter.ts';
import { wasOverloaded, type Load } from '../../support/overload.ts';
import { heartbeatMs } from './settings.ts';
import { Timeout } from './witness.ts';

/** Far below a heartbeat interval, so that a test case reacts before the node's next timer. */
const pollMs = 2;

/** The liveness timeout, as a multiple of the maximum election timeout. */
const electionsWaited = 20;

/** A node may ignore any single request, so even an attempt that uses up the liveness timeout is repeated. */
const attemptsMin = 2;

export type StallCounter = Pick<StallDetector, 'stalledMs'>;

export interface HarnessWaitOptions {
  readonly withinMs?: number;
  /**
   * Called if the wait times out. If a Raft rule requires the awaited event to happen, returns that rule, so
   * that the timeout can be blamed on the node.
   */
  readonly requiredBy?: () => RaftRuleName | undefined;
  /** Called if the wait times out. As in `Claim`. */
  readonly proves?: () => RaftRuleName | undefined;
}

/** What the waits need of the judge. */
interface Observer {
  /** Throws if the test case must not continue. */
  readonly afterWait: () => void;
  readonly inaction: () => Inaction;
}

/** A wait that may use up the liveness timeout. */
interface Wait extends Disposable {
  /** When the wait has lasted one election timeout, and one attempt. */
  repeatsFromMs: number;
  /** The node's activity at that time. */
  inaction?: Inaction;
}

export class HarnessTime {
  /**
   * How long a correct node may take for anything that Raft requires of it, such as starting an election. The
   * node is blamed for inaction only after this time.
   */
  readonly livenessTimeoutMs: number;
  /** `Wait.repeatsFromMs` of the last wait that used up the liveness timeout. */
  repeatsFromMs = Infinity;
  readonly #afterWait: () => void;
  readonly #inaction: () => Inaction;
  readonly #longestElectionMs: number;
  readonly #waits = new Set<Wait>();
  readonly #cluster: Cluster;
  /** Returns the load on the machine since the harness was created. */
  readonly load: () => Load;
  readonly #startNs: number;
  readonly #over = new AbortController();
  readonly #awaited: string[] = [];
  #stalledAtStartsMs = 0;

  constructor(
    cluster: Cluster,
    longestElectionMs: number,
    { afterWait, inaction }: Observer,
    stalls?: StallCounter,
  ) {
    this.livenessTimeoutMs = electionsWaited * longestElectionMs;
    this.#longestElectionMs = longestElectionMs;
    this.#afterWait = afterWait;
    this.#inaction = inaction;
    this.#cluster = cluster;
    this.#startNs = cluster.clock.nowNs();
    this.load = measureLoad(cluster, stalls);
    // Every pending wait adds an abort listener.
    setMaxListeners(0, this.#over.signal);
  }

  get nowMs(): number {
    return (this.#cluster.clock.nowNs() - this.#startNs) / nsPerMs;
  }

  /** The precondition of the latest `until` that is still waiting. */
  get awaited(): string | undefined {
    return this.#awaited.at(-1);
  }

  get nowNs(): number {
    return this.nowMs * nsPerMs;
  }

  /**
   * Whether the machine has been overloaded since the harness was created. If so, a timeout is not blamed on
   * the node.
   */
  get wasOverloaded(): boolean {
    return wasOverloaded(this.load());
  }

  /**
   * The load, without the stalls during starts of the node. Those stalls cannot reorder messages, because the
   * fake peers drop every RPC until the node is ready. They are also the most frequent ones: on a busy machine,
   * spawning a process can block the event loop in every attempt.
   */
  get loadWhileConnected(): Load {
    const load = this.load();
    return { ...load, stalledMs: load.stalledMs - this.#stalledAtStartsMs };
  }

  /** Runs `start`, which starts the node, and leaves the stalls during it out of `loadWhileConnected`. */
  async duringStart(start: () => Promise<void>): Promise<void> {
    const before = this.load().stalledMs;
    await start();
    this.#stalledAtStartsMs += this.load().stalledMs - before;
  }

  /** @param isIdle see `Clock.sleep` */
  async wait(ms: number, isIdle?: () => boolean): Promise<void> {
    await this.#cluster.clock.sleep(ms, this.#over.signal, isIdle);
    this.#afterWait();
  }

  /**
   * Polls until `poll` returns something other than false or undefined. Throws `Inconclusive` on a timeout.
   */
  async until<T>(
    precondition: string,
    poll: () => T | false | undefined,
    { withinMs = this.livenessTimeoutMs, requiredBy, proves }: HarnessWaitOptions = {},
  ): Promise<T> {
    const endMs = this.nowMs + withinMs;
    const isIdle = (): boolean => {
      try {
        this.#afterWait();
        return this.nowMs <= endMs && (poll() ?? false) === false;
      } catch {
        // `#afterWait` and `poll` are repeated after the wait, where they may throw.
        return false;
      }
    };
    this.#awaited.push(precondition);
    using _ = { [Symbol.dispose]: () => this.#awaited.splice(this.#awaited.indexOf(precondition), 1) };
    using wait = this.#beginWait(this.nowMs + this.#longestElectionMs);
    let result = poll();
    while (result === undefined || result === false) {
      if (this.nowMs > endMs)
        throw new Inconclusive(
          precondition,
          `it did not happen within ${Math.round(withinMs)} ms`,
          withinMs >= this.livenessTimeoutMs ? this.#expire(withinMs, wait) : undefined,
          requiredBy?.(),
          { proves: proves?.() },
        );
      await this.wait(pollMs, isIdle);
      result = poll();
    }
    this.#afterWait();
    return result;
  }

  /**
   * Repeats `attempt` until `isGood` accepts its result or the liveness timeout expires. Returns the last
   * result, with a `Timeout` if that result is not good.
   */
  async retry<T>(
    attempt: () => Promise<T>,
    isGood = (result: T): boolean => result !== undefined,
  ): Promise<{ readonly result: T; readonly timeout?: Timeout }> {
    const endMs = this.nowMs + this.livenessTimeoutMs;
    const oneElectionLaterMs = this.nowMs + this.#longestElectionMs;
    using wait = this.#beginWait(Infinity);
    for (let attempts = 1; ; attempts += 1) {
      const result = await attempt();
      if (isGood(result)) return { result };
      if (attempts === 1) wait.repeatsFromMs = Math.max(this.nowMs, oneElectionLaterMs);
      if (this.nowMs > endMs && attempts >= attemptsMin)
        return { result, timeout: this.#expire(this.livenessTimeoutMs, wait) };
      await this.wait(heartbeatMs);
    }
  }

  /** Call this before an event is recorded, so that each wait keeps what happened before it began to repeat itself. */
  beforeEvent(): void {
    for (const wait of this.#waits) if (this.nowMs > wait.repeatsFromMs) wait.inaction ??= this.#inaction();
  }

  #beginWait(repeatsFromMs: number): Wait {
    const wait: Wait = { repeatsFromMs, [Symbol.dispose]: () => void this.#waits.delete(wait) };
    this.#waits.add(wait);
    return wait;
  }

  #expire(ms: number, { repeatsFromMs, inaction = this.#inaction() }: Wait): Timeout {
    this.repeatsFromMs = repeatsFromMs;
    return new Timeout(ms, inaction.events);
  }

  /** Like `retry`, but returns only the last result. */
  async retryUntil<T>(attempt: () => Promise<T>, isGood?: (result: T) => boolean): Promise<T> {
    return (await this.retry(attempt, isGood)).result;
  }

  /** Repeats `attempt` until it returns true. Returns false if the liveness timeout expires first. */
  succeeds(attempt: () => Promise<boolean>): Promise<boolean> {
    return this.retryUntil(attempt, (isDone) => isDone);
  }

  /** Resolves with the value of `promise`, or with undefined after `ms`. */
  within<T>(promise: Promise<T>, ms: number): Promise<T | undefined> {
    return within(this.#cluster.clock, promise, ms);
  }

  get isOver(): boolean {
    return this.#over.signal.aborted;
  }

  end(): void {
    this.#over.abort(new HarnessStopped('the harness has stopped'));
  }
}
