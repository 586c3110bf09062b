import { allCases } from '../conformance/cases/all-cases.ts';
import { caseToJson, renderCaseList } from '../conformance/report/render-results.ts';
import { selectionNamed } from '../stages/selection/selection.ts';
import { printLine } from './log-line.ts';

/** Prints the test cases for `--list`, and returns the exit code. */
export function listCases({
  only,
  json,
}: {
  readonly only?: string | undefined;
  readonly json: boolean;
}): number {
  const cases = only === undefined ? allCases : selectionNamed(only).cases;
  printLine(json ? JSON.stringify(cases.map(caseToJson), undefined, 2) : renderCaseList(cases));
  return 0;
}
