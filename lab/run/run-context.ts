/**
 * The state that the clients, the nemesis and the observer of a run share: the plan, the cluster, the history
 * recorder and the latest known state of the nodes.
 */
import type { Clock, Cluster } from '../cluster/cluster.ts';
import { Configurations, isQuorum } from '../formats/history/configurations.ts';
import { guaranteesOf, type Guarantees } from '../formats/history/guarantees.ts';
import { exceededLimit, waitReportIntervalMs } from '../formats/history/delays.ts';
import { LabError, messageOf } from '../support/lab-error.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { isDoneBefore } from './is-done-before.ts';
import { NodeController } from './node-controller.ts';
import { Observer } from './observer.ts';
import { storeClient } from './client/choose-client.ts';
import type { StoreClient } from './client/store-client.ts';
import type { OpenRequests } from './open-requests.ts';
import type { Recorder } from './recorder.ts';
import { adapterLimitMs } from '../formats/history/limits.ts';
import { limitFactorMax } from '../support/overload.ts';
import { ProgressChecker } from './progress-checks/progress-checker.ts';

/** A poll sends no request, so it can be several times as frequent as the observer's. */
const pollIntervalMs = 20;

interface Parts {
  readonly plan: Plan;
  readonly cluster: Cluster;
  readonly recorder: Recorder;
  /** Aborts when the run must stop early. */
  readonly signal: AbortSignal;
  /** Stops the run early. The reason is a `LabError` if the lab or its environment is the cause. */
  readonly stopWith: (reason: LabError | string) => void;
  readonly requests?: OpenRequests | undefined;
  /** Set if the cluster is pooled. It is the same object for all clusters of one node. */
  readonly pool?: object | undefined;
}

export class RunContext implements Parts {
  readonly plan: Plan;
  readonly cluster: Cluster;
  readonly guarantees: Guarantees;
  readonly clock: Clock;
  readonly recorder: Recorder;
  readonly signal: AbortSignal;
  readonly stopWith: Parts['stopWith'];
  readonly controller: NodeController;
  readonly observer: Observer;
  /** The cluster configurations that could currently be in effect, according to the history. */
  readonly configurations: Configurations;
  readonly progress: ProgressChecker;
  /** Aborts when the run stops because the lab has failed. */
  readonly #failed = new AbortController();
  readonly requests: Parts['requests'];
  readonly pool: Parts['pool'];
  #isUp = false;

  constructor({ plan, cluster, recorder, signal, stopWith, requests, pool }: Parts) {
    this.pool = pool;
    this.requests = requests;
    this.plan = plan;
    this.cluster = cluster;
    this.guarantees = guaranteesOf(cluster);
    this.clock = cluster.clock;
    this.recorder = recorder;
    this.signal = signal;
    this.stopWith = stopWith;
    this.progress = new ProgressChecker(this);
    this.configurations = this.progress.tracker.cluster.configurations;
    this.controller = new NodeController(
      cluster,
      recorder,
      plan.nodes,
      (node) => this.#onNodeLost(node),
      signal,
    );
    this.observer = new Observer(cluster, this.controller, recorder, pool !== undefined);
    signal.addEventListener('abort', this.#onAbort, { once: true });
    recorder.onEvent((event) => {
      if (event.f === 'limit') stopWith(`${event.node} reached a limit of the lab`);
    });
  }

  readonly #onAbort = (): void => {
    if (this.failure !== undefined) this.#failed.abort();
  };

