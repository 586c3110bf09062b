/** Decides when a grade is so low that the course's own tests should give a second opinion. */
import { implementedParts } from '../rubric-tests/graded-parts.ts';
import { letterOf } from '../rubric/chosen-rubric.ts';
import type { Rubric } from '../rubric/rubric.ts';
import { gradeOf, type Grade, type PartGrade } from '../score/grade.ts';
import { isCourse, type SubmissionRecord } from '../submission/submission.ts';
import { finalOutcome, type Job, type SubmissionProgress } from '../work/job.ts';

/** The second opinion takes minutes, so only a submission that has lost most of its points gets it. */
const lowShare = 0.5;

export function isVeryLow(grade: Grade): boolean {
  const maximum = attemptedParts(grade).reduce((sum, part) => sum + part.maximum, 0);
  return grade.finished && grade.earned < lowShare * maximum;
}

/** Returns the job that runs the course's tests, if the grade needs it and it has no outcome yet. */
export function courseTestsJob(
  rubric: Rubric,
  submission: SubmissionRecord,
  progress: SubmissionProgress,
): Job | undefined {
  if (
    !isCourse(submission) ||
    rubric.service !== undefined ||
    finalOutcome(progress, 'course-tests') !== undefined
  )
    return undefined;
  const grade = gradeOf(rubric, submission, progress);
  if (rubric.skeleton !== undefined)
    return grade.blocker?.cause === 'node' && !progress.has('skeleton-tests')
      ? {
          kind: 'skeleton-tests',
          tests: implementedParts(rubric, { submission, progress }).flatMap((part) => part.courseTests ?? []),
        }
      : undefined;
  return isVeryLow(grade) ? { kind: 'course-tests', pattern: testPattern(grade) } : undefined;
}

/**
 * MIT's tests end with their part, such as `3B` (`2B` before 2024). If the rubric names its parts in that way, the
 * tests of other parts are left out, because the student need not have implemented them.
 */
function testPattern(grade: Grade): string | undefined {
  const letters = attemptedParts(grade).map(({ name }) => letterOf(name));
  return letters.includes(undefined) ? undefined : `[23][${letters.join('')}]`;
}

function attemptedParts({ parts }: Grade): PartGrade[] {
  return parts.filter(({ items }) =>
    items.some(({ status }) => status.state !== 'not-attempted' && status.state !== 'unsupported'),
  );
}
