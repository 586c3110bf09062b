/** Groups failed test cases, and chooses the one that shows each finding best. */
import { groupFailures, type Failure } from '../../check/rules/group-failures.ts';
import { failureOfCase, type Setting } from './severity.ts';
import { failedCases } from './suite-result.ts';
import type { FailedResult, TestResult } from './test-result.ts';

/** The failed test cases of one finding. */
export interface CaseGroup extends Failure {
  readonly evidence: FailedResult;
  /** The test cases that failed under the same rule or at the same line. */
  readonly others: readonly FailedResult[];
}

export function findingsOf(
  results: readonly TestResult[],
  setting: Setting = 'general',
): readonly CaseGroup[] {
  const failures = failedCases(results).map((evidence) => ({
    ...failureOfCase(evidence, setting),
    evidence,
  }));
  const clearestFirst = [...Map.groupBy(failures, ({ symptom }) => symptom).values()].flatMap((ofRule) =>
    ofRule.toSorted((a, b) => compareClarity(a.evidence, b.evidence)),
  );
  return groupFailures(clearestFirst).map(([first, ...others]) => ({
    ...first,
    others: others.map(({ evidence }) => evidence),
  }));
}

/** Returns what a test case involves besides elections and replication. */
function conditionsOf({ testCase, transcript, hasRestarted }: FailedResult): readonly string[] {
  const { needs = [], cluster, failsDisk } = testCase;
  const hasSnapshot = needs.includes('snapshot') || transcript.some(({ topic }) => topic === 'snapshot');
  return [
    ...needs,
    ...(hasSnapshot ? ['snapshot'] : []),
    ...(hasRestarted === true || failsDisk === true ? ['disk'] : []),
    ...(cluster?.voters === undefined ? [] : [`${cluster.voters} voters`]),
  ];
}

/**
 * A failure with a source line is the best evidence, and then a test case that targets the violated rule. After that,
 * the fewer conditions and messages a test case involves, the better.
 */
function compareClarity(failure: FailedResult, other: FailedResult): number {
  const costsOf = (each: FailedResult): number[] => [
    Number(each.location === undefined),
    Number(each.rule !== each.testCase.rule),
    new Set(conditionsOf(each)).size,
    each.transcript.length,
  ];
  const otherCosts = costsOf(other);
  const differences = costsOf(failure).map((cost, at) => cost - (otherCosts[at] ?? 0));
  return differences.find((difference) => difference !== 0) ?? 0;
}
