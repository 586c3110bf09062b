/** Prints the failures and a short summary, and stores each file's result. */
import { relative } from 'node:path';
import type { AggregatedResult, Test, TestResult } from '@jest/test-result';
import type { Config } from 'jest-runner';
import type { TimedResult } from './cpu-time.ts';
import { resultsFolder, storeResult } from './results.ts';

/** Tests write such lines to standard error: if a prerequisite is missing, from `retryTest`, and after a leak. */
const noticeLine = /\n?\b((?:SKIPPED|RETRIED|LEAKED): .+)\n*/g;
/** A CI log gets the time of every file. */
const slowestShown = (process.env.CI ?? '') === '' ? 3 : Infinity;
/** How often a log gets a line of progress. A terminal has one line that is redrawn. */
const progressEveryMs = 30_000;

const write = process.stderr.write.bind(process.stderr) as (...args: unknown[]) => boolean;
const eraseLine = process.stderr.isTTY ? '\r\u001b[K' : '';

export default class Reporter {
  readonly #config: Config.GlobalConfig;
  readonly #notices = new Set<string>();
  #shownAtMs = Date.now();

  constructor(config: Config.GlobalConfig) {
    this.#config = config;
    process.stderr.write = (text: string | Uint8Array, ...rest: unknown[]) => {
      for (const [, notice = ''] of String(text).matchAll(noticeLine)) this.#notices.add(notice);
      return write(eraseLine + String(text).replaceAll(noticeLine, ''), ...rest);
    };
  }

  onTestFileResult({ path }: Test, result: TimedResult, all: AggregatedResult): void {
    const outcome = hasFailed(result) ? 'failed' : 'passed';
    const times = result.testResults.map(
      ({ fullName, duration }) => [fullName, (duration ?? 0) / 1_000] as const,
    );
    // With `-t`, only a part of the file has run.
    if (outcome === 'failed' || this.#config.testNamePattern === undefined)
      storeResult(path, {
        outcome,
        seconds: secondsOf(result),
        cpuSeconds: result.cpuSeconds,
        secondsByTest: Object.fromEntries(times),
      });
    for (const { message } of result.console ?? []) process.stderr.write(`${message}\n`);
    if (outcome === 'failed') write(`${eraseLine}FAIL ${describeFile(result)}\n${result.failureMessage}\n`);
    this.#showProgress(all);
  }

  onRunComplete(_contexts: unknown, all: AggregatedResult): void {
    const files = all.testResults.toSorted((a, b) => secondsOf(b) - secondsOf(a));
    if (files.length === 0) return;
    const failed = files.filter(hasFailed).map(({ testFilePath }) => relative('.', testFilePath));
    const section = (title: string, rows: readonly string[]): string[] =>
      rows.length === 0 ? [] : [`${title}:`, ...rows.map((row) => `  ${row}`)];
    const lines = [
      ...section(
        `Slowest files (all times are in ${resultsFolder})`,
        files.slice(0, slowestShown).map(describeFile),
      ),
      ...[...this.#notices].toSorted(),
      ...section('Failed files (add FAILED=1 to run only these)', failed),
      progressOf(all),
      `${all.numPassedTests} passed, ${all.numFailedTests + all.numRuntimeErrorTestSuites} failed, ${all.numPendingTests + all.numTodoTests} skipped`,
    ];
    write(eraseLine);
    process.stdout.write(`${lines.join('\n')}\n`);
  }

  #showProgress(all: AggregatedResult): void {
    if (process.stderr.isTTY) write(eraseLine + progressOf(all));
    else if (Date.now() - this.#shownAtMs >= progressEveryMs) {
      this.#shownAtMs = Date.now();
      write(`${progressOf(all)}\n`);
    }
  }
}

const hasFailed = (result: TestResult): boolean =>
  result.numFailingTests > 0 || result.testExecError !== undefined;
const secondsOf = ({ perfStats }: TestResult): number => perfStats.runtime / 1_000;
const describeFile = (result: TimedResult): string =>
  `${relative('.', result.testFilePath)} (${Math.round(secondsOf(result))} s, ${Math.round(result.cpuSeconds ?? 0)} s of CPU)`;

function progressOf({ testResults, numTotalTestSuites, startTime }: AggregatedResult): string {
  return `${testResults.length} of ${numTotalTestSuites} files in ${Math.round((Date.now() - startTime) / 1_000)} s`;
}
