/** The result of a test case or a sequence of steps: that of any check, with the transcript and what it proves. */
import {
  concludeCheck,
  type CheckResult,
  type Failure,
  type Outcome,
  type SkipCause,
} from '../../check/check-result.ts';
import type { Impact } from '../../check/rules/impacts.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { RecorderSkip } from '../../disks/recording.ts';
import type { Recording } from '../../formats/recording/recording.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { DescribedCalls } from '../crash/describe-calls.ts';
import type { CrashPoint } from '../harness/crash-plan.ts';
import { describeInconclusive, type CheckName } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';

/** An attempt ends with an outcome, to which the runner adds the name. */
type Unnamed<Only extends Outcome> = Omit<CheckResult<Only>, 'name'>;

interface NotRun extends Unnamed<'skipped'> {
  /** Set if the node gave no evidence in a whole liveness timeout. Another attempt would only wait as long again. */
  readonly isTimeout?: true;
  /** Set if the recorder could not follow the node, so that a loop device may still decide the test case. */
  readonly isUnrecorded?: true;
}

export type PassedOrSkipped = Unnamed<'passed'> | NotRun;

/** What the node did instead of what was expected. */
interface Deviation<Rule extends CheckName> extends Omit<Failure, 'outcome'> {
  /** The name under which the failure is filed. Users are shown only `provenRule`. */
  readonly rule: RaftRuleName | Rule;
  readonly provenRule?: RaftRuleName | undefined;
  readonly expected: string;
  /** Set if `seen` is a clause that is clear only after `expected`, such as "n1 rejected it". */
  readonly needsExpected?: true | undefined;
  /** True if the evidence does not depend on message order or timing, so that one run is enough. */
  readonly isTimingIndependent: boolean;

  /** Set if a scenario sent the node a commit index that some correct nodes do not expect (`NodeHabits`). */
  readonly hasSentCommitBeyondEntries?: true;
  /**
   * How many steps had been started when the violation occurred. If it occurred in the final checks after the
   * last step, the value is the number of steps plus one.
   */
  readonly stepsRun: number;
  /** Set if the node exited. A handwritten test case then fails under its own rule, whatever the cause. */
  readonly isCrash?: true;
  /** Set if the evidence is that the node made no progress. */
  readonly isTimeout?: true;
  /** Set if the evidence is that the node kept refusing a vote that it had to grant. */
  readonly isRefusedVote?: true;
  /** Set if the evidence shows another impact than is usual for the rule. */
  readonly impact?: Impact;
  /** Where the violation shows in the node's source, if the lab can tell. */
  readonly location?: SourceLocation | undefined;
  /** What the node's code did in a replay. It is large, so only the viewer gets it, and no JSON output. */
  readonly recording?: Recording | undefined;
  /** Set if the node had restarted before the violation. */
  readonly hasRestarted?: true;
  /**
   * The result for the rule that the test case itself tests: passed or skipped. Set only if the test case
   * finished, and the runner's final checks then found a violation of a different rule.
   */
  readonly ownResult?: PassedOrSkipped | undefined;
}

interface Failed<Rule extends CheckName> extends Deviation<Rule> {
  readonly outcome: 'failed';
}

/** A deviation that a correct node could show too. `asCheck` decides how it counts. */
interface Advice<Rule extends CheckName> extends Deviation<Rule> {
  readonly outcome: 'advice';
  /** Set if the selection requires the recommended behaviour, as a checkpoint does. The result is then no pass. */
  readonly isRequired?: true;
}

interface PreconditionNotMet extends Unnamed<'inconclusive'> {
  /** The event that the test case waited for in vain, such as "n1 leads". */
  readonly precondition: string;
  readonly seen: string;
  /** Describes the node's crash, if that is why the precondition was not met. It is the headline then. */
  readonly exit?: string | undefined;
  /** Set if the attempt saw a violation, which was discarded because the lab stalled. */
  readonly wasSpoiledByStall?: true;
  /** Set if the node went wrong in the probe, so that the transcript of the test case does not show the cause. */
  readonly isBlockedByProbe?: true;
  /** Set if the test case waited for the whole liveness timeout. */
  readonly isTimeout?: true;
  /** The Raft rule, if any, that requires a correct node to make `precondition` happen. */
  readonly requiredBy?: RaftRuleName | undefined;
  readonly provenRule?: RaftRuleName | undefined;
  /** How far the node got in its source. Set only in a checkpoint of the tutorial. */
  readonly location?: SourceLocation | undefined;
  /** What the node's code did in a replay. It is large, so only the viewer gets it, and no JSON output. */
  readonly recording?: Recording | undefined;
}

export interface CrashReport extends DescribedCalls {
  readonly point: CrashPoint;
}

