/** Test fixture: grades a node that passes every test of a rubric, except for the given results. */
import { catalogue } from '../../../conformance/api/catalogue.ts';
import { features } from '../../../formats/plan/features.ts';
import { caseNamesOf, type Rubric } from '../rubric/rubric.ts';
import { gradeOf, type Grade } from '../score/grade.ts';
import type { SubmissionProgress } from '../work/job.ts';
import type { JobCheck, JobOutcome } from '../work/job-outcome.ts';
import { jobContents } from '../work/journal.ts';
import { pass, progress, submission } from './small-class.ts';

export interface Results {
  /** Of several results for one test case, the first counts. */
  readonly cases?: readonly JobCheck[];
  readonly contract?: readonly JobCheck[];
  /** By job key. */
  readonly runs?: Readonly<Record<string, JobOutcome>>;
  readonly lacks?: readonly string[];
}

export const passed = (check: string): JobCheck => ({
  check,
  section: check,
  says: '',
  outcome: 'pass',
  text: '',
});

export function progressWith(
  rubric: Rubric,
  { cases = [], contract = [], runs, lacks = [] }: Results,
): SubmissionProgress {
  const checks = caseNamesOf(rubric).map((name) => cases.find(({ check }) => check === name) ?? passed(name));
  return progress({
    ...Object.fromEntries([...jobContents(rubric).keys()].map((job) => [job, pass])),
    contract: {
      verdict: 'examined',
      checks: [...catalogue.map(({ name, section }) => ({ ...passed(name), section })), ...contract],
      features: features.filter((feature) => !lacks.includes(feature)),
    },
    rules: { verdict: 'examined', checks: lacks.includes('rpc') ? [] : checks, features: [] },
    ...runs,
  });
}

export function gradeWith(rubric: Rubric, results: Results): Grade {
  return gradeOf(rubric, submission(), progressWith(rubric, results));
}

/** Returns the points that were not earned, by `part/item`. */
export function lossesOf({ parts }: Grade): Record<string, number> {
  const losses = parts.flatMap((part) =>
    part.items.map(({ name, points, earned }) => [`${part.name}/${name}`, points - earned] as const),
  );
  return Object.fromEntries(losses.filter(([, points]) => points > 0));
}
