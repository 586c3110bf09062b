import { failureLines } from '../../conformance/api/doctor.ts';
import { finalOutcome, type JobOutcome, type SubmissionProgress } from '../work/job.ts';
import type { SubmissionRecord } from '../submission/submission.ts';

/** The obstacle to everything that is not graded yet. */
export interface Obstacle {
  /** `lab`: nobody's points may depend on it. */
  readonly cause: 'lab' | 'node';
  readonly why: string;
  readonly details: readonly string[];
}

/** Checks of the doctor without which no plan can earn anything: nobody comes up, or nobody leads. */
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
    why: finding?.summary ?? 'it could not be prepared',
    details: finding?.details ?? [],
  };
}

function inContract(outcome: JobOutcome | undefined): Obstacle | undefined {
  if (outcome === undefined) return undefined;
  if (outcome.verdict !== 'examined') {
    const [finding] = outcome.verdict === 'pass' ? [] : outcome.findings;
    return { cause: 'lab', why: finding?.summary ?? 'the doctor did not come to an end', details: [] };
  }
  const broken = outcome.checks.find((one) => one.outcome === 'fail' && vital.includes(one.check));
  if (broken === undefined) return undefined;
  const { check, says, text, failure } = broken;
  const report = failure === undefined ? text : [`FAIL ${check}`, ...failureLines(failure, says)].join('\n');
  return {
    cause: 'node',
    why: `The doctor's check "${check}" failed, and nothing else can be tried before it holds: ${says}`,
    details: report.split('\n'),
  };
}
