/** Schedules a list of handwritten test cases on a `TestRunner`, several in parallel. */
import type { TestCase } from '../harness/test-case.ts';
import { failIfRequired, wasSpoiledByStall } from './run-case.ts';
import type { CrashOptions } from './run-crash-case.ts';
import type { TestResult } from './test-result.ts';
import { needsSnapshot, resultIfNotRunnable, type TestRunner } from './test-runner.ts';
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import { runPastExpected } from './expected-results.ts';

export interface SuiteOptions extends Pick<CrashOptions, 'isThorough'> {
  /** The number of test cases that run in parallel. Defaults to 1. */
  readonly atATime?: number;
  /** Stops the suite. Test cases that have not finished are not reported. */
  readonly signal?: AbortSignal | undefined;
  /** The failures that the user has accepted. */
  readonly expected?: ExpectedFailures | undefined;
}

/**
 * Inconclusive test cases are rerun one at a time, because the load from parallel test cases may have slowed
 * them down. If more than this many are inconclusive, the node itself is the likely cause, so they are not
 * rerun.
 */
const rerunsMax = 5;
/** The limit if the machine was overloaded during each of these test cases, which makes the node less suspect. */
const overloadedRerunsMax = 12;

/**
 * Yields the result of each test case as soon as it is final.
 * @throws NodeNotTestable if the node does not start or respond
 */
export async function* runSuite(
  runner: TestRunner,
  cases: readonly TestCase[],
  { atATime = 1, signal, expected, isThorough }: SuiteOptions = {},
): AsyncGenerator<TestResult> {
  const profile = await runner.profiles.standard(cases.some(needsSnapshot));
  const notRunnable = cases.flatMap((testCase) => resultIfNotRunnable(testCase, profile) ?? []);
  yield* notRunnable.filter(({ outcome }) => outcome === 'skipped');
  const runAll = (queue: TestCase[], lanes: number): AsyncGenerator<TestResult> =>
    inParallel(lanes, async () => {
      const testCase = queue.shift();
      if (testCase === undefined) return undefined;
      const result = await runPastExpected(expected, () =>
        runner.run(testCase, { signal, isProvisional: lanes > 1, isThorough }),
      );
      return signal?.aborted === true ? undefined : result;
    });
  const runnable = cases.filter((testCase) => resultIfNotRunnable(testCase, profile) === undefined);
  const reruns: TestCase[] = [];
  const inconclusive: TestResult[] = [];
  for await (const result of runAll(inRunOrder(runnable), atATime))
    if (result.outcome !== 'inconclusive' || atATime === 1) yield result;
    else if (wasSpoiledByStall(result)) reruns.push(result.testCase);
    else inconclusive.push(result);
  const wasOverloaded = inconclusive.every(
    (result) => result.outcome === 'inconclusive' && result.wasOverloaded,
  );
  if (inconclusive.length > (wasOverloaded ? overloadedRerunsMax : rerunsMax))
    yield* inconclusive.map(failIfRequired);
  else reruns.push(...inconclusive.map(({ testCase }) => testCase));
  yield* runAll(reruns, 1);
  yield* notRunnable.filter(({ outcome }) => outcome !== 'skipped');
}

/**
 * Sorts the test cases by their cluster settings, so that few clusters need to be created. The first test
 * case is not moved. In the full suite, that test case checks that the node can commit writes at all, so its
 * failure explains many later results. Crash-point test cases follow it, because they take longest.
 */
function inRunOrder(cases: readonly TestCase[]): TestCase[] {
  const settingsOf = ({ cluster, crashPlan }: TestCase): string =>
    JSON.stringify([crashPlan === undefined ? 1 : 0, cluster ?? {}]);
  return [
    ...cases.slice(0, 1),
    ...cases.slice(1).toSorted((a, b) => settingsOf(a).localeCompare(settingsOf(b))),
  ];
}

/**
 * Runs `lanes` loops in parallel. Each loop calls `next` until `next` returns undefined. Yields the results
 * as they arrive.
 */
async function* inParallel<T>(lanes: number, next: () => Promise<T | undefined>): AsyncGenerator<T> {
  const running = new Map<number, Promise<{ readonly lane: number; readonly result: T | undefined }>>();
  const start = (lane: number): void => {
    const call = next().then((result) => ({ lane, result }));
    running.set(lane, call);
  };
  for (let lane = 0; lane < lanes; lane += 1) start(lane);
  try {
    while (running.size > 0) {
      const { lane, result } = await Promise.race(running.values());
      running.delete(lane);
      if (result === undefined) continue;
      start(lane);
      yield result;
    }
  } finally {
    await Promise.allSettled(running.values());
  }
}
