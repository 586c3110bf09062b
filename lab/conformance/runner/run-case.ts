/**
 * Repeats a test case until its result is reliable. `lab/support/overload.ts` decides whether an overloaded
 * machine, rather than the node, explains a result.
 */
import { failedCheck } from '../../check/check-result.ts';
import { ViolationError } from '../../check/invariants/violation.ts';
import { confirm, loadCouldExplain, stalledAttemptsMax, type Attempt } from '../../support/overload.ts';
import { Harness, type HarnessOptions } from '../harness/harness.ts';
import { Inconclusive, isNoResponse, type CheckName } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { runOnce } from './run-once.ts';
import { asAdvice, isDeviation, preconditionNotMet, stuckHeadline, type TestResult } from './test-result.ts';

export interface RepeatOptions {
  /**
   * Whether a test case that did not pass is repeated to confirm the result. Defaults to true. Even if this
   * is false, an attempt is retried if the lab's own process stalled. To turn those retries off, set
   * `isProvisional`.
   */
  readonly confirms?: boolean;
  /**
   * True if other test cases run in parallel with this one. An inconclusive result is then not final, because
   * their CPU load may have caused it. The caller must either rerun the test case alone, or pass the result
   * to `failIfRequired`.
   */
  readonly isProvisional?: boolean;
  /**
   * True if the node may not implement yet what the test case waits for. A liveness timeout is then not confirmed,
   * and so gives at most advice.
   */
  readonly isUnfinished?: boolean;
  /** Called after each attempt that failed, before the failure is confirmed. */
  readonly onSuspicion?: (failure: TestResult<CheckName>) => void;
}

/**
 * A test case that fails or is inconclusive is repeated until two attempts have the same outcome. At most
 * three attempts are needed.
 */
const attemptsMax = 3;
const agreeingAttempts = 2;

export async function runCase<Rule extends CheckName>(
  testCase: TestCase<Rule>,
  options: HarnessOptions,
  { confirms = true, isProvisional = false, isUnfinished = false, onSuspicion }: RepeatOptions,
): Promise<TestResult<Rule>> {
  const attempt = async (): Promise<TestResult<Rule>> => {
    const repeat = isProvisional ? 'never' : 'same-limits';
    const { result, isInconclusive } = await confirm(
      () => (isUnfinished ? runUnfinished : runOnce)(testCase, options),
      repeat,
    );
    if (isDeviation(result)) onSuspicion?.(result);
    if (!isInconclusive || !isDeviation(result)) return result;
    const { name, ms, transcript, output } = result;
    const stall = preconditionNotMet(
      'the lab runs without stalling',
      `a stall may explain why ${result.seen}`,
      true,
    );
    return { name, testCase, ms, transcript, output, ...stall, wasSpoiledByStall: true };
  };
  const result = await (confirms ? repeatUntilConfirmed(attempt, isUnfinished) : attempt());
  if (isUnfinished && hasTimedOut(result)) return result;
  const mayFail =
    result.outcome === 'failed' || (result.outcome === 'inconclusive' && result.requiredBy !== undefined);
  if (mayFail && !(await doesHarm(testCase, options))) return asAdvice(failIfRequired(result));
  return confirms && !isProvisional ? failIfRequired(result) : result;
}

/** Returns whether the test case saw a violation that had to be discarded because the lab stalled. */
export function wasSpoiledByStall(result: TestResult<CheckName>): boolean {
  return result.outcome === 'inconclusive' && result.wasSpoiledByStall === true;
}

/** Repeats a test case at once while stalls of the lab spoil the violation that it sees. */
export async function runPastStalls<Rule extends CheckName>(
  run: () => Promise<TestResult<Rule>>,
  mayRepeat = (): boolean => true,
): Promise<TestResult<Rule>> {
  for (let attempts = 1; ; attempts += 1) {
    const result = await run();
    if (attempts === stalledAttemptsMax || !wasSpoiledByStall(result) || !mayRepeat()) return result;
  }
}

/** Whether the test case was skipped only because its situation did not arise in this attempt. */
export function mayYetGiveEvidence(result: TestResult<CheckName>): boolean {
  return result.outcome === 'skipped' && result.cause === 'no-evidence' && !hasTimedOut(result);
}

