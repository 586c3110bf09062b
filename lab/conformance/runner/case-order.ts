/** Decides which test case runs next. The order affects only how soon a suite fails or ends. */
import type { Batch } from '../../stages/checks/run-checks.ts';
import type { TestCase } from '../harness/test-case.ts';
import listedDurations from './case-durations.json' with { type: 'json' };

/**
 * How many seconds each test case takes with the reference node in virtual time. `lab/sim/conformance.test.ts`
 * fails if an entry is missing or far off, and `make golden` rewrites the file.
 */
export const caseDurations: Readonly<Record<string, number>> = listedDurations;

/** The estimate for a crash-point test case, which cannot be simulated. It starts the node up to seven times. */
const unlistedSeconds = 8;

const secondsOf = ({ name }: TestCase): number => caseDurations[name] ?? unlistedSeconds;

/**
 * Orders test cases for the lanes that run them.
 *
 * 1. The first test case is not moved. In the full suite, it checks that the node can commit writes at all, so
 *    its failure explains many later results.
 * 2. The cheapest test case of each rule follows, because most bugs fail several test cases of their rule.
 * 3. Two lanes in three then take the longest test cases, so that none of those is left for the end. The third
 *    takes the shortest, which check the most per second.
 *
 * Test cases of similar length are grouped by their settings, so that a lane can mostly keep its cluster. A
 * single lane takes equally long in any order, so its test cases are only grouped.
 */
export function orderCases(
  cases: readonly TestCase[],
  lanes: number,
): Required<Pick<Batch<TestCase, unknown>, 'checks' | 'takesLast'>> {
  const first = new Set([...cases.slice(0, 1), ...(lanes > 1 ? cheapestOfEachRule(cases) : [])]);
  const magnitudeOf = (testCase: TestCase): number =>
    lanes > 1 ? Math.round(Math.log2(secondsOf(testCase))) : 0;
  const longestFirst = cases
    .filter((testCase) => !first.has(testCase))
    .toSorted((a, b) => magnitudeOf(b) - magnitudeOf(a) || settingsOf(a).localeCompare(settingsOf(b)));
  return {
    checks: [...first, ...longestFirst],
    takesLast: (lane, left) => lane % 3 === 2 && left.length <= longestFirst.length,
  };
}

/** Keeps the order of the rules, which puts causes before their consequences. Advice cannot fail a node. */
function cheapestOfEachRule(cases: readonly TestCase[]): TestCase[] {
  const binding = cases.filter(({ isAdvice }) => isAdvice !== true);
  return [...Map.groupBy(binding, ({ rule }) => rule).values()].map((ofRule) =>
    ofRule.reduce((cheapest, each) => (secondsOf(each) < secondsOf(cheapest) ? each : cheapest)),
  );
}

function settingsOf({ cluster = {} }: TestCase): string {
  return JSON.stringify(cluster);
}
