/** Decides which parts, items and searches of a rubric with caps apply to a submission. */
import { hasScenariosThroughout } from '../rubric/counterexample-names.ts';
import { hasCheckpoints, type Item, type Part, type Rubric } from '../rubric/rubric.ts';
import { isAttempted, isCourse, isLabNode, type SubmissionRecord } from '../submission/submission.ts';
import { searchJobs, type SubmissionProgress } from '../work/job.ts';
import { missingFeatures } from './item-jobs.ts';

export interface Graded {
  readonly submission: SubmissionRecord;
  readonly progress: SubmissionProgress;
}

/** The HTTP API of a raft.go is the lab's own code, and its checks need real time. They count only if a part has nothing else. */
export function gradedItems({ items, points }: Part, submission: SubmissionRecord): readonly Item[] {
  const others = items.filter(({ kind }) => kind !== 'contract');
  return points !== undefined && isCourse(submission) && others.length > 0 ? others : items;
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

/**
 * A search exercises all parts up to its own. So it is that of the last part before the first that is not attempted.
 * Each lab of the tutorial has its own.
 */
export function searchJobsOf(rubric: Rubric, graded: Graded): ReturnType<typeof searchJobs> {
  const { submission } = graded;
  if (isGradedByHarm(rubric, graded)) return [];
  const gap = rubric.parts.findIndex((part) => !isAttempted(submission, part));
  const parts = implementedParts(rubric, graded).filter(
    (each) => each.search && (gap < 0 || rubric.parts.indexOf(each) < gap),
  );
  const isVirtual = isSimulated(graded.progress);
  // A raft.go has no server and no files of its own, which a real cluster would test.
  return parts
    .slice(hasCheckpoints(rubric) ? 0 : -1)
    .flatMap(searchJobs)
    .filter(({ kind }) =>
      kind === 'search' ? isVirtual || isLabNode(submission) : !(isVirtual && isCourse(submission)),
    );
}
