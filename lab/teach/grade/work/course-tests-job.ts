/** Runs the course's tests that came with a submission, as a second opinion on a very low grade. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { courseTestsStage } from '../../stages/course-tests-stage.ts';
import { makeFoldersWritable } from '../../../support/make-folder.ts';
import { copySources } from '../submission/copy-submission.ts';
import { failedOutcome, noEvidence, type JobOutcome } from './job-outcome.ts';
import { goImage } from './node-under-test.ts';
import type { Task, TaskFolders } from './task.ts';

/** A tester that needs real time takes about seven minutes. */
const timeMs = 15 * 60_000;

export async function runCourseTests(
  { submission: { manifest }, cluster, pattern }: Extract<Task, { kind: 'course-tests' }>,
  { source, copy }: TaskFolders,
  signal: AbortSignal,
): Promise<JobOutcome> {
  if ('problem' in manifest || manifest.course === undefined) throw new TypeError('this is not course code');
  // In the built copy, the bridge has replaced the course's tester.
  const top = `${copy}.tests`;
  try {
    await copySources(source, top);
    const isolation = { top, cluster, image: manifest.buildImage ?? goImage };
    const { evidence, summary } = await courseTestsStage(
      { course: join(top, manifest.course) },
      { signal, stopsAtFailure: true },
      { stalls: false, seeds: 1, pattern, timeMs, isolation },
    );
    if (evidence.outcome === 'passed') return { verdict: 'pass', ...noEvidence };
    if (evidence.outcome === 'failed') return failedOutcome('course-tests', summary);
    const skipped = { reason: summary, remedy: "For a second opinion, run the course's tests yourself." };
    return { verdict: 'skipped', skipped, ...noEvidence };
  } finally {
    await makeFoldersWritable(top);
    await rm(top, { recursive: true, force: true });
  }
}
