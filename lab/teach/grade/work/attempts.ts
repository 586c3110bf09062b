/** Combines several attempts at one grading job into the job's final outcome, without side effects. */
import { jobAttemptsMax } from '../../../support/overload.ts';
import type { JobProgress } from './job.ts';
import type { JobCheck, JobOutcome } from './job-outcome.ts';

type Attempt = Pick<JobProgress, 'outcome' | 'ms' | 'widening'>;

/**
 * A node loses a job's points after this many runs in which it made too little progress. One run is not
 * enough, because a correct node can be slow by chance.
 */
const nodeInconclusiveMin = 2;

/** @param attempts at least one, in chronological order */
export function progressAfter(attempts: readonly Attempt[]): JobProgress {
  const outcomes = attempts.map(({ outcome }) => outcome);
  const inconclusive = outcomes.filter((outcome) => outcome.verdict === 'undecided');
  const { lab = [], node = [] } = Object.groupBy(inconclusive, ({ cause }) => cause);
  const decisive = outcomes.reduce(decisiveOutcome);
  const attributed = (node.length < nodeInconclusiveMin ? lab : node).at(-1) ?? decisive;
  return {
    outcome: decisive.verdict === 'undecided' ? attributed : decisive,
    settled: decisive.verdict !== 'undecided' || inconclusive.length >= jobAttemptsMax,
    attempts: attempts.length,
    ms: attempts.reduce((sum, { ms }) => sum + ms, 0),
    widening: Math.max(1, ...attempts.map(({ widening }) => widening)),
  };
}

/**
 * Returns which of two outcomes of a job counts. A failure outranks a pass, and a pass outranks an
 * inconclusive or skipped result. On a tie, the later outcome counts. Lists of checks are merged check by
 * check.
 */
export function decisiveOutcome(earlier: JobOutcome, later: JobOutcome): JobOutcome {
  if (earlier.verdict !== 'examined' || later.verdict !== 'examined')
    return weights[earlier.verdict] > weights[later.verdict] ? earlier : later;
  const checks = new Map<string, JobCheck>();
  for (const check of [...earlier.checks, ...later.checks]) {
    const before = checks.get(check.check);
    if (before === undefined || weightOf(check) >= weightOf(before)) checks.set(check.check, check);
  }
  const features = [...new Set([...earlier.features, ...later.features])];
  return { ...earlier, ...later, checks: [...checks.values()], features };
}

/** A failure is evidence that no later pass undoes, and any result outweighs none. */
const weights = { undecided: 0, skipped: 0, pass: 1, examined: 1, fail: 2 };

function weightOf(check: JobCheck): number {
  return isOpen(check) ? 0 : { 'not-tried': 1, pass: 2, fail: 3 }[check.outcome];
}

/** Returns whether the lab or its machine prevented the check from reaching a result. */
export function isOpen({ cause, skipped }: JobCheck): boolean {
  return cause === 'lab' || (skipped !== undefined && cause !== 'unmapped');
}
