import { hash } from 'node:crypto';
import type { GradedClass } from './journal-lines.ts';
import { formerDigest } from '../rubric/former-digest.ts';
import { questionsOf, type Rubric } from '../rubric/rubric.ts';
import { jobKey, type Job } from './job.ts';
import type { Circumstances } from './journal.ts';

/**
 * A digest of the content of each job, by the job's key. So a change of the rubric repeats only the jobs that
 * it concerns, and none after a change of points or words.
 */
export function jobContents({ parts, buildSeconds }: Rubric): ReadonlyMap<string, string> {
  const contents = new Map<string, string>();
  const add = (job: Job, content: unknown): void =>
    void contents.set(jobKey(job), hash('sha256', JSON.stringify(content)).slice(0, 16));
  add({ kind: 'prepare' }, buildSeconds);
  add({ kind: 'contract' }, 'contract');
  const questions = questionsOf({ parts });
  if (questions.length > 0) add({ kind: 'rules' }, questions);
  for (const { name, judgedBy, items } of parts)
    for (const item of items) {
      const planned = item.kind === 'rules' ? item.otherwise : item;
      if (planned?.kind !== 'plan') continue;
      for (const seed of planned.seeds)
        add({ kind: 'plan', part: name, item: item.name, seed }, [planned.plan, judgedBy, seed]);
    }
  return contents;
}

/** The circumstances by which a journal tells which of its jobs count for a class. */
export function circumstancesOf({ cluster, rubric }: Omit<GradedClass, 'submissions'>): Circumstances {
  return { cluster, jobs: jobContents(rubric), formerRubric: formerDigest(rubric) };
}
