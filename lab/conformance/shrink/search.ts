/** The types that all phases of the search for a reproducer share. */
import type { CheckName } from '../harness/outcome.ts';
import type { CaseFailure, CaseResult } from '../fixture/case-result.ts';
import type { ReproducerScript } from '../steps/steps.ts';

export interface SearchOptions {
  /** Runs a scenario against a fresh node. Must resolve promptly once `cancelled` is aborted. */
  readonly replay: (
    scenario: ReproducerScript,
    cancelled: AbortSignal,
    purpose: 'search' | 'confirm',
  ) => Promise<CaseResult<CheckName>>;
  /** A scenario reproduces the failed run if it fails any one of these checks; see `sameViolations`. */
  readonly violations: readonly CheckName[];
  /** The maximum number of replays in parallel. */
  readonly concurrency: number;
  /**
   * Stops the search, at the time limit or on Ctrl-C. After the stop, the smallest scenario found so far is
   * still replayed, to confirm that it fails reliably.
   */
  readonly stop: AbortSignal;
  /** How much time remains for confirming the smallest scenario once `stop` is aborted. Default: 30 s. */
  readonly graceMs?: number;
}

/** A scenario with the result of its latest replay. */
export interface FailingScenario {
  readonly scenario: ReproducerScript;
  readonly result: CaseFailure<CheckName>;
}

/** Returns whether the replay failed with one of the violations that the search is looking for. */
export function reproduces(
  result: CaseResult<CheckName>,
  { violations }: Pick<SearchOptions, 'violations'>,
): result is CaseFailure<CheckName> {
  return result.outcome === 'failed' && violations.includes(result.rule);
}
