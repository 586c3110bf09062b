/**
 * Runs two pools of test files in parallel. Tests with real clusters get one worker per core, and often wait.
 * CPU-bound tests run at a lower priority and use the idle time without slowing the clusters down.
 */
import { existsSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import { join, relative } from 'node:path';
import TestRunner, { EmittingTestRunner } from 'jest-runner';

/** Lowers the priority of CPU-bound tests, so that each gets a third of the CPU share of a cluster test. */
const nicer = 5;
const nicest = 19;

export default class WaitingBesideComputing extends EmittingTestRunner {
  #computing;
  #waiting;
  #options;
  /** If a listener throws, Jest's runner silently drops the remaining files of its pool. */
  #listenerErrors = [];

  /**
   * @param options `computing` lists the path prefixes of the CPU-bound test files. `longest` lists the
   * slowest files, which start first. `exclusive` lists the files that need an idle machine, run
   * two clusters at once, or saturate the CPU on purpose. They run last, one at a time. `computingWorkers` is
   * the size of the CPU-bound pool.
   */
  constructor(globalConfig, context, options) {
    super(globalConfig, context, options);
    const missing = [...options.computing, ...options.longest, ...options.exclusive].filter(
      (file) => !existsSync(join(globalConfig.rootDir, file)),
    );
    if (missing.length > 0)
      throw new Error(`jest.config.mjs lists paths that do not exist: ${missing.join(', ')}`);
    this.#options = options;
    this.#waiting = new TestRunner(globalConfig, context);
    const maxWorkers = Math.min(options.computingWorkers, globalConfig.maxWorkers);
    this.#computing = new TestRunner({ ...globalConfig, maxWorkers }, context);
  }

  on(event, listener) {
    const guarded = async (data) => {
      try {
        await listener(data);
      } catch (error) {
        this.#listenerErrors.push(error);
        throw error;
      }
    };
    const unsubscribes = [this.#waiting, this.#computing].map((runner) => runner.on(event, guarded));
    return () => unsubscribes.forEach((unsubscribe) => unsubscribe());
  }

  async runTests(tests, watcher, options) {
    if (options.serial) return this.#waiting.runTests(tests, watcher, options);
    const pathOf = ({ path }) => relative(this._globalConfig.rootDir, path);
    const computes = (test) =>
      this.#options.computing.some((beginning) => pathOf(test).startsWith(beginning));
    const place = (test) => this.#options.longest.indexOf(pathOf(test)) + 1 || Infinity;
    const isExclusive = (test) => this.#options.exclusive.includes(pathOf(test));
    const ordered = tests
      .filter((test) => !isExclusive(test))
      .toSorted((one, other) => (place(one) === place(other) ? 0 : place(one) - place(other)));
    const waiting = this.#waiting.runTests(
      ordered.filter((test) => !computes(test)),
      watcher,
      options,
    );
    // Workers inherit this process's priority when they start, so the cluster workers started above are
    // unaffected.
    setPriority(Math.min(getPriority() + nicer, nicest));
    await Promise.all([waiting, this.#computing.runTests(ordered.filter(computes), watcher, options)]);
    for (const test of tests.filter(isExclusive)) await this.#waiting.runTests([test], watcher, options);
    if (this.#listenerErrors.length > 0) throw this.#listenerErrors[0];
  }
}
