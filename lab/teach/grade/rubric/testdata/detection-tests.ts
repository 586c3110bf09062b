import { expect, test } from '@jest/globals';
import { casesWithoutCrashPoints } from '../../../../conformance/cases/all-cases.ts';
import { impactOf } from '../../../../conformance/runner/severity.ts';
import { failedCases } from '../../../../conformance/runner/suite-result.ts';
import { withVariants } from '../../../../sim/reference/changed-node.ts';
import { runCasesInVirtualTime } from '../../../../sim/conformance.ts';
import type { ChangedNode } from '../../../../sim/reference/world.ts';
import { mutantNamed } from '../../../../support/mutants.ts';
import type { variants } from '../../../../support/variants.ts';
import { gradeWith, lossesOf } from '../../testdata/built-in-grade.ts';
import { storedCase } from '../../testdata/stored-case.ts';
import { defaultRubric, readRubric } from '../read-rubric.ts';

export const rubric = await readRubric(defaultRubric);

/** Grades the simulated test cases alone: crash points, plans and the contract count as passed. */
async function simulatedGrade(mutant: ChangedNode) {
  const results = await runCasesInVirtualTime({ seed: 1, mutant, cases: casesWithoutCrashPoints });
  const grade = gradeWith(rubric, { cases: results.map((result) => storedCase(result)) });
  return {
    grade,
    hasFailed: failedCases(results).some((result) => impactOf(result, 'general').severity !== 'harmless'),
  };
}

export function testGrades(mutantNames: readonly string[], someVariants: typeof variants): void {
  test.each(mutantNames)(
    'the mutant %s loses points exactly if it fails a test case harmfully',
    async (name) => {
      const { grade, hasFailed } = await simulatedGrade(mutantNamed(name));
      expect(grade.earned < grade.maximum).toBe(hasFailed);
    },
  );

  test.each(someVariants)('the variant $name earns all points', async ({ name }) => {
    expect(lossesOf((await simulatedGrade(withVariants([name]))).grade)).toEqual({});
  });
}
