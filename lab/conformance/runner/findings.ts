/** Groups failed test cases, and chooses the one that shows each finding best. */
import { groupFailures, type RatedFailure } from '../../check/rules/group-failures.ts';
import { raftRuleNames } from '../../check/rules/rules.ts';
import { extendedCases } from '../cases/all-cases.ts';
import { failureOfCase, type Setting } from './severity.ts';
import { failedCases } from './suite-result.ts';
import type { FailedResult, TestResult } from './test-result.ts';

/** The failed test cases of one finding. */
export interface CaseGroup extends RatedFailure {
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
    conditions: conditionsOf(evidence),
    evidence,
  }));
  const ofRules = [...Map.groupBy(failures, ({ symptom }) => symptom).values()];
  const clearestFirst = sortedBy(ofRules, ruleCosts).flatMap((ofRule) => sortedBy(ofRule, caseCosts));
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

type Evidence = Pick<CaseGroup, 'evidence'>;

const isIncidental = ({ evidence }: Evidence): boolean => evidence.rule !== evidence.testCase.rule;
const countConditions = ({ evidence }: Evidence): number => new Set(conditionsOf(evidence)).size;

/**
 * The rule that fails under the fewest conditions comes first, and then the one that fails the most test cases of other
 * rules: the shared invariants found those failures, and name a rule more precisely than a test case does.
 */
function ruleCosts(failures: readonly Evidence[]): number[] {
  return [
    Math.min(...failures.map(countConditions)),
    -failures.filter(isIncidental).length,
    raftRuleNames.findIndex((rule) => rule === failures[0]?.evidence.rule),
  ];
}

/** The best evidence has a source line, targets and proves its rule, is no variation, and has few conditions and messages. */
function caseCosts(failure: Evidence): number[] {
  const { location, provenRule, transcript, testCase } = failure.evidence;
  return [
    Number(location === undefined),
    Number(isIncidental(failure)),
    Number(provenRule === undefined),
    Number(extendedCases.some(({ name }) => name === testCase.name)),
    countConditions(failure),
    transcript.length,
  ];
}

/** Sorts by the first cost that differs. */
function sortedBy<Item>(items: readonly Item[], costsOf: (item: Item) => number[]): Item[] {
  return items.toSorted((a, b) => {
    const others = costsOf(b);
    return (
      costsOf(a)
        .map((cost, at) => cost - (others[at] ?? 0))
        .find((difference) => difference !== 0) ?? 0
    );
  });
}
