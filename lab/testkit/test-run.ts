/** The run behind a `TestCluster`, from the start of the nodes to the checked history. */
import type { Workload } from '@raft-lab/workloads';
import { isFailure } from '../check/check-result.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { ManualDriver } from '../run/manual-driver.ts';
import type { RunOutcome } from '../run/run.ts';
import { RunOver } from '../run/run-over.ts';
import { messageOf, usage, type LabError } from '../support/lab-error.ts';
import { StartError } from './guard.ts';
import type { TestkitRun } from './open-run.ts';
import { checkTimers, endWithRealTimers, watchTimers } from './real-timers.ts';
import { ReportNotice } from './report-notice.ts';
import { describeRun, type RunHistory } from './run-history.ts';
import { outOfTime } from './test-time.ts';
import { warnOnce } from './warn-once.ts';

/**
 * The coverage requirement of a test without a workload. The lab's own clients run at the end of such a test, and
 * their operations alone must not make it pass. Faults need no requirement, because injecting a fault throws
 * unless the fault becomes active.
 */
const scriptNeeds: Plan['coverage'] = [{ name: 'scripted-writes', atLeast: 1 }];

export class TestRun {
  readonly plan: Plan;
  readonly directory: string;
  readonly driver: ManualDriver;
  readonly #opened: TestkitRun;
  readonly #stopping = new AbortController();
  readonly #outcome: Promise<RunOutcome>;
  /** Set when the workload starts, or when a test without one asks for its history. */
  #history: Promise<RunHistory> | undefined;
  #isInWorkload = false;
  #checked: Promise<RunHistory> | undefined;
  /** The coverage that the stored plan requires, if not that of the executed plan. */
  #overrides: Partial<Plan> = { coverage: scriptNeeds };
  readonly #notice = new ReportNotice();
  /** Set if the test installed fake timers during the run. The history's times are then wrong, so it gets no verdict. */
  #fakeTimers: LabError | undefined;
  readonly #timers = watchTimers((error) => {
    this.#fakeTimers = error;
    this.#stopping.abort(error);
  });
  #hasStarted = false;

  constructor(plan: Plan, opened: TestkitRun) {
    this.plan = plan;
    this.directory = opened.directory;
    this.driver = new ManualDriver(plan);
    this.#opened = opened;
    this.#outcome = opened.start(this.#stopping.signal, this.driver);
    this.#outcome
      .finally(() => {
        this.#timers[Symbol.dispose]();
        this.driver.finish();
      })
      .catch(() => undefined);
    void this.driver.started.then((context) => {
      this.#hasStarted = true;
      context.recorder.onEvent(checkTimers);
    });
    // A test that failed or timed out may never reach its own cleanup.
    this.#notice.watchTest(() => this.dispose());
  }

  /** Resolves when the nodes are up. Otherwise removes the cluster, and rejects with the reason. */
  async started(): Promise<void> {
    using time = outOfTime();
    const isUp = await Promise.race([this.#beforeEnd(this.driver.started), time.expired]).catch(
      async (error: unknown) => {
        await this.dispose();
        throw error;
      },
    );
    if (isUp) return;
    await this.#remove();
    const outcome = await this.#outcome;
    if (outcome.failure !== undefined) throw outcome.failure;
    const history = await this.#check(this.plan, true);
    throw new StartError(
      `The cluster did not start.\n\n${describeRun(history, history.judgement.properties)}`,
    );
  }

  /**
   * Performs one step of the test. If a violation or a crash has ended the run, a test without a workload will
   * never reach its assertions. The error therefore contains the evidence.
   */
  async act<Result>(action: (driver: ManualDriver) => Promise<Result>): Promise<Result> {
    this.#use();
    try {
      this.driver.requireActive();
      return await action(this.driver);
    } catch (error) {
      if (this.#fakeTimers !== undefined) throw this.#fakeTimers;
      if (!(error instanceof RunOver) || this.#isInWorkload || this.#stopping.signal.aborted) throw error;
      const history = await this.history();
      const { stoppedBy, endedSince, failure } = await this.#outcome;
      if ((stoppedBy ?? endedSince ?? failure) === undefined) throw error;
      const { properties } = history.judgement;
      const failed = properties.filter(isFailure);
      const evidence = describeRun(history, failed.length > 0 ? failed : properties);
      throw new RunOver(error.why, `The evidence:\n\n${evidence}`);
    }
  }

  /** Runs random clients until the test's `actions` have finished, and then ends the run. */
  work(
    workload: Plan['workload'],
    custom: Workload | undefined,
    actions: () => Promise<unknown>[],
  ): Promise<RunHistory> {
    this.#use();
    if (this.#history !== undefined)
      throw usage(
        'A cluster can run only one workload, and none after history(). Call startCluster again for another one.',
      );
    this.#isInWorkload = true;
    this.#overrides = {};
    return (this.#history = this.#end(async () => {
      const ended = (await this.#beforeEnd(this.driver.work(workload, custom)))
        ? await Promise.allSettled(actions())
        : [];
      this.#isInWorkload = false;
      // `RunOver` is not a test failure. It means that a violation stopped the run early, and the returned
      // history contains the evidence.
      const failed = ended
        .filter((result) => result.status === 'rejected')
        .find(({ reason }) => !(reason instanceof RunOver));
      if (failed !== undefined) throw failed.reason;
    }));
  }

  /** Ends the run, unless a workload has already ended it. */
  async history(): Promise<RunHistory> {
    this.#use();
    if (this.#isInWorkload)
      throw usage('history() cannot be called during a workload. Use the history that runWorkload returns.');
    return (this.#history ??= this.#end(async () => {
      await this.driver.liftAll(() => true);
      // The check of recovery needs clients that write after the heal.
      await this.#beforeEnd(this.driver.work(this.plan.workload));
    }));
  }

  /** Removes the cluster. If the test has not asked for the history, checks what was recorded and writes the reports. */
  async dispose(): Promise<void> {
    checkTimers();
    if (this.#fakeTimers !== undefined) {
      await endWithRealTimers(() => this.#remove());
      return;
    }
    await this.#remove();
    if (this.#checked !== undefined || !this.#hasStarted) return;
    try {
      const history = (await this.#check(this.#executedPlan(), false)).withoutExpectedFailures();
      const failed = history.judgement.properties.filter(isFailure);
      if (failed.length > 0)
        warnOnce(
          `the test did not ask for the history, which has a failure.\n\n${describeRun(history, failed)}`,
        );
    } catch (error) {
      // Throwing here would hide the test's own error.
      warnOnce(`no report was written to ${this.directory}: ${messageOf(error)}`);
    }
  }

  #use(): void {
    if (this.#fakeTimers !== undefined) throw this.#fakeTimers;
    this.#notice.watchTest();
  }

  async #remove(): Promise<void> {
    this.#stopping.abort('the cluster was disposed of');
    const { removed } = await this.#outcome;
    await removed.catch((error: unknown) => warnOnce(`cleanup failed: ${String(error)}`));
  }

  #executedPlan(): Plan {
    return { ...this.driver.executedPlan(), ...this.#overrides };
  }

  /** Checks the history of the ended run and writes the reports, only once. */
  #check(plan: Plan, isKnown: boolean): Promise<RunHistory> {
    return (this.#checked ??= (async () => {
      const outcome = await this.#outcome;
      if (this.#fakeTimers !== undefined) throw this.#fakeTimers;
      const history = await this.#opened.finish(outcome, plan);
      this.#notice.written(history.report, isKnown);
      return history;
    })());
  }

  /** Awaits the end of the fault phase, lets the run finish, and checks its history. */
  async #end(endFaultPhase: () => Promise<void>): Promise<RunHistory> {
    using time = outOfTime();
    time.signal.addEventListener('abort', () => this.#stopping.abort(time.signal.reason));
    const finished = (async () => {
      try {
        await endFaultPhase();
      } catch (error) {
        this.#stopping.abort('the test failed');
        await this.dispose();
        throw error;
      }
      this.driver.finish();
      await this.#outcome;
      return this.#check(this.#executedPlan(), true);
    })();
    // The test's own actions may wait forever for a fake timer.
    const faked = this.#outcome.then(() => (this.#fakeTimers ? Promise.reject(this.#fakeTimers) : finished));
    // Without `await`, the function would return at once and dispose of `time` before the run ends.
    return await Promise.race([finished, faked, time.expired]);
  }

  /** Returns whether `event` happens before the run ends. A run ends early if its nodes crash or elect no leader. */
  #beforeEnd(event: Promise<unknown>): Promise<boolean> {
    return Promise.race([event.then(() => true), this.#outcome.then(() => false)]);
  }
}
