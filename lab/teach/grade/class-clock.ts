/** Determines whether a class is graded in virtual or in real time. */
import { usage } from '../../support/lab-error.ts';
import { gradedSoFar, type ClassRubricOptions } from './class-rubric.ts';
import { dependsOnClock } from './submission/submission.ts';
import type { GradedClass } from './work/journal-lines.ts';
import type { GradingClock } from './work/task.ts';

/**
 * Returns the clock with which grading into `out` began, so that late submissions and resumed jobs are graded
 * like the others. A new class gets the `wanted` clock, which is virtual by default.
 * @throws LabError `usage` if `wanted` would change the clock of a class
 */
export async function classClock(
  wanted: GradingClock | undefined,
  { out, submissions, logLine }: ClassRubricOptions & Pick<GradedClass, 'submissions'>,
): Promise<GradingClock> {
  const { outline, jobs } = await gradedSoFar(out);
  const clock = outline?.clock ?? 'virtual';
  if (jobs.length === 0) return wanted ?? clock;
  if (!submissions.some(dependsOnClock)) return clock;
  if (wanted !== undefined && wanted !== clock)
    throw usage(
      `${out} was graded in ${clock} time. To grade the class in ${wanted} time, choose a new --out.`,
    );
  if (wanted === undefined && clock === 'real')
    logLine(`Continuing in real time, in which ${out} was graded. A new --out would use virtual time.`);
  return clock;
}
