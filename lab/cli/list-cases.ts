import { knownCases } from '../conformance/cases/all-cases.ts';
import { caseToJson, renderCaseList } from '../conformance/report/render-results.ts';
import { expectedIn, handwrittenScenarios } from '../sim/counterexamples/handwritten.ts';
import { selectionNamed } from '../teach/stages/selection.ts';
import { printLine } from './log-line.ts';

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
  const cases = only === undefined ? knownCases : selectionNamed(only).cases;
  printLine(json ? JSON.stringify(cases.map(caseToJson), undefined, 2) : renderCaseList(cases));
  return 0;
}

function listScenarios(json: boolean): number {
  const listed = handwrittenScenarios.map(({ name, rules }) => ({ name, expected: expectedIn(name), rules }));
  const width = Math.max(...listed.map(({ name }) => name.length));
  const lines = listed.map(({ name, expected }) => `${name.padEnd(width)}  ${expected}`);
  printLine(json ? JSON.stringify(listed, undefined, 2) : lines.join('\n'));
  return 0;
}
