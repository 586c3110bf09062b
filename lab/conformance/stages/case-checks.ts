/** Converts the results of test cases and reproducers into the checks of a stage. */
import { concludeCheck } from '../../check/check-result.ts';
import { NodeStartError } from '../../cluster/cluster.ts';
import { describeInconclusive, type CheckName } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { failureHeadline, locationRows, titleOf } from '../report/describe-failure.ts';
import { renderTranscript } from '../report/transcript-lines.ts';
import { failsAsExpected } from '../runner/expected-results.ts';
import type { CaseGroup } from '../runner/findings.ts';
import type { NodeNotTestable } from '../runner/node-not-testable.ts';
import { statusOfCase } from '../runner/suite-result.ts';
import { resultWithoutRun, type TestResult } from '../runner/test-result.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import type { CheckResult, Finding } from '../../stages/result.ts';
import { featureSkip, type StageContext, type TestedProgram } from '../../stages/stage.ts';
import { guaranteesOfSpec } from '../../cluster/node-spec.ts';

const skipCauses = {
  node: 'feature',
  'disk-faults': 'machine',
  unmapped: 'machine',
  'no-evidence': 'no-evidence',
} as const;

export function checkOfCase(
  node: TestedProgram,
  { expected }: Pick<StageContext, 'expected'>,
  result: TestResult<CheckName>,
): CheckResult {
  const { name } = result.testCase;
  switch (result.outcome) {
    case 'passed':
      return { name, outcome: 'passed', examined: result.examined };
    case 'advice': {
      const [status, headline] = [statusOfCase(result), failureHeadline(result)];
      return status.outcome === 'inconclusive'
        ? { name, ...status, reason: headline }
        : { ...concludeCheck(name, { hints: 1 }), ...{ advice: headline } };
    }
    case 'failed': {
      const status = statusOfCase<'failed'>(result, failsAsExpected(expected, result));
      const { rule, seen, crash, transcript } = result;
      const details = [
        `${titleOf(result)} Expected ${result.expected}; ${seen}`,
        ...locationRows(result).map((row) => row.join(' ')),
        ...(crash?.calls ?? []),
        ...renderTranscript(transcript),
      ];
      return { name, ...status, rule, seen, details };
    }
    case 'skipped': {
      const cause = skipCauses[result.skipCause];
      const skip = cause === 'feature' ? featureSkip(node, result.skipped) : result.skipped;
      return { name, outcome: 'skipped', cause, ...skip };
    }
    case 'inconclusive':
      return { name, ...statusOfCase<'inconclusive'>(result), reason: describeInconclusive(result) };
  }
}

export function findingOfCases(
  { evidence, others, symptom, conditions = [], severity, consequence }: CaseGroup,
  screen: FailureScreen,
): Finding {
  const { testCase, rule, provenRule, location } = evidence;
  return {
    name: testCase.name,
    cases: [evidence, ...others].map((failure) => failure.testCase.name),
    symptom,
    provenRule,
    conditions,
    // A bug that needs a particular number of voters cannot show in a simulated run.
    harmlessRule: severity === 'harmless' && testCase.cluster?.voters === undefined ? rule : undefined,
    severity,
    consequence,
    location,
    screen,
  };
}

/**
 * Whether the node itself failed to start, which fails it in every stage. A node that needs its peers to start may
 * stay unready because they are fake.
 */
export function failedToStart(
  { spec }: Pick<BuiltNode, 'spec'>,
  { cause, wasOverloaded }: NodeNotTestable,
): boolean {
  if (!(cause instanceof NodeStartError)) return false;
  return cause.reason === 'exited' || (!wasOverloaded && guaranteesOfSpec(spec).startsAlone);
}

/** Returns the result of a test case that did not run, because the node could not be tested. */
export function resultNotRun<Rule extends CheckName>(
  testCase: TestCase<Rule>,
  { why: seen, wasOverloaded, output }: NodeNotTestable,
  isFailure: boolean,
): TestResult<Rule> {
  if (!isFailure)
    return resultWithoutRun(testCase, {
      outcome: 'inconclusive',
      precondition: 'n1 runs',
      seen,
      wasOverloaded,
    });
  return {
    testCase,
    ms: 0,
    transcript: [],
    outcome: 'failed',
    rule: testCase.rule,
    expected: 'n1 to start',
    seen,
    output,
    isCrash: true,
    isTimingIndependent: true,
    stepsRun: 0,
  };
}
