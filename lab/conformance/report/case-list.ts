/** Formats test cases for `--list`. */
import { describeReports } from '../../check/rules/bug-reports.ts';
import type { TestCase } from '../harness/test-case.ts';

/** Lists the test cases with their sources and related bug reports. */
export function renderCaseList(testCases: readonly TestCase[]): string {
  return testCases
    .flatMap(({ name, source, says: description, reports = [] }) => [
      `${name}: ${description} (${source})`,
      ...(reports.length > 0 ? [`    ${describeReports(reports)}`] : []),
    ])
    .join('\n');
}

export function caseToJson(testCase: TestCase): object {
  const { name, rule, source, says, reports = [], isAdvice = false } = testCase;
  return { name, rule, source, says, reports, isAdvice };
}
