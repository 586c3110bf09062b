import { knownCases } from '../conformance/cases/all-cases.ts';
import { caseToJson, renderCaseList } from '../conformance/report/case-list.ts';
import { expectedIn, handwrittenScenarios, limitScenarios } from '../sim/counterexamples/handwritten.ts';
import { printLine } from './log-line.ts';
import { checksNamed } from '../conformance/api/catalogue.ts';
import { casesSelectedBy } from '../conformance/stages/case-suite.ts';
import type { TestCase } from '../conformance/harness/test-case.ts';

/** Prints the test cases for `--list`, and returns the exit code. */
export function listCases({
  only,
  stage,
  json,
}: {
  readonly stage?: readonly string[];
  readonly only?: string | undefined;
  readonly json: boolean;
}): number {
  if (stage?.join() === 'scenarios') return listScenarios(json);
  const cases = only === undefined ? knownCases : casesOf(only);
  printLine(json ? JSON.stringify(cases.map(caseToJson), undefined, 2) : renderCaseList(cases));
  return 0;
}

/** The names of API checks are valid in `--only`, but select no test case. */
function casesOf(only: string): TestCase[] {
  const names = only.split(',').map((name) => name.trim());
  return casesSelectedBy(names.filter((name) => checksNamed([name]).length === 0));
}

function listScenarios(json: boolean): number {
  const listed = [...handwrittenScenarios, ...limitScenarios].map(({ name, rules }) => ({
    name,
    expected: expectedIn(name),
    rules,
  }));
  const width = Math.max(...listed.map(({ name }) => name.length));
  const lines = listed.map(({ name, expected }) => `${name.padEnd(width)}  ${expected}`);
  printLine(json ? JSON.stringify(listed, undefined, 2) : lines.join('\n'));
  return 0;
}
