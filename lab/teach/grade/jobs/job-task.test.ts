import { expect, test } from '@jest/globals';
import { loadPlan } from '../../../legacy/graded-plans/load-plan.ts';
import { readStarter } from '../../sources/starters.ts';
import { clusterPlan } from '../../../legacy/graded-plans/cluster-plan.ts';
import { taskOf } from './job-task.ts';
import { defaultRubric, readRubric } from '../rubric/read-rubric.ts';
import { progressWith } from '../testdata/built-in-grade.ts';
import { pass, skipped, submission } from '../testdata/small-class.ts';
import { noEvidence, type JobOutcome } from '../work/job-outcome.ts';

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
])('a starter that %s runs the whole default plan: %s', (_, isNeeded, prepare, search) => {
  const progress = progressWith(rubric, { runs: { prepare, 'membership/search': search } });
  const job = {
    kind: 'cluster',
    part: 'membership',
    search: { seeds: 20, clusterRuns: 1 },
    seed: 1,
  } as const;
  const starter = { ...submission(), manifest, directory: '' };
  const task = taskOf({ rubric, cluster: 'process', clock: 'virtual', out: '' }, starter, progress, job, '');
  const { schedule } = (isNeeded ? clusterPlan : loadPlan)({}, job.seed);
  expect(task).toMatchObject({ kind: 'plan', plan: { schedule } });
});
