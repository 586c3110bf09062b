/** Works out from a submission's jobs whether it was graded in virtual or in real time. */
import type { SubmissionProgress } from '../work/job.ts';
import type { JobOutcome } from '../work/job-outcome.ts';

export interface GradeClock {
  /** The versions of Go that compiled the simulated code. Empty if everything ran in real time. */
  readonly simulatedWith: readonly string[];
  /** The jobs that should have run in virtual time but did not. If `prepare` is one of them, no job did. */
  readonly fallbacks: readonly { readonly job: string; readonly why: string }[];
}

/** The build decides the clock of a starter. Returns undefined unless it has passed. */
export function starterClockOf(
  progress: SubmissionProgress,
): Pick<JobOutcome, 'isSimulated' | 'whyRealTime'> | undefined {
  const build = progress.get('prepare')?.outcome;
  return build?.verdict === 'pass'
    ? { isSimulated: build.isSimulated, whyRealTime: build.whyRealTime }
    : undefined;
}

/** Returns undefined if no plan or test case has run yet. The contract is always checked in real time. */
export function clockOf(progress: SubmissionProgress): GradeClock | undefined {
  if (
    [...progress.keys()].every((job) =>
      ['prepare', 'contract', 'course-tests', 'skeleton-tests'].includes(job),
    )
  )
    return undefined;
  const outcomes = [...progress].map(([job, { outcome }]) => ({ job, ...outcome }));
  return {
    simulatedWith: [...new Set(outcomes.flatMap(({ simulatedWith }) => simulatedWith ?? []))].toSorted(),
    fallbacks: outcomes.flatMap(({ job, whyRealTime: why }) => (why === undefined ? [] : { job, why })),
  };
}
