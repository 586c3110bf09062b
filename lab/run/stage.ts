/** The stage that all parts of a run share: its cluster, its record, and the lab's knowledge of the nodes. */
import type { Clock, Cluster } from '../cluster/cluster.ts';
import { Configurations, isQuorum } from '../formats/history/configurations.ts';
import {
  hadTime,
  delaysOf,
  waitReportIntervalMs,
  type Delays,
  type Lag,
} from '../formats/history/hold-ups.ts';
import type { LabError } from '../support/lab-error.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { NodeKeeper } from './node-keeper.ts';
import { Observer } from './observer.ts';
import type { Recorder } from './recorder.ts';

const lookEveryMs = 20;

interface Parts {
  readonly plan: Plan;
  readonly cluster: Cluster;
  readonly recorder: Recorder;
  /** Given when the run is to end early. */
  readonly signal: AbortSignal;
  /** Ends the run early: with a `LabError` if the lab or its environment is the cause. */
  readonly stopWith: (reason: LabError | string) => void;
}

export class Stage implements Parts {
  readonly plan: Plan;
  readonly cluster: Cluster;
  readonly clock: Clock;
  readonly recorder: Recorder;
  readonly signal: AbortSignal;
  readonly stopWith: Parts['stopWith'];
  readonly keeper: NodeKeeper;
  readonly observer: Observer;
  /** The configurations that may be in force, by the history. */
  readonly configurations: Configurations;
  readonly #holdUps = { lags: [] as Lag[], processorWaits: [] as Delays['processorWaits'][number][] };
  #isUp = false;

  constructor({ plan, cluster, recorder, signal, stopWith }: Parts) {
    this.plan = plan;
    this.cluster = cluster;
    this.clock = cluster.clock;
    this.recorder = recorder;
    this.signal = signal;
    this.stopWith = stopWith;
    this.configurations = new Configurations(plan.voters);
    this.keeper = new NodeKeeper(cluster, recorder, plan.nodes, (node) => this.#lose(node), signal);
    this.observer = new Observer(cluster, this.keeper, recorder);
    recorder.onEvent((event) => {
      this.configurations.take(event);
      const { lags, processorWaits } = delaysOf([event]);
      this.#holdUps.lags.push(...lags);
      this.#holdUps.processorWaits.push(...processorWaits);
    });
  }

  /** Starts the voters. */
  async start(): Promise<void> {
    await Promise.all(this.plan.voters.map((node) => this.keeper.start(node)));
    this.#isUp = true;
  }

  /** Resolves after this time, or when the signal is given. */
  sleep(ms: number, signal = this.signal): Promise<void> {
    return this.clock.sleep(ms, signal).catch(() => undefined);
  }

  /** Waits until the condition holds, within the limit, and not beyond the signal. */
  async until(holds: () => boolean, withinMs: number, signal = this.signal): Promise<void> {
    const untilNs = this.clock.nowNs() + withinMs * 1e6;
    while (!holds() && this.clock.nowNs() < untilNs && !signal.aborted) await this.sleep(lookEveryMs, signal);
  }

  /**
   * Tells whether the nodes still have time for something that begins now and takes at most `limitMs` on an idle
   * machine. On a busy one they have it until the history proves that they are late, but no longer than `atMostMs`.
   */
  fairTime(limitMs: number, atMostMs: number): () => boolean {
    const { recorder, cluster } = this;
    const fromNs = recorder.timeNs();
    // The waits of the last second are not told yet.
    const untoldNs = cluster.processorWaitMs === undefined ? 0 : waitReportIntervalMs * 1e6;
    return () => {
      const nowNs = recorder.timeNs();
      if (nowNs - fromNs >= atMostMs * 1e6) return false;
      return !hadTime(this.#holdUps, { fromNs, toNs: nowNs - untoldNs }, limitMs);
    };
  }

  /**
   * The run has failed when a node is lost, and goes on all the same while a majority can show other mistakes.
   */
  #lose(node: string): void {
    const isLeft = (voter: string): boolean => this.keeper.state(voter) !== 'lost';
    if (!this.#isUp || !isQuorum(this.configurations.possible, isLeft)) this.stopWith(`${node} is lost`);
  }
}