export type TestOutcome<Rule extends CheckName> =
  | PassedOrSkipped
  | Failed<Rule>
  | Advice<Rule>
  | PreconditionNotMet;

export type TestResult<Rule extends CheckName = RaftRuleName> = {
  readonly name: string;
  readonly testCase: TestCase<Rule>;
  /** The duration of the last attempt. */
  readonly ms: number;
  /** The messages and events of the last attempt. */
  readonly transcript: readonly TranscriptEntry[];
  /** What the node printed during the last attempt. Set only if that failed or was inconclusive. */
  readonly output?: string | undefined;
  /** Set for the code of a course, in whose setting some bugs are harmless. */
  readonly isCourseCode?: true;
  /** Set if a crash-point test case did not pass after one of its crashes. */
  readonly crash?: CrashReport;
} & TestOutcome<Rule>;

export type FailedResult<Rule extends CheckName = RaftRuleName> = TestResult<Rule> & Failed<Rule>;

export type DeviationResult<Rule extends CheckName = RaftRuleName> = TestResult<Rule> &
  (Failed<Rule> | Advice<Rule>);

export type UnmetResult<Rule extends CheckName = RaftRuleName> = Extract<
  TestResult<Rule>,
  { readonly outcome: 'failed' | 'advice' | 'inconclusive' }
>;

export function isDeviation<Result extends TestOutcome<CheckName>>(
  result: Result,
): result is Extract<Result, { readonly outcome: 'failed' | 'advice' }> {
  return result.outcome === 'failed' || result.outcome === 'advice';
}

export function isUnmetCase<Rule extends CheckName>(
  result: TestResult<Rule> | undefined,
): result is UnmetResult<Rule> {
  return result !== undefined && (isDeviation(result) || result.outcome === 'inconclusive');
}

/** Whether Raft allows what the node did. A checkpoint also reports a lack of progress as advice, which Raft forbids. */
export function isWaivable(result: TestResult): boolean {
  return result.outcome === 'advice' && (result.testCase.isAdvice === true || result.isTimeout !== true);
}

/** Turns a failure into advice, because its evidence does not prove a bug. */
export function asAdvice<Rule extends CheckName>(result: TestResult<Rule>): TestResult<Rule> {
  return result.outcome === 'failed' ? { ...result, outcome: 'advice' } : result;
}

/** Returns the result of a test case that was never started. */
export function resultWithoutRun<Rule extends CheckName>(
  testCase: TestCase<Rule>,
  outcome: NotRun | PreconditionNotMet,
): TestResult<Rule> {
  return { name: testCase.name, testCase, ms: 0, transcript: [], ...outcome };
}

export function interruptedResult<Rule extends CheckName>(testCase: TestCase<Rule>): TestResult<Rule> {
  return resultWithoutRun(
    testCase,
    preconditionNotMet('the test case runs to its end', 'it was interrupted'),
  );
}

/** @param wasOverloaded whether load on the machine, rather than the node, may be the cause */
export function preconditionNotMet(
  precondition: string,
  seen: string,
  wasOverloaded = false,
): PreconditionNotMet {
  const reason = describeInconclusive({ precondition, seen });
  return { outcome: 'inconclusive', cause: wasOverloaded ? 'overload' : 'node', reason, precondition, seen };
}

export function skippedOutcome(cause: SkipCause, skip: Skip): NotRun {
  const { reason, remedy } = skip;
  return {
    outcome: 'skipped',
    cause,
    reason,
    remedy,
    ...(skip instanceof RecorderSkip && { isUnrecorded: true }),
  };
}

/** Says what the node did. */
export function failureHeadline({
  expected,
  seen,
  needsExpected,
}: Pick<FailedResult, 'expected' | 'seen' | 'needsExpected'>): string {
  return needsExpected === true ? `Expected ${expected}, but ${seen}` : seen;
}

/** Says what an inconclusive test case waited for. */
export function stuckHeadline({
  precondition,
  seen,
  exit,
}: {
  readonly precondition: string;
  readonly seen: string;
  readonly exit?: string | undefined;
}): string {
  return exit ?? `Expected that ${precondition}, but ${seen}`;
}

/** Advice counts as a pass, unless the selection requires the behaviour. Every other result is a check as it is. */
export function asCheck(result: TestResult<CheckName>): CheckResult {
  if (result.outcome !== 'advice') return result;
  const [{ name }, advice] = [result, failureHeadline(result)];
  if (result.isRequired === true) return { name, outcome: 'inconclusive', cause: 'node', reason: advice };
  const check = concludeCheck(name, { hints: 1 });
  return check.outcome === 'passed' ? { ...check, advice } : check;
}
