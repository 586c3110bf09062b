import { writeSync } from 'node:fs';
import { relative } from 'node:path';

/** A test file that cannot run on this machine prints the reason to standard error: `SKIPPED: no …`. */
const skipLine = /SKIPPED: (.+)/g;
/** Written by `retryTest`. */
const retryLine = /RETRIED: (.+)/g;

function timeLines(files) {
  const times = files.map(({ testFilePath, perfStats }) => [
    perfStats.runtime / 1_000,
    relative('.', testFilePath),
  ]);
  const lines = times
    .toSorted(([a], [b]) => a - b)
    .map(([seconds, file]) => `${seconds.toFixed(1).padStart(7)} s  ${file}`);
  return lines.length > 1 ? ['Time of each file:', ...lines] : [];
}

/**
 * Extends Jest's summary with each file's time, the tests that this machine could not run, and the tests that were
 * retried. The last line has only the numbers of passed and failed tests, for scripts.
 */
export default class SummaryReporter {
  #reasons = new Set();
  #retries = [];
  #leftOut;

  /** @param options `leftOut` lists the files that only the nightly run includes. */
  constructor(_globalConfig, options) {
    this.#leftOut = options.leftOut;
    const write = process.stderr.write;
    process.stderr.write = (text, ...rest) => {
      for (const [, reason] of String(text).matchAll(skipLine)) this.#reasons.add(reason);
      for (const [, retry] of String(text).matchAll(retryLine)) this.#retries.push(retry);
      return write.call(process.stderr, text, ...rest);
    };
  }

  onRunComplete(_contexts, results) {
    const failed = results.numFailedTests + results.numRuntimeErrorTestSuites;
    const skipped = results.numPendingTests + results.numTodoTests;
    const lines = [...this.#reasons].toSorted().map((reason) => `  ${reason}`);
    if (lines.length > 0) lines.unshift(`${skipped} skipped, because of missing prerequisites:`);
    else if (skipped > 0) lines.push(`${skipped} skipped`);
    if (this.#retries.length > 0) lines.push('Retried:', ...this.#retries.map((retry) => `  ${retry}`));
    if (this.#leftOut.length > 0)
      lines.push(`${this.#leftOut.length} files and further repetitions run only in make test-nightly.`);
    lines.unshift(...timeLines(results.testResults));
    lines.push('', `${results.numPassedTests} passed, ${failed} failed`);
    process.once('exit', () => writeSync(1, `\n${lines.join('\n')}\n`));
  }
}
