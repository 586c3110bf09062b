import { expect, test } from '@jest/globals';
import { defaultRubric, readRubric } from '../rubric/read-rubric.ts';
import { progressWith } from '../testdata/built-in-grade.ts';
import { pass, skipped, submission } from '../testdata/small-class.ts';
import type { JobOutcome } from '../work/job-outcome.ts';
import { listTests } from './list-tests.ts';
import { searchPlan } from './search-plans.ts';

const rubric = await readRubric(defaultRubric);
const simulated: JobOutcome = { ...pass, isSimulated: true };

test.each([
  ['has passed its search', 'load', simulated, pass],
  ['has no result from its search', 'cluster', simulated, skipped],
  ['was built as submitted', 'cluster', pass, pass],
] as const)('a starter that %s ends with the plan %s', (_, kind, prepare, search) => {
  const progress = progressWith(rubric, { runs: { prepare, 'membership/search': search } });
  const last = listTests(rubric, { submission: submission({ steps: true }), progress }).at(-1);
  expect(last).toEqual({ kind: 'plan', part: 'membership', plan: searchPlan(kind, { without: [] }, 1) });
});
