/** Runs a test case with each order of the inputs that race in it. */
import type { HarnessOptions } from '../harness/harness.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { runCase, type RepeatOptions } from './run-case.ts';
import type { TestResult } from './test-result.ts';

/** Begins with the order of arrival, and returns the first result that is unmet. */
export async function runInEachOrder<Rule extends CheckName>(
  testCase: TestCase<Rule>,
  options: HarnessOptions,
  repeat: RepeatOptions,
): Promise<TestResult<Rule>> {
  const first = await runCase(testCase, options, repeat);
  const { races } = testCase;
  if (first.outcome !== 'passed' || races === undefined || options.cluster.orderInputs === undefined)
    return first;
  for (const inputOrder of permutations(races)) {
    const result = await runCase(testCase, { ...options, inputOrder }, repeat);
    // In some orders, the situation of the test case does not arise.
    if (result.outcome !== 'passed' && result.outcome !== 'skipped') return result;
  }
  return first;
}

function permutations<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, at) => permutations(items.toSpliced(at, 1)).map((rest) => [item, ...rest]));
}