  /** Node never frees a combined signal that has a listener, so the listener would keep the whole run in memory. */
  release(): void {
    this.signal.removeEventListener('abort', this.#onAbort);
  }

  /** Returns a client whose requests end soon after a violation has stopped the run. */
  store(...to: Parameters<Cluster['endpoint']>): StoreClient {
    return storeClient(this.cluster.endpoint(...to), this.cluster.token, this.requests?.track);
  }

  get isSimulated(): boolean {
    return this.cluster.kind === 'sim';
  }

  /** How long the lab waits for something that it cannot demand, such as a write during a partial partition. */
  get recoveryLimitMs(): number {
    return Math.max(this.plan.recoverWithinMs, this.guarantees.keepsTimeLimits ? 0 : adapterLimitMs);
  }

  /** The failure of the lab or its environment that stopped the run, if any. */
  get failure(): LabError | undefined {
    const reason: unknown = this.signal.reason;
    return reason instanceof LabError ? reason : undefined;
  }

  /** Stops the run because of an error in the lab. */
  fail(error: unknown): void {
    const message = `the lab itself failed: ${messageOf(error)}`;
    this.stopWith(error instanceof LabError ? error : new LabError('environment', message, { cause: error }));
  }

  /** Whether the run must stop early. */
  isOver(): boolean {
    return this.signal.aborted;
  }

  /** Starts a task whose error stops the run at once. Returns a function that stops the task, and waits for it. */
  inBackground(task: (stopped: AbortSignal) => Promise<void>): () => Promise<void> {
    const stop = new AbortController();
    const running = task(stop.signal);
    running.catch((error: unknown) => this.fail(error));
    return () => {
      stop.abort();
      return running;
    };
  }

  /** Awaits `work`, but rejects with `failure` as soon as the lab fails. The work could hang on the same cause. */
  unlessFailed<T>(work: Promise<T>): Promise<T> {
    if (this.isSimulated) return work;
    return isDoneBefore(this.#failed.signal, work).then((isDone) => {
      if (!isDone) this.signal.throwIfAborted();
      return work;
    });
  }

  /** Starts the voters. */
  async start(): Promise<void> {
    await Promise.all(this.plan.voters.map((node) => this.controller.start(node)));
    this.#isUp = true;
  }

  /** Resolves after `ms`, or as soon as the signal aborts. */
  sleep(ms: number, signal = this.signal): Promise<void> {
    return this.clock.sleep(ms, signal).catch(() => undefined);
  }

  /** Waits until the condition holds, `withinMs` has passed, or the signal aborts. */
  async until(holds: () => boolean, withinMs: number, signal = this.signal): Promise<void> {
    const untilNs = this.clock.nowNs() + withinMs * 1e6;
    while (!this.observer.evaluate(holds) && this.clock.nowNs() < untilNs && !signal.aborted)
      await this.sleep(pollIntervalMs, signal);
  }

  /**
   * Waits until one of the nodes accepts a new write from the workload. Returns false if none does within the limit
   * for recovery. Only for nodes without `keepsTimeLimits`, whose writes the clients track.
   */
  async untilWritten(nodes: readonly string[]): Promise<boolean> {
    const sinceNs = this.recorder.timeNs();
    const hasTime = this.fairTime(this.recoveryLimitMs, limitFactorMax * this.recoveryLimitMs);
    const isWritten = (): boolean => this.observer.writes.hasAccepted(nodes, sinceNs);
    await this.until(() => isWritten() || !hasTime(), Infinity);
    return isWritten();
  }

  /**
   * Starts a timer of `limitMs`, and returns a function that reports whether there is time left. The nodes
   * must not be blamed for a busy machine. So time spent waiting for a CPU extends the timer, and a stall of
   * the lab's process restarts the timer. The timer always expires after `atMostMs`.
   */
  fairTime(limitMs: number, atMostMs: number): () => boolean {
    const fromNs = this.recorder.timeNs();
    return () => this.recorder.timeNs() - fromNs < atMostMs * 1e6 && !this.#isOverdue(fromNs, limitMs);
  }

  /** Returns whether `limitMs` has passed since `fromNs`, even after allowing for a busy machine. */
  #isOverdue(fromNs: number, limitMs: number): boolean {
    // CPU waits are recorded only once a second. Leave out the last second, since its waits are not known
    // yet.
    const unrecordedNs = this.cluster.processorWaitMs === undefined ? 0 : waitReportIntervalMs * 1e6;
    return exceededLimit(
      this.progress.tracker.cluster.delays,
      { fromNs, toNs: this.recorder.timeNs() - unrecordedNs },
      limitMs,
    );
  }

  /**
   * Handles a node that crashed or failed to start. The run's verdict will be a failure in any case. But the
   * run continues while a majority of the voters remains, to find further violations.
   */
  #onNodeLost(node: string): void {
    const isLeft = (voter: string): boolean => this.controller.state(voter) !== 'lost';
    if (!this.#isUp || !isQuorum(this.configurations.possible, isLeft))
      this.stopWith(`${node} crashed or failed to start`);
  }
}
