/** The results of the functions that run test cases. The matchers need these classes without loading a test case. */
import { asRequired, exitCodeOf, outcomeOf, skippedChecks, type StageResult } from '../stages/result.ts';
import type { Skip } from '../support/check-outcome.ts';

type Checks = Pick<StageResult, 'checks'>;

abstract class CaseResults {
  readonly #stage: Checks;
  readonly #report: string;

  constructor(stage: Checks, report: string) {
    this.#stage = asRequired(stage);
    this.#report = report;
  }

  /**
   * `failed` if a test case or a reproducer failed unexpectedly. `inconclusive` if none failed, but the results are not
   * sufficient for a pass, as when all were skipped.
   */
  get outcome(): 'passed' | 'failed' | 'inconclusive' {
    const outcome = outcomeOf(this.#stage);
    if (outcome === 'failed') return 'failed';
    return outcome === 'passed' && exitCodeOf(this.#stage) === 0 ? 'passed' : 'inconclusive';
  }

  toString(): string {
    return this.#report;
  }

  protected skippedChecks(): readonly (Skip & { readonly name: string })[] {
    return skippedChecks(this.#stage);
  }
}

/** The results of `runConformanceTests`, for `toPassConformanceTests`. */
export class ConformanceResults extends CaseResults {
  /** The test cases that were skipped. They fail `toPassConformanceTests` only if no other test case ran. */
  get skipped(): readonly (Skip & { readonly name: string })[] {
    return this.skippedChecks().map(({ name, reason, remedy }) => ({ name, reason, remedy }));
  }
}

/** The result of `replayReproducer`, for `toPassReproducer`. */
export class ReproducerResult extends CaseResults {
  /** Why a step was skipped, if one was. The outcome is then `inconclusive`, which fails `toPassReproducer`. */
  get skipped(): Skip | undefined {
    return this.skippedChecks().map(({ reason, remedy }) => ({ reason, remedy }))[0];
  }
}
