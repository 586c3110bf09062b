import { expect, test } from '@jest/globals';
import { courseRubric, defaultRubric, predecessorOf, readRubric } from '../rubric/read-rubric.ts';
import { submission } from '../testdata/small-class.ts';
import { jobKey } from '../work/job.ts';
import { listJobs } from './list-jobs.ts';

// The list is walked once, so a job that came before one of its dependencies could be missed.
test.each([defaultRubric, courseRubric, predecessorOf(defaultRubric, 'deductions')])(
  'each job of rubric %# depends only on earlier ones',
  async (file) => {
    const list = listJobs(await readRubric(file), submission());
    const keys = list.map(({ job }) => jobKey(job));
    const late = list.flatMap(({ dependsOn = [] }, at) =>
      dependsOn.filter((key) => !keys.slice(0, at).includes(key)),
    );
    expect(list.some(({ dependsOn }) => dependsOn?.includes('rules'))).toBe(true);
    expect(late).toEqual([]);
  },
);
