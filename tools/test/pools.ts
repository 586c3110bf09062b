/**
 * Jest's `runner`, with two pools of workers. Tests with real clusters often wait. The simulation tier runs beside
 * them at a lower priority, and uses the idle time.
 */
import * as jestRunner from 'jest-runner';
import {
  EmittingTestRunner,
  type Test,
  type TestEvents,
  type TestRunnerOptions,
  type TestWatcher,
} from 'jest-runner';
import { outcomeOf, storeResult } from './results.ts';
import { poolOf, tierOf } from './tiers.ts';

// The types describe the CommonJS build, in which the class is one level deeper.
const TestRunner = jestRunner.default as unknown as typeof jestRunner.default.default;

/** A test with a real cluster uses about half a core. */
const waitingWorkersPerCore = 1.5;

export default class Pools extends EmittingTestRunner {
  readonly #runner = new TestRunner(this._globalConfig, this._context);
  readonly #waitingRunner = new TestRunner(
    { ...this._globalConfig, maxWorkers: Math.floor(waitingWorkersPerCore * this._globalConfig.maxWorkers) },
    this._context,
  );
  /** If a listener throws, Jest's runner silently drops the remaining files of its pool. */
  readonly #listenerErrors: unknown[] = [];

  on<Name extends keyof TestEvents>(
    event: Name,
    listener: (data: TestEvents[Name]) => void | Promise<void>,
  ): () => void {
    const guarded = async (data: TestEvents[Name]): Promise<void> => {
      try {
        await listener(data);
      } catch (error) {
        this.#listenerErrors.push(error);
        throw error;
      }
    };
    const stops = [this.#runner, this.#waitingRunner].map((runner) => runner.on(event, guarded));
    return () => {
      for (const stop of stops) stop();
    };
  }

  async runTests(tests: Test[], watcher: TestWatcher, options: TestRunnerOptions): Promise<void> {
    for (const { path } of tests) if (outcomeOf(path) === 'passed') storeResult(path, { outcome: 'pending' });
    const run = async (pool: Test[] = []): Promise<void> => {
      const waits = pool.some(({ path }) => poolOf(path) === 'foreground' && tierOf(path) === 'system');
      if (pool.length > 0)
        await (waits ? this.#waitingRunner : this.#runner).runTests(pool, watcher, options);
    };
    if (options.serial) return run(tests);
    const {
      foreground,
      background,
      browser,
      exclusive = [],
    } = Object.groupBy(tests, ({ path }) => poolOf(path));
    const runWaitingTests = async (): Promise<void> => {
      for (const test of exclusive) await run([test]);
      // Chromium aborts its requests when a network interface appears (ERR_NETWORK_CHANGED), as one does for a container.
      await run(browser);
      await run(foreground);
    };
    await Promise.all([runWaitingTests(), run(background)]);
    if (this.#listenerErrors.length > 0) throw this.#listenerErrors[0];
  }
}
