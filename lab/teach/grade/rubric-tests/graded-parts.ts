/** Decides which parts and items of a rubric apply to a submission. */
import { hasScenariosThroughout } from '../rubric/counterexample-names.ts';
import type { Item, Part, Rubric } from '../rubric/rubric.ts';
import { isAttempted, isCourse, type SubmissionRecord } from '../submission/submission.ts';
import type { SubmissionProgress } from '../work/job.ts';
import { missingFeatures } from './item-tests.ts';

export interface Graded {
  readonly submission: SubmissionRecord;
  readonly progress: SubmissionProgress;
}

/** The HTTP API of a raft.go is the lab's own code, and its checks need real time. They count only if a part has nothing else. */
export function gradedItems({ items }: Part, submission: SubmissionRecord): readonly Item[] {
  const others = items.filter(({ kind }) => kind !== 'contract');
  return isCourse(submission) && others.length > 0 ? others : items;
}

export function implementedParts({ parts }: Rubric, { submission, progress }: Graded): Part[] {
  return parts.filter(
    (part) => isAttempted(submission, part) && missingFeatures(part, progress).length === 0,
  );
}

export const isSimulated = (progress: SubmissionProgress): boolean =>
  progress.get('prepare')?.outcome.isSimulated === true;

/** Whether only the course's tests and counterexamples count. Call this once the submission is built. */
export function isGradedByHarm(rubric: Rubric, graded: Graded): boolean {
  return isCourse(graded.submission) && isSimulated(graded.progress) && hasScenariosThroughout(rubric);
}
