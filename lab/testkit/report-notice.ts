/** Prints the path of a run's report if a test that used the run fails, for whatever reason. */
import { runningTest } from './running-test.ts';

/** The lines to print if the process fails, for runners that do not say which test failed. */
const linesAtFailure: string[] = [];

export class ReportNotice {
  readonly #tests = new WeakSet<object>();
  #isWatching = false;
  /** The failed tests for which the path is still to be printed. */
  #failed: string[] = [];
  #report: string | undefined;

  /**
   * Notes that the running test uses the run.
   * @param cleanUp awaited if that test fails
   */
  watchTest(cleanUp?: () => Promise<void>): void {
    const { id, name = '', onFailure } = runningTest();
    if (id === undefined || onFailure === undefined || this.#tests.has(id)) return;
    this.#tests.add(id);
    this.#isWatching = true;
    onFailure(async () => {
      this.#failed.push(name);
      this.#print();
      await cleanUp?.();
    });
  }

  /** @param isKnown whether the test gets the history, which has the path too */
  written(report: string, isKnown: boolean): void {
    this.#report = report;
    this.#print();
    if (this.#isWatching) return;
    const line = `raft-lab: report: ${report}\n`;
    if (!isKnown) process.stderr.write(line);
    else if (linesAtFailure.push(line) === 1)
      process.once('exit', (code) => code !== 0 && process.stderr.write(linesAtFailure.join('')));
  }

  #print(): void {
    if (this.#report === undefined) return;
    for (const name of this.#failed) process.stderr.write(`raft-lab: report of "${name}": ${this.#report}\n`);
    this.#failed = [];
  }
}
