/** Decides which conformance test cases each item of a rubric file grades. */
import { allCases, selectCases } from '../../../conformance/cases/all-cases.ts';
import type { HandwrittenCase, TestCase } from '../../../conformance/harness/test-case.ts';
import type { RubricFile } from './rubric-file.ts';

type FilePart = RubricFile['parts'][number];
type FileItem = FilePart['items'][number];

export function casesOfItem(parts: readonly FilePart[], part: FilePart, item: FileItem): string[] {
  const selectors = selectorsOf(item);
  if (part.covers === undefined) return namesOf(selectors.flatMap(selectCases));
  const others = item.rules === 'rest' ? part.items.flatMap(selectorsOf) : undefined;
  const selected = (others ?? selectors).flatMap(selectCases);
  const cases = allCases
    .filter((testCase) => parts.find((each) => isCovered(testCase, each)) === part)
    .filter((testCase) => selected.includes(testCase) === (others === undefined));
  return namesOf(cases);
}

function selectorsOf({ rules }: FileItem): readonly string[] {
  return Array.isArray(rules) ? rules.map(String) : [];
}

function isCovered(testCase: HandwrittenCase, { covers = [], without = [] }: FilePart): boolean {
  const needs = [
    ...(testCase.needs ?? []),
    ...(testCase.withoutWrites === true ? [] : ['writes']),
    ...(testCase.failsDisk === true ? ['disk-faults'] : []),
  ];
  return covers.includes(testCase.part) && !without.some((need) => needs.includes(need));
}

function namesOf(cases: readonly TestCase[]): string[] {
  return [...new Set(cases.filter(({ isAdvice }) => isAdvice !== true).map(({ name }) => name))];
}
