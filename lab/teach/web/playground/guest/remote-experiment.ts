/** The page's copy of a `GuestExperiment` that runs in a worker. The page uses it like an `Experiment`. */
import type { HistoryEvent } from '../../../../formats/history/history.ts';
import { Moments } from '../../../../sim/moments.ts';
import type { Print } from '../../../../formats/recording/program-run.ts';
import { nsPerMs } from '../../../../sim/world/virtual-time.ts';
import type { PlaygroundAction, Setup, TimedAction } from '../actions.ts';
import type { Alerts } from '../manual-run.ts';
import { actsUpTo, nodeNames } from '../setup.ts';
import type { NodeWorker, WorkerOutcome } from './node-worker.ts';
import type { NodeProblem } from './progress.ts';

/** The most virtual time in one request, so that a long replay is not mistaken for an endless loop. */
const sliceNs = 100 * nsPerMs;

export class RemoteExperiment {
  readonly setup: Setup;
  /** In lab 1, heartbeats are most of what there is to see. */
  readonly moments = new Moments(nodeNames, { stepsToHeartbeats: true });
  readonly acts: TimedAction[];
  /** Only the clients' events. */
  readonly history: HistoryEvent[] = [];
  readonly prints: Print[] = [];
  alerts: Alerts = { rule: undefined, client: undefined };
  problems: readonly NodeProblem[] = [];
  features: readonly string[] = [];
  isUnchecked = false;
  /** Whether time cannot advance any more. The last problem says why. */
  hasStopped = false;
  digest = '';
  nowNs = 0;
  readonly #worker: NodeWorker;
  readonly #unsent: PlaygroundAction[] = [];
  #isOpen = false;

  /** The first `runTo` ends the worker's previous experiment. It must reach the last of `acts`. */
  constructor(worker: NodeWorker, setup: Setup, acts: readonly TimedAction[] = []) {
    this.#worker = worker;
    this.setup = setup;
    this.acts = [...acts];
  }

  /** @param isStep whether to stop at the next message */
  async runTo(untilNs: number, isStep = false): Promise<void> {
    if (!this.#isOpen) this.#take(await this.#worker.open(this.setup, this.acts));
    this.#isOpen = true;
    const fromNs = this.nowNs;
    while (!this.hasStopped && (this.nowNs < untilNs || this.#unsent.length > 0)) {
      const toNs = Math.max(this.nowNs, Math.min(untilNs, this.nowNs + sliceNs));
      this.#take(
        await this.#worker.ask({ kind: 'run', acts: this.#unsent.splice(0), untilNs: toNs, isStep }),
      );
      if (isStep && this.moments.next(fromNs) !== undefined) return;
    }
  }

  do(act: PlaygroundAction): void {
    this.acts.push({ atMs: this.nowNs / nsPerMs, act });
    this.#unsent.push(act);
  }

  async fork(untilNs: number): Promise<RemoteExperiment> {
    const copy = new RemoteExperiment(this.#worker, this.setup, actsUpTo(this.acts, untilNs));
    await copy.runTo(untilNs);
    return copy;
  }

  #take({ progress, failure }: WorkerOutcome): void {
    if (failure !== undefined) {
      this.problems = [...this.problems, { ...failure, atNs: this.nowNs }];
      this.hasStopped = true;
    }
    if (progress === undefined) return;
    const { events, marks, requests, prints, ...latest } = progress;
    Object.assign(this, latest);
    for (const { event, atNs } of events) this.moments.take(event, atNs);
    for (const mark of marks) this.moments.mark(mark);
    for (const request of requests) this.history.push(request);
    for (const print of prints) this.prints.push(print);
  }
}
