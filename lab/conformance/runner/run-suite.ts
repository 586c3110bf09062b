/** Schedules a list of handwritten test cases on a `TestRunner`, several in parallel. */
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { CaseQueue } from './case-queue.ts';
import { failsAsExpected, runPastExpected } from './expected-results.ts';
import { failIfRequired, hasTimedOut, wasSpoiledByStall } from './run-case.ts';
import type { CrashOptions } from './run-crash-case.ts';
import type { TestResult } from './test-result.ts';
import { needsSnapshot, resultIfNotRunnable, unlessAborted, type TestRunner } from './test-runner.ts';

export interface SuiteOptions extends Pick<CrashOptions, 'isThorough'> {
  /** The number of test cases that run in parallel. Defaults to 1. */
  readonly atATime?: number;
  /** Stops the suite. Test cases that have not finished are not reported. */
  readonly signal?: AbortSignal | undefined;
  /** The failures that the user has accepted. */
  readonly expected?: ExpectedFailures | undefined;
  /**
   * Ends the suite after the first failure that is neither advice nor expected. While such a failure is being
   * confirmed, no other test case starts.
   */
  readonly stopsAtFailure?: boolean | undefined;
}

type RunningOptions = SuiteOptions & { readonly signal: AbortSignal };

/**
 * Inconclusive test cases are rerun one at a time, because the load from parallel test cases may have slowed
 * them down. If more than this many are inconclusive, the node itself is the likely cause, so they are not
 * rerun.
 */
const rerunsMax = 5;
/** The limit if the machine was overloaded during each of these test cases, which makes the node less suspect. */
const overloadedRerunsMax = 12;
/**
 * With `stopsAtFailure` or an unfinished node, a test case whose violation a stall has spoiled is repeated at
 * once, up to this many times. After that, it waits to be rerun alone.
 */
const promptRerunsMax = 3;

/**
 * Yields the result of each test case as soon as it is final. When the suite ends early, it aborts the running
 * test cases without waiting for them. Disposing of the runner does that.
 * @throws NodeNotTestable if the node does not start or respond
 */
export async function* runSuite(
  runner: TestRunner,
  cases: readonly TestCase[],
  options: SuiteOptions = {},
): AsyncGenerator<TestResult> {
  const ended = new AbortController();
  const signal = AbortSignal.any([ended.signal, options.signal ?? ended.signal]);
  try {
    for await (const result of finalResults(runner, cases, { ...options, signal })) {
      if (signal.aborted) return;
      yield result;
      if (endsSuite(result, options)) return;
    }
  } finally {
    ended.abort();
  }
}

/** Returns whether the result is a failure at which `stopsAtFailure` stops. */
export function endsSuite(
  result: TestResult<CheckName>,
  { stopsAtFailure, expected }: SuiteOptions,
): boolean {
  return stopsAtFailure === true && result.outcome === 'failed' && !failsAsExpected(expected, result);
}

async function* finalResults(
  runner: TestRunner,
  cases: readonly TestCase[],
  options: RunningOptions,
): AsyncGenerator<TestResult> {
  const { atATime = 1, signal } = options;
  const profile = await unlessAborted(() => runner.profiles.standard(cases.some(needsSnapshot)), signal);
  if (profile === undefined) return;
  const notRunnable = cases.flatMap((testCase) => resultIfNotRunnable(testCase, profile) ?? []);
  yield* notRunnable.filter(({ outcome }) => outcome === 'skipped');
  const runnable = cases.filter((testCase) => resultIfNotRunnable(testCase, profile) === undefined);
  const reruns: TestCase[] = [];
  const inconclusive: TestResult[] = [];
  for await (const result of runInLanes(runner, runnable, atATime, options))
    if (result.outcome !== 'inconclusive' || atATime === 1 || (runner.isUnfinished && hasTimedOut(result)))
      yield result;
    else if (wasSpoiledByStall(result)) reruns.push(result.testCase);
    else inconclusive.push(result);
  const wasOverloaded = inconclusive.every(
    (result) => result.outcome === 'inconclusive' && result.cause === 'overload',
  );
  if (inconclusive.length > (wasOverloaded ? overloadedRerunsMax : rerunsMax))
    yield* inconclusive.map(failIfRequired);
  else reruns.push(...inconclusive.map(({ testCase }) => testCase));
  yield* runInLanes(runner, reruns, 1, options);
  yield* notRunnable.filter(({ outcome }) => outcome !== 'skipped');
}

/** Runs each test case to its result, which is provisional if there are several lanes. */
function runInLanes(
  runner: TestRunner,
  cases: readonly TestCase[],
  lanes: number,
  options: RunningOptions,
): AsyncGenerator<TestResult> {
  const { signal, expected, isThorough } = options;
  const queue = new CaseQueue(cases, lanes);
  /** One promise for each test case whose failure is being confirmed. It resolves if the suite can go on. */
  const suspicions = new Set<Promise<undefined>>();
  return inParallel(lanes, signal, async (lane) => {
    while (suspicions.size > 0) await Promise.all(suspicions);
    const testCase = queue.take(lane);
    if (testCase === undefined) return undefined;
    const cleared = Promise.withResolvers<undefined>();
    const onSuspicion = (failure: TestResult<CheckName>): void => {
      if (runner.isUnfinished) runner.prepareToExplain(failure);
      if (!endsSuite(failure, options)) return;
      suspicions.add(cleared.promise);
      runner.prepareToExplain(failure);
    };
    const run = (): Promise<TestResult> =>
      runPastExpected(expected, () =>
        runner.run(testCase, { signal, isProvisional: lanes > 1, isThorough, onSuspicion }),
      );
    let result = await run();
    const isUrgent = runner.isUnfinished || suspicions.has(cleared.promise);
    const promptReruns = lanes > 1 && isUrgent ? promptRerunsMax : 0;
    for (let rerun = 0; rerun < promptReruns && wasSpoiledByStall(result); rerun += 1) result = await run();
    if (endsSuite(result, options)) suspicions.add(cleared.promise);
    else if (suspicions.delete(cleared.promise)) cleared.resolve(undefined);
    return result;
  });
}

/**
 * Runs `lanes` loops in parallel. Each loop calls `next` until `next` returns undefined. Yields the results
 * as they arrive, until `signal` aborts.
 */
async function* inParallel<T>(
  lanes: number,
  signal: AbortSignal,
  next: (lane: number) => Promise<T | undefined>,
): AsyncGenerator<T> {
  const running = new Map<number, Promise<{ readonly lane: number; readonly result: T | undefined }>>();
  const start = (lane: number): void => {
    const call = next(lane).then((result) => ({ lane, result }));
    // The race below throws the error, unless the consumer has stopped before.
    call.catch(() => undefined);
    running.set(lane, call);
  };
  for (let lane = 0; lane < lanes; lane += 1) start(lane);
  while (running.size > 0) {
    const finished = await unlessAborted(() => Promise.race(running.values()), signal);
    if (finished === undefined) return;
    running.delete(finished.lane);
    if (finished.result === undefined) continue;
    start(finished.lane);
    yield finished.result;
  }
}
