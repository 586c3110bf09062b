/** Reduces a run of the search to plain data, which a worker thread can send back. */
import { isFailure } from '../../check/check-result.ts';
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import type { Comparison } from '../../check/expected/expected-failures.ts';
import type { PropertyResult } from '../../check/property.ts';
import type { Judgement, OverallVerdict } from '../../check/verdict.ts';
import type { SimulatedRun, SimulationRequest, Simulator } from './simulator.ts';

export interface SearchTask extends Omit<SimulationRequest, 'signal'>, Pick<Simulator, 'program'> {
  readonly seed: number;
}

/** The verdict of a run on any host, without the expected failures. */
export interface SeedVerdict {
  readonly seed: number;
  readonly verdict: OverallVerdict;
  /** Why the run did not pass. */
  readonly doubt: string | undefined;
  /** The properties that failed. */
  readonly failed: readonly PropertyResult[];
  /** The expected failures that occurred. */
  readonly expected: Comparison['expected'];
  readonly hasExceededLimit?: true;
}

export type SeedResult = SeedVerdict & Pick<SimulatedRun, 'digest' | 'blockCounts' | 'work'>;

export function seedResult({ judgement, digest, blockCounts, limit, work = 0 }: SimulatedRun): SeedResult {
  return {
    ...seedVerdict(reportedJudgement(judgement)),
    digest,
    work,
    ...(limit && { hasExceededLimit: true }),
    ...(blockCounts && { blockCounts }),
  };
}

export function seedVerdict({ facts, verdict, properties, comparison }: Judgement): SeedVerdict {
  const open = properties.filter((property) => property.outcome !== 'passed');
  // If the lab has failed, the other checks lack evidence for that reason.
  const cause = (verdict === 'error' ? open.find(({ concern }) => concern === 'lab') : undefined) ?? open[0];
  return {
    seed: facts.plan.seed,
    verdict,
    doubt: verdict === 'pass' ? undefined : (cause?.evidence[0]?.summary ?? verdict),
    failed: open.filter(isFailure),
    expected: comparison?.expected ?? [],
  };
}
