/** The batches in which test cases run on a `TestRunner`: side by side, and then alone if that may have spoiled them. */
import { runChecks, type Batch, type OpenCheck, type RunOptions } from '../../stages/checks/run-checks.ts';
import type { TestCase } from '../harness/test-case.ts';
import { orderCases } from './case-order.ts';
import { caseKind } from './expected-results.ts';
import { failIfRequired, hasTimedOut, runPastStalls, wasSpoiledByStall } from './run-case.ts';
import type { TestResult } from './test-result.ts';
import {
  needsSnapshot,
  resultIfNotRunnable,
  unlessAborted,
  type TestRunner,
  type TestRunOptions,
} from './test-runner.ts';

export type CaseBatch = Batch<TestCase, TestResult>;
export type OpenCases = () => readonly OpenCheck<TestCase, TestResult>[];

export interface CaseBatchOptions extends Pick<TestRunOptions, 'expected' | 'isThorough' | 'signal'> {
  /** The number of test cases that run in parallel. Defaults to 1. */
  readonly lanes?: number;
  /** Whether a result is left to other nodes than those of this runner. */
  readonly needsOtherNodes?: (result: TestResult) => boolean;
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
 * Runs test cases on the nodes of one runner.
 * @throws NodeNotTestable if the node does not start or respond
 */
export function runCasesOn(
  runner: TestRunner,
  cases: readonly TestCase[],
  options: CaseBatchOptions & RunOptions<TestResult> = {},
): Promise<TestResult[]> {
  return runChecks(
    caseKind,
    cases,
    (open, signal) => caseBatches(runner, open, { ...options, signal }),
    options,
  );
}

/** @throws NodeNotTestable if the node does not start or respond */
export async function* caseBatches(
  runner: TestRunner,
  open: OpenCases,
  { lanes = 1, needsOtherNodes = () => false, expected, isThorough, signal }: CaseBatchOptions,
): AsyncGenerator<CaseBatch> {
  const cases = open().map(({ check }) => check);
  const profile = await unlessAborted(() => runner.profiles.standard(cases.some(needsSnapshot)), signal);
  if (profile === undefined) return;
  const notRunnable = cases.filter((testCase) => resultIfNotRunnable(testCase, profile) !== undefined);
  const run = (testCase: TestCase, suspect: (failure: TestResult) => boolean, isProvisional: boolean) => {
    let isUrgent = runner.isUnfinished;
    const onSuspicion: TestRunOptions['onSuspicion'] = (failure) => {
      if (!suspect(failure as TestResult)) return;
      isUrgent = true;
      runner.prepareToExplain(failure);
    };
    return runPastStalls(
      () => runner.run(testCase, { expected, isThorough, signal, isProvisional, onSuspicion }),
      () => isProvisional && isUrgent,
    );
  };
  const needsRerun = (result: TestResult): boolean =>
    lanes > 1 &&
    result.outcome === 'inconclusive' &&
    !notRunnable.includes(result.testCase) &&
    !(runner.isUnfinished && hasTimedOut(result));

  const { checks, takesLast } = orderCases(
    cases.filter((testCase) => !notRunnable.includes(testCase)),
    lanes,
  );
  yield {
    checks: [...notRunnable, ...checks],
    lanes,
    takesLast,
    run: (testCase, suspect) => run(testCase, suspect, lanes > 1),
    isProvisional: (result) => needsRerun(result) || needsOtherNodes(result),
  };

  const reruns = open().flatMap(({ check, provisional }) =>
    provisional?.outcome === 'inconclusive' ? { check, provisional } : [],
  );
  const unstalled = reruns.filter(({ provisional }) => !wasSpoiledByStall(provisional));
  const wasOverloaded = unstalled.every(({ provisional }) => provisional.cause === 'overload');
  const blamedOnNode = unstalled.length > (wasOverloaded ? overloadedRerunsMax : rerunsMax) ? unstalled : [];
  const verdicts = new Map(
    blamedOnNode.map(({ check, provisional }) => [check, failIfRequired(provisional)]),
  );
  const alone = reruns.map(({ check }) => check).filter((testCase) => !verdicts.has(testCase));
  yield {
    checks: [...verdicts.keys(), ...orderCases(alone, 1).checks],
    run: async (testCase, suspect) => verdicts.get(testCase) ?? (await run(testCase, suspect, false)),
    isProvisional: needsOtherNodes,
  };
}
