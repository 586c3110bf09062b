/** The run behind a `TestCluster`, from the start of the nodes to the checked history. */
import type { Plan } from '../formats/plan/plan.ts';
import { ManualDriver } from '../run/manual-driver.ts';
import type { RunOutcome } from '../run/run.ts';
import { RunOver } from '../run/run-over.ts';
import { usage } from '../support/lab-error.ts';
import type { OpenRun } from './open-run.ts';
import { describeRun, type RunHistory } from './run-history.ts';
import { outOfTime } from './test-time.ts';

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
  readonly #opened: OpenRun;
  readonly #stopping = new AbortController();
  readonly #outcome: Promise<RunOutcome>;
  /** Set when the workload starts, or when a test without one asks for its history. */
  #history: Promise<RunHistory> | undefined;
  #isInWorkload = false;

  constructor(plan: Plan, opened: OpenRun) {
    this.plan = plan;
    this.directory = opened.directory;
    this.driver = new ManualDriver(plan);
    this.#opened = opened;
    this.#outcome = opened.start(this.#stopping.signal, this.driver);
    this.#outcome.finally(() => this.driver.finish()).catch(() => undefined);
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
    await this.dispose();
    const outcome = await this.#outcome;
    if (outcome.failure !== undefined) throw outcome.failure;
    const history = await this.#opened.finish(outcome, this.plan);
    throw new Error(`The cluster did not start.\n\n${describeRun(history, history.judgement.properties)}`);
  }

  /**
   * Performs one step of the test. If a violation or a crash has ended the run, a test without a workload will
   * never reach its assertions. The error therefore contains the evidence.
   */
  async act<Result>(action: (driver: ManualDriver) => Promise<Result>): Promise<Result> {
    try {
      this.driver.requireActive();
      return await action(this.driver);
    } catch (error) {
      if (!(error instanceof RunOver) || this.#history !== undefined || this.#stopping.signal.aborted)
        throw error;
      const history = await this.history();
      const failed = history.judgement.properties.filter(({ verdict }) => verdict === 'fail');
      throw new RunOver(error.why, `The evidence:\n\n${describeRun(history, failed)}`);
    }
  }

  /** Runs random clients until the test's `actions` have finished, and then ends the run. */
  work(workload: Plan['workload'], actions: () => Promise<unknown>[]): Promise<RunHistory> {
    if (this.#history !== undefined)
      throw usage(
        'A cluster can run only one workload, and none after history(). Call startCluster again for another one.',
      );
    this.#isInWorkload = true;
    return (this.#history = this.#end({}, async () => {
      const ended = (await this.#beforeEnd(this.driver.work(workload)))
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
    if (this.#isInWorkload)
      throw usage('history() cannot be called during a workload. Use the history that runWorkload returns.');
    return (this.#history ??= this.#end({ coverage: scriptNeeds }, async () => {
      await this.driver.liftAll(() => true);
      // The check of recovery needs clients that write after the heal.
      await this.#beforeEnd(this.driver.work(this.plan.workload));
    }));
  }

  async dispose(): Promise<void> {
    this.#stopping.abort('the cluster was disposed of');
    const { removed } = await this.#outcome;
    await removed.catch((error: unknown) => {
      process.stderr.write(`raft-lab: cleanup failed: ${String(error)}\n`);
    });
  }

  /**
   * Awaits the end of the fault phase, lets the run finish, and checks its history.
   * @param overrides fields of the stored plan that differ from those of the executed plan
   */
  async #end(overrides: Partial<Plan>, endFaultPhase: () => Promise<void>): Promise<RunHistory> {
    using time = outOfTime();
    time.signal.addEventListener('abort', () => this.#stopping.abort(time.signal.reason));
    const finished = (async () => {
      try {
        await endFaultPhase();
      } catch (error) {
        this.#stopping.abort('the test failed');
        await this.#outcome;
        throw error;
      }
      this.driver.finish();
      return this.#opened.finish(await this.#outcome, { ...this.driver.executedPlan(), ...overrides });
    })();
    // Without `await`, the function would return at once and dispose of `time` before the run ends.
    return await Promise.race([finished, time.expired]);
  }

  /** Returns whether `event` happens before the run ends. A run ends early if its nodes crash or elect no leader. */
  #beforeEnd(event: Promise<unknown>): Promise<boolean> {
    return Promise.race([event.then(() => true), this.#outcome.then(() => false)]);
  }
}
