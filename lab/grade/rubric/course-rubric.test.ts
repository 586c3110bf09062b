/** Checks that each part of the rubric for MIT's course tests only what students have implemented by then. */
import { expect, test } from '@jest/globals';
import { allCases } from '../../conformance/cases/all-cases.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { courseRubric, readRubric } from './read-rubric.ts';
import type { Part } from './rubric.ts';

const rubric = await readRubric(courseRubric);

const partsBefore = (name: string): readonly Part[] =>
  rubric.parts.slice(
    0,
    rubric.parts.findIndex((part) => part.name === name),
  );
const casesOf = (parts: readonly Part[]): readonly TestCase[] => {
  const names = parts.flatMap(({ items }) =>
    items.flatMap((item) => (item.kind === 'rules' ? item.questions : [])),
  );
  return allCases.filter(({ name }) => names.includes(name));
};

test('before 3B nothing has to be committed', () => {
  const cases = casesOf(partsBefore('3b'));
  expect(cases.length).toBeGreaterThan(5);
  expect(cases.filter(({ withoutWrites }) => withoutWrites !== true)).toEqual([]);
});

test('before 3C no server is stopped', () => {
  const parts = partsBefore('3c');
  expect(casesOf(parts).filter(({ cluster }) => cluster?.powerCuts === true)).toEqual([]);
  const plans = parts.flatMap(({ items }) =>
    items.flatMap((item) => {
      if (item.kind === 'plan') return [item.plan];
      return item.kind === 'rules' && item.otherwise !== undefined ? [item.otherwise.plan] : [];
    }),
  );
  const faults = plans.flatMap(({ schedule }) => schedule.map(({ fault }) => fault.kind));
  expect([...new Set(faults)].toSorted()).toEqual(['partition', 'pause']);
});

test('before 3D nothing is compacted', () => {
  const needs = casesOf(partsBefore('3d')).flatMap((testCase) => testCase.needs ?? []);
  expect(needs).toEqual([]);
});
