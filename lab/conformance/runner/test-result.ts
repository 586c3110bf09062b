/** The result of a test case, whether it is handwritten or made from steps. */
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { Examined, Skip } from '../../support/check-outcome.ts';
import type { CheckName, SkipCause } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';

interface Passed {
  readonly outcome: 'passed';
  readonly examined: Examined;
  /** Describes a violation that an earlier attempt showed and this attempt did not confirm. */
  readonly unconfirmed?: string;
}

interface NotRun {
  readonly outcome: 'skipped';
  readonly skipped: Skip;
  readonly skipCause: SkipCause;
}

export type PassedOrSkipped = Passed | NotRun;

interface Failed<Rule> {
  readonly outcome: 'failed';
  readonly rule: RaftRuleName | Rule;
  readonly expected: string;
  readonly seen: string;
  /** True if the evidence does not depend on message order or timing, so that one run is enough. */
  readonly isTimingIndependent: boolean;
  /**
   * The number of steps up to the violation. The final checks after a sequence of steps count as one more
   * step.
   */
  readonly stepsRun: number;
  /**
   * The result for the rule that the test case targets. Set only if the test case ran to its end, and the
   * runner's final checks then found a violation of another rule.
   */
  readonly ownResult?: PassedOrSkipped | undefined;
}

interface PreconditionNotMet {
  readonly outcome: 'inconclusive';
  /** The event that did not happen, as a clause: "n1 leads". */
  readonly precondition: string;
  readonly seen: string;
  /** True if load on the machine, rather than the node, may be the cause. */
  readonly wasOverloaded: boolean;
  /** The rule that obliges a correct node to meet the precondition, if there is one. */
  readonly requiredBy?: RaftRuleName | undefined;
}

export type TestOutcome<Rule> = PassedOrSkipped | Failed<Rule> | PreconditionNotMet;

export type TestResult<Rule extends CheckName = RaftRuleName> = {
  readonly testCase: TestCase<Rule>;
  /** The duration of the last attempt. */
  readonly ms: number;
  /** The messages and events of the last attempt. */
  readonly transcript: readonly TranscriptEntry[];
} & TestOutcome<Rule>;

export type FailedResult<Rule extends CheckName = RaftRuleName> = TestResult<Rule> & Failed<Rule>;

/** Returns the result of a test case that was never started. */
export function resultWithoutRun<Rule extends CheckName>(
  testCase: TestCase<Rule>,
  outcome: NotRun | PreconditionNotMet,
): TestResult<Rule> {
  return { testCase, ms: 0, transcript: [], ...outcome };
}

export function interruptedResult<Rule extends CheckName>(testCase: TestCase<Rule>): TestResult<Rule> {
  const reason = { precondition: 'the test case runs to its end', seen: 'it was interrupted' };
  return resultWithoutRun(testCase, { outcome: 'inconclusive', ...reason, wasOverloaded: false });
}
