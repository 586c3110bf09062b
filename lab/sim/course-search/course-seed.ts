/** Simulates one plan on a student's code in a worker thread, and reduces the run to what a search needs. */
import type { CourseProgram } from '../course/course-program.ts';
import type { CourseRunOptions } from '../course/course-run.ts';
import { simulateCourse } from '../course/simulate-course.ts';

export interface CourseTask extends Pick<CourseRunOptions, 'plan' | 'stalls' | 'ignoredRules'> {
  readonly seed: number;
  readonly program: CourseProgram;
}

export type CourseSeedResult = Awaited<ReturnType<typeof runCourseSeed>>;

export async function runCourseSeed({ seed, program, ...options }: CourseTask) {
  const { judgement, digest, virtualSeconds, blockCounts } = await simulateCourse(program, options);
  return { seed, verdict: judgement.verdict, digest, virtualSeconds, blockCounts };
}
