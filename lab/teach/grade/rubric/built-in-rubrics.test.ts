/** Checks that the built-in rubrics grade every test case once, and no earlier than students can pass it. */
import { cp, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { contractSections } from '../../../conformance/api/catalogue.ts';
import { allCases } from '../../../conformance/cases/all-cases.ts';
import {
  courseParts,
  needsDiskFaults,
  type CoursePart,
  type TestCase,
} from '../../../conformance/harness/test-case.ts';
import { courseRubric, defaultRubric, readRubric } from './read-rubric.ts';
import type { Part } from './rubric.ts';

const rubric = await readRubric(courseRubric);

const partsBefore = (name: string, { parts } = rubric): readonly Part[] =>
  parts.slice(
    0,
    parts.findIndex((part) => part.name === name),
  );
const faultsOf = (parts: readonly Part[]): string[] => {
  const kinds = parts
    .flatMap(({ items }) => items.map((item) => (item.kind === 'rules' ? item.otherwise : item)))
    .flatMap((item) => (item?.kind === 'plan' ? item.plan.schedule : []))
    .map(({ fault }) => fault.kind);
  return [...new Set(kinds)].toSorted();
};
const casesOf = (parts: readonly Part[]): readonly TestCase[] => {
  const names = parts.flatMap(({ items }) =>
    items.flatMap((item) => (item.kind === 'rules' ? item.cases : [])),
  );
  return allCases.filter(({ name }) => names.includes(name));
};

const graded = allCases.filter(({ isAdvice }) => isAdvice !== true);
const placesIn = (parts: readonly Part[]): (readonly [testCase: string, part: string])[] =>
  parts.flatMap(({ name, items }) =>
    items.flatMap((item) => (item.kind === 'rules' ? item.cases.map((each) => [each, name] as const) : [])),
  );

test('the default rubric has every test case once, in its own part', async () => {
  const places = placesIn((await readRubric(defaultRubric)).parts);
  expect(Object.fromEntries(places)).toEqual(
    Object.fromEntries(graded.map(({ name, part }) => [name, part])),
  );
  expect(places).toHaveLength(graded.length);
});

test('the course rubric has every test case of a student’s own code once', () => {
  const taught: readonly CoursePart[] = ['election', 'replication', 'persistence', 'snapshots'];
  const applicable = graded.filter(
    (testCase) => taught.includes(testCase.part) && !needsDiskFaults(testCase, true),
  );
  expect(
    placesIn(rubric.parts)
      .map(([name]) => name)
      .toSorted(),
  ).toEqual(applicable.map(({ name }) => name).toSorted());
});

test('no test case needs a restart or a feature of a later part', () => {
  const taughtIn: Partial<Record<string, CoursePart>> = {
    disk: 'persistence',
    idempotency: 'exactly-once',
    snapshot: 'snapshots',
  };
  const early = graded.filter((testCase) =>
    [...(testCase.needs ?? []), ...(needsDiskFaults(testCase) ? ['disk'] : [])].some(
      (need) => courseParts.indexOf(taughtIn[need] ?? 'membership') > courseParts.indexOf(testCase.part),
    ),
  );
  expect(early).toEqual([]);
});

test('before 3B nothing has to be committed', () => {
  const cases = casesOf(partsBefore('3b'));
  expect(cases.length).toBeGreaterThan(5);
  expect(cases.filter(({ withoutWrites }) => withoutWrites !== true)).toEqual([]);
});

test('before 3C no server is stopped', () => {
  const parts = partsBefore('3c');
  expect(casesOf(parts).filter(({ cluster }) => cluster?.powerCuts === true)).toEqual([]);
  expect(faultsOf(parts)).toEqual(['partition', 'pause']);
});

test('no plan of the default rubric restarts a node before the part persistence', async () => {
  const parts = partsBefore('persistence', await readRubric(defaultRubric));
  expect(faultsOf(parts)).toEqual(['latency', 'partition', 'pause']);
});

test('the default rubric has every section of the contract once', async () => {
  const items = (await readRubric(defaultRubric)).parts.flatMap((part) => part.items);
  const sections = items.flatMap((item) => (item.kind === 'contract' ? item.sections : []));
  expect(sections.toSorted()).toEqual(contractSections.toSorted());
});

test.each([defaultRubric, courseRubric])('deleting later parts changes no earlier one (%#)', async (file) => {
  await using copy = await mkdtempDisposable(join(tmpdir(), 'raft-lab-rubric-'));
  await cp(dirname(file), copy.path, { recursive: true });
  const trimmed = join(copy.path, 'trimmed.yaml');
  const [head, ...texts] = (await readFile(file, 'utf8')).split(/^(?= {2}- name: )/m);
  const { parts } = await readRubric(file);
  for (let kept = 1; kept < parts.length; kept += 1) {
    await writeFile(trimmed, [head, ...texts.slice(0, kept)].join(''));
    // The rules of a deleted part go to the first part that tests them.
    const expected = parts
      .slice(0, kept)
      .map((part) => ({ ...part, rules: expect.arrayContaining([...(part.rules ?? [])]) }));
    expect((await readRubric(trimmed)).parts).toEqual(expected);
  }
});

test('before 3D nothing is compacted', () => {
  const needs = casesOf(partsBefore('3d')).flatMap((testCase) => testCase.needs ?? []);
  expect(needs).toEqual([]);
});
