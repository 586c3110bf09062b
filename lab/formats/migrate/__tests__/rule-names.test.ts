/**
 * Users select test cases by rule name, with `--only` or in a grading rubric. Checks that each rule name
 * still selects the test cases that it selected in earlier releases.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { selectCases } from '../../../conformance/cases/all-cases.ts';

// Commit 6d462f2c is the first release that had conformance test cases.
const casesByRule = JSON.parse(
  readFileSync(join(import.meta.dirname, '../testdata/6d462f2c/cases-by-rule.json'), 'utf8'),
) as Record<string, string[]>;

test('each rule selects every test case that it selected in 6d462f2c', () => {
  const lost = Object.entries(casesByRule).flatMap(([rule, cases]) => {
    const selected = selectCases(rule).map(({ name }) => name);
    return cases.filter((name) => !selected.includes(name)).map((name) => `${rule}: ${name}`);
  });
  expect(Object.values(casesByRule).flat()).toHaveLength(151);
  expect(lost).toEqual([]);
});
