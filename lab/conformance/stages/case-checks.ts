/** The checks and findings of a stage that runs test cases or reproducers. */
import { failedCheck, lacksFeature, type CheckResult } from '../../check/check-result.ts';
import { NodeStartError } from '../../cluster/cluster.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { locationRows, titleOf } from '../report/describe-failure.ts';
import { renderTranscript } from '../report/transcript-lines.ts';
import { failsAsExpected } from '../runner/expected-results.ts';
import type { CaseGroup } from '../runner/findings.ts';
import type { NodeNotTestable } from '../runner/node-not-testable.ts';
import { asCheck, preconditionNotMet, resultWithoutRun, type TestResult } from '../runner/test-result.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import type { Finding } from '../../stages/result.ts';
import { featureSkip, type StageContext, type TestedProgram } from '../../stages/stage.ts';
import { guaranteesOfSpec } from '../../cluster/node-spec.ts';

/** Adds what only the stage knows: whether a failure is expected, its text for JUnit, and a remedy that suits the node. */
export function checkOfCase(
  node: TestedProgram,
  { expected }: Pick<StageContext, 'expected'>,
  result: TestResult<CheckName>,
): CheckResult {
  if (result.outcome === 'skipped' && lacksFeature(result))
    return { ...result, ...featureSkip(node, result) };
  if (result.outcome !== 'failed') return asCheck(result);
  const summary = `${titleOf(result)} Expected ${result.expected}; ${result.seen}`;
  const details = [
    ...locationRows(result).map((row) => row.join(' ')),
    ...(result.crash?.calls ?? []),
    ...renderTranscript(result.transcript),
  ];
  const [first, ...others] = result.evidence;
  const evidence = [{ events: [], ...first, summary, details }, ...others];
  return { ...result, evidence, isExpected: failsAsExpected(expected, result) };
}

export function findingOfCases(
  { evidence, others, symptom, conditions = [], severity, consequence }: CaseGroup,
  screen: FailureScreen,
): Finding {
  const { testCase, rule, provenRule, location } = evidence;
  return {
    name: testCase.name,
    cases: [evidence, ...others].map((failure) => failure.name),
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
  if (!isFailure) return resultWithoutRun(testCase, preconditionNotMet('n1 runs', seen, wasOverloaded));
  return {
    ...failedCheck(testCase.name, 'safety', seen),
    testCase,
    ms: 0,
    transcript: [],
    rule: testCase.rule,
    expected: 'n1 to start',
    output,
    isCrash: true,
    isTimingIndependent: true,
    stepsRun: 0,
  };
}
