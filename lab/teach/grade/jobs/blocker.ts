import { essentialChecks } from '../rubric-tests/list-tests.ts';
import { failureLines } from '../../../conformance/api/failure.ts';
import { finalOutcome, type SubmissionProgress } from '../work/job.ts';
import { isMachineFault, type JobOutcome } from '../work/job-outcome.ts';
import type { SubmissionRecord } from '../submission/submission.ts';

/**
 * A problem, such as a failed build, that prevents all remaining rubric items of a submission from running.
 */
export interface Blocker {
  /** `lab` means that the submission is not at fault, and must not lose points. */
  readonly cause: 'lab' | 'node';
  readonly why: string;
  readonly details: readonly string[];
}

export function findBlocker(
  { manifest }: SubmissionRecord,
  progress: SubmissionProgress,
): Blocker | undefined {
  if ('problem' in manifest) return { cause: manifest.cause ?? 'node', why: manifest.problem, details: [] };
  const machineFault = [...progress.keys()].map((job) => finalOutcome(progress, job)).find(isMachineFault);
  return (
    blockerOf(machineFault ?? finalOutcome(progress, 'prepare')) ??
    contractBlocker(finalOutcome(progress, 'contract') ?? finalOutcome(progress, 'counterexamples'))
  );
}

function blockerOf(outcome: JobOutcome | undefined): Blocker | undefined {
  if (outcome?.verdict !== 'fail' && outcome?.verdict !== 'undecided') return undefined;
  const [finding] = outcome.findings;
  return {
    cause: outcome.verdict === 'undecided' ? outcome.cause : 'node',
    why: finding?.summary ?? 'the submission could not be prepared',
    details: finding?.details ?? [],
  };
}

function contractBlocker(outcome: JobOutcome | undefined): Blocker | undefined {
  if (outcome === undefined) return undefined;
  if (outcome.verdict !== 'examined') {
    const [finding] = outcome.verdict === 'pass' ? [] : outcome.findings;
    return { cause: 'lab', why: finding?.summary ?? 'the API checks did not finish', details: [] };
  }
  const broken = outcome.checks.find(
    (result) => result.outcome === 'fail' && essentialChecks.includes(result.check),
  );
  if (broken === undefined) return undefined;
  const { check, says, text, failure } = broken;
  const report = failure === undefined ? text : [`FAIL ${check}`, ...failureLines(failure, says)].join('\n');
  return {
    cause: 'node',
    why: `The API check "${check}" failed, and nothing else can be tested until it passes: ${says}`,
    details: report.split('\n'),
  };
}
