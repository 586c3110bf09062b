import { failureLines } from '../../conformance/api/doctor.ts';
import { finalOutcome, type JobOutcome, type SubmissionProgress } from '../work/job.ts';
import type { SubmissionRecord } from '../submission/submission.ts';

/** A problem that prevents all remaining items of a submission from being run. */
export interface Obstacle {
  /** `lab` means that the submission is not at fault, and must not lose points. */
  readonly cause: 'lab' | 'node';
  readonly why: string;
  readonly details: readonly string[];
}

/** Doctor checks that every plan depends on: the nodes start, and they elect a leader. */
const vital: readonly string[] = ['starts', 'one-leader'];

export function obstacle({ manifest }: SubmissionRecord, progress: SubmissionProgress): Obstacle | undefined {
  if ('problem' in manifest) return { cause: manifest.cause ?? 'node', why: manifest.problem, details: [] };
  return inPreparing(finalOutcome(progress, 'prepare')) ?? inContract(finalOutcome(progress, 'contract'));
}

function inPreparing(outcome: JobOutcome | undefined): Obstacle | undefined {
  if (outcome?.verdict !== 'fail' && outcome?.verdict !== 'undecided') return undefined;
  const [finding] = outcome.findings;
  return {
    cause: outcome.verdict === 'undecided' ? outcome.cause : 'node',
    why: finding?.summary ?? 'the submission could not be prepared',
    details: finding?.details ?? [],
  };
}

function inContract(outcome: JobOutcome | undefined): Obstacle | undefined {
  if (outcome === undefined) return undefined;
  if (outcome.verdict !== 'examined') {
    const [finding] = outcome.verdict === 'pass' ? [] : outcome.findings;
    return { cause: 'lab', why: finding?.summary ?? 'the doctor did not finish', details: [] };
  }
  const broken = outcome.checks.find((one) => one.outcome === 'fail' && vital.includes(one.check));
  if (broken === undefined) return undefined;
  const { check, says, text, failure } = broken;
  const report = failure === undefined ? text : [`FAIL ${check}`, ...failureLines(failure, says)].join('\n');
  return {
    cause: 'node',
    why: `The doctor's check "${check}" failed, and nothing else can be tested until it passes: ${says}`,
    details: report.split('\n'),
  };
}
