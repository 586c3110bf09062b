import { expect, test } from '@jest/globals';
import { readStarter } from '../../prepare/starters.ts';
import { defaultRubric, readRubric } from '../rubric/read-rubric.ts';
import { progressWith } from '../testdata/built-in-grade.ts';
import { pass, skipped, submission } from '../testdata/small-class.ts';
import { noEvidence, type JobOutcome } from '../work/job.ts';
import { requiredJobs } from './required-jobs.ts';

const rubric = await readRubric(defaultRubric);
const { manifest } = await readStarter('python');
const inPlumbing: JobOutcome = {
  verdict: 'pass',
  ...noEvidence,
  isSimulated: true,
  plumbing: { manifest, edited: [] },
};

test.each([
  ['has passed its search', false, inPlumbing, pass],
  ['has no result from its search', true, inPlumbing, skipped],
  ['was built as submitted', true, pass, pass],
])('a starter that %s needs a real cluster: %s', (_, isNeeded, prepare, search) => {
  const progress = progressWith(rubric, { runs: { prepare, 'membership/search': search } });
  const jobs = requiredJobs(rubric, { submission: { ...submission(), manifest }, progress });
  expect(jobs.some(({ kind }) => kind === 'cluster')).toBe(isNeeded);
});
