import { describe, expect, test } from '@jest/globals';
import { seededRandom, type Random } from '@raft-lab/workloads';
import { severities, type Severity } from '../../../../check/rules/impacts.ts';
import { raftRuleNames } from '../../../../check/rules/rules.ts';
import { reviewedGrade } from '../../review/reviewed-grade.ts';
import { chosenRubric } from '../../rubric/chosen-rubric.ts';
import { caseNamesOf, type Rubric } from '../../rubric/rubric.ts';
import { passed, progressWith, type Results } from '../../testdata/built-in-grade.ts';
import { pass, submission } from '../../testdata/small-class.ts';
import { jobKey } from '../../work/job.ts';
import type { JobCheck, JobFinding, JobOutcome } from '../../work/job-outcome.ts';
import { requiredJobs } from '../../testdata/due-jobs.ts';

export const { rubric: general } = await chosenRubric({});
export const { rubric: steps } = await chosenRubric({ step: '1,2,3,4,5,6' });
const { rubric: builtIn } = await chosenRubric({ part: '3a,3b,3c,3d' });
/** As an earlier class stored it, so its items decide the score. See `counterexample-results.test.ts` for scenarios. */
export const course: Rubric = {
  ...builtIn,
  parts: builtIn.parts.map(({ scenarios: _, ...part }) => part),
};
export const withTests: Rubric = {
  ...course,
  skeleton: 'digest',
  parts: course.parts.map((part) => ({ ...part, courseTests: [1, 2, 3].map((n) => `${part.name}-${n}`) })),
};
const testNames = withTests.parts.flatMap(({ courseTests = [] }) => courseTests);

/** `cases` may also name tests of the course. */
export function graded(rubric: Rubric, results: Results) {
  if (rubric.title !== course.title)
    return { submission: submission(), progress: progressWith(rubric, results) };
  const checks = testNames.map((name) => results.cases?.find(({ check }) => check === name) ?? passed(name));
  const runs: Results['runs'] = {
    prepare: { ...pass, isSimulated: true },
    'skeleton-tests': { verdict: 'examined', checks, features: [] },
    ...results.runs,
  };
  return { submission: submission({ course: '.' }), progress: progressWith(rubric, { ...results, runs }) };
}

export function gradeWith(rubric: Rubric, results: Results) {
  const { submission: student, progress } = graded(rubric, results);
  return reviewedGrade({ rubric, cluster: 'process' }, student, progress);
}
export const failing = (name: string, severity: Severity, rule?: string): JobCheck => ({
  ...passed(name),
  outcome: 'fail',
  diagnosis: { rule, severity },
});
export const failedRun = (...findings: Partial<JobFinding>[]): JobOutcome => ({
  verdict: 'fail',
  findings: findings.map((finding) => ({ property: 'messages', summary: '', details: [], ...finding })),
  remarks: [],
});

export function describeRubrics(seeds: readonly number[]): void {
  describe.each(Object.entries({ general, steps, course, withTests }))('with the rubric %s', (_, rubric) => {
    const checks = [...caseNamesOf(rubric), ...(rubric === withTests ? testNames : [])];
    const runs = requiredJobs(rubric, graded(rubric, {}))
      .filter((job) => 'part' in job)
      .map(jobKey);

    function withFailure(results: Results, name: string, severity: Severity, random: Random): Results {
      const rule = random.chance(1 / 4) ? undefined : random.pick(raftRuleNames);
      return runs.includes(name)
        ? { ...results, runs: { ...results.runs, [name]: failedRun({ severity, violated: rule }) } }
        : { ...results, cases: [...(results.cases ?? []), failing(name, severity, rule)] };
    }

    test(`a further failure raises no part, with the seeds ${seeds.join(', ')}`, () => {
      for (const seed of seeds) {
        const random = seededRandom(seed);
        let results: Results = {};
        let before = gradeWith(rubric, results);
        expect(before.earned).toBe(before.points);
        const all = [...checks, ...runs];
        for (const name of random.sample(all, all.length)) {
          results = withFailure(results, name, random.pick(severities), random);
          const after = gradeWith(rubric, results);
          const { parts } = before;
          expect(after.parts.filter(({ earned }, at) => earned > (parts[at]?.earned ?? 0))).toEqual([]);
          before = after;
        }
        expect(before.earned).toBeLessThan(0.7 * before.points);
      }
    });

    test('any one failure costs points, unless it is harmless', () => {
      const random = seededRandom(1);
      for (const severity of severities) {
        const wrong = [...checks, ...runs].filter((name) => {
          const { earned, points } = gradeWith(rubric, withFailure({}, name, severity, random));
          return (earned === points) !== (severity === 'harmless');
        });
        expect(wrong).toEqual([]);
      }
    });

    test('no rule belongs to two parts', () => {
      const rules = rubric.parts.flatMap((part) => part.rules ?? []);
      expect(rules).toEqual([...new Set(rules)]);
      expect(rules.length).toBeGreaterThan(raftRuleNames.length / 2);
    });
  });
}