export function hasTimedOut(result: TestResult<CheckName>): boolean {
  return 'isTimeout' in result;
}

/** Like `runOnce`, but makes a liveness timeout final. On an overloaded machine, that takes a second attempt. */
async function runUnfinished<Rule extends CheckName>(
  testCase: TestCase<Rule>,
  options: HarnessOptions,
): Promise<Attempt<TestResult<Rule>>> {
  const first = await runOnce(testCase, options, true);
  const wasOverloaded =
    first.result.outcome === 'inconclusive'
      ? first.result.cause === 'overload'
      : first.timingFailures.some(loadCouldExplain);
  const last = hasTimedOut(first.result) && wasOverloaded ? await runOnce(testCase, options, true) : first;
  if (!hasTimedOut(last.result)) return last;
  return { result: asAdvice(last.result), timingFailures: [] };
}

async function repeatUntilConfirmed<Rule extends CheckName>(
  attempt: () => Promise<TestResult<Rule>>,
  isUnfinished: boolean,
): Promise<TestResult<Rule>> {
  const unconfirmed: TestResult<Rule>[] = [];
  let attemptsWithoutEvidence = 0;
  for (;;) {
    const result = await attempt();
    if (result.outcome === 'passed' || (isUnfinished && hasTimedOut(result))) return result;
    if (result.outcome === 'skipped') {
      attemptsWithoutEvidence += 1;
      if (mayYetGiveEvidence(result) && attemptsWithoutEvidence < attemptsMax) continue;
      return result;
    }
    if (isDeviation(result) ? result.isTimingIndependent : wasSpoiledByStall(result)) return result;
    unconfirmed.push(result);
    const agreeing = unconfirmed.filter(({ outcome }) => outcome === result.outcome);
    if (agreeing.length < agreeingAttempts && unconfirmed.length < attemptsMax) continue;
    // Three different outcomes confirm no failure.
    if (isDeviation(result)) return agreeing.length < agreeingAttempts ? asAdvice(result) : result;
    // If `requiredBy` is set, `failIfRequired` later reports this result as a violation of that liveness
    // rule. So keep it only if all inconclusive attempts named the same rule, and none ran on an overloaded
    // machine.
    const isConsistent = agreeing.every(
      (other) =>
        other.outcome === 'inconclusive' &&
        other.cause !== 'overload' &&
        other.requiredBy === result.requiredBy,
    );
    return isConsistent ? result : { ...result, requiredBy: undefined, provenRule: undefined };
  }
}

/**
 * Turns an inconclusive result into a failure if the node is to blame. A test case is inconclusive when an
 * expected event, such as an election, did not happen. The node is to blame if a liveness rule requires that
 * event and the machine was not overloaded.
 */
export function failIfRequired<Rule extends CheckName>(result: TestResult<Rule>): TestResult<Rule> {
  if (result.outcome !== 'inconclusive' || result.requiredBy === undefined || result.cause === 'overload')
    return result;
  const { name, testCase, ms, transcript, output, crash, precondition, requiredBy } = result;
  return {
    ...failedCheck(name, 'liveness', stuckHeadline(result)),
    testCase,
    ms,
    transcript,
    output,
    // What an advisory test case waits for is a part of its own expectation.
    outcome: testCase.isAdvice === true ? 'advice' : 'failed',
    rule: requiredBy,
    provenRule: result.provenRule,
    expected: precondition,
    isTimingIndependent: false,
    isTimeout: true,
    stepsRun: 1,
    ...(crash && { crash }),
  };
}

async function doesHarm(testCase: TestCase<CheckName>, options: HarnessOptions): Promise<boolean> {
  if (testCase.doesHarm === undefined) return true;
  await using harness = new Harness(options);
  try {
    await harness.start();
    return (await testCase.doesHarm(harness)) && harness.judge.unmapped === undefined;
  } catch (error) {
    if (harness.judge.unmapped !== undefined) return false;
    if (error instanceof ViolationError || error instanceof Inconclusive || isNoResponse(error)) return false;
    throw error;
  }
}
