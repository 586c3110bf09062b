import type { Comparison } from '../../check/expected/expected-failures.ts';
import type { PropertyResult } from '../../check/property.ts';
import type { Judgement, OverallVerdict } from '../../check/verdict.ts';
import { isFailure, type CheckResult } from '../../check/check-result.ts';
import { untestedIn } from '../../check/untested.ts';

/** What a run has not tested, and the properties that it could not check. */
export interface Gaps {
  readonly topics: readonly string[];
  readonly properties: readonly CheckResult<'skipped'>[];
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
  readonly gaps?: Gaps;
  readonly hasExceededLimit?: true;
}

export function seedVerdict(judgement: Judgement): SeedVerdict {
  const { facts, verdict, properties, comparison, notJudged } = judgement;
  const open = properties.filter((property) => property.outcome !== 'passed');
  // If the lab has failed, the other checks lack evidence for that reason.
  const cause = (verdict === 'error' ? open.find(({ concern }) => concern === 'lab') : undefined) ?? open[0];
  return {
    seed: facts.plan.seed,
    verdict,
    doubt: verdict === 'pass' ? undefined : (cause?.evidence[0]?.summary ?? verdict),
    failed: open.filter(isFailure),
    expected: comparison?.expected ?? [],
    gaps: { topics: untestedIn(judgement).map(({ en }) => en), properties: notJudged },
  };
}
