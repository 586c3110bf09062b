/** Replays a reproducer from a user's test, as a regression test for a bug that was found earlier. */
import type { Skip } from '../support/check-outcome.ts';
import { replayReproducer as replayAgainst } from '../conformance/reproducer/replay.ts';
import { renderReplay, renderSteps, replayFailure } from '../conformance/report/render-reproducer.ts';
import { readReproducer, type Reproducer } from '../conformance/reproducer/reproducer.ts';
import type { CheckName } from '../conformance/harness/outcome.ts';
import type { TestResult } from '../conformance/runner/test-result.ts';
import { withNode, type ConformanceSettings } from './run-conformance-tests.ts';
import { readExpectedFailures } from '../conformance/expected/read-file.ts';
import { compareReplays, failsAsExpected } from '../conformance/runner/expected-results.ts';
import { renderFailure } from '../results/report/render-failure.ts';
import { printComparison } from './print-comparison.ts';

/** The result of `replayReproducer`, for `toPassReproducer`. */
export class ReproducerResult {
  readonly #test: Reproducer;
  readonly #result: TestResult<CheckName>;
  readonly #isExpected: boolean;

  constructor(test: Reproducer, result: TestResult<CheckName>, isExpected = false) {
    this.#test = test;
    this.#result = result;
    this.#isExpected = isExpected;
  }

  /** `failed` if the node has a bug that is not expected, and `inconclusive` if the steps could not be run. */
  get outcome(): 'passed' | 'failed' | 'inconclusive' {
    if (this.#isExpected) return 'passed';
    const { outcome } = this.#result;
    return outcome === 'skipped' ? 'inconclusive' : outcome;
  }

  /** @deprecated Use `outcome`. */
  get verdict(): 'kept' | 'broken' | 'undecided' {
    return ({ passed: 'kept', failed: 'broken', inconclusive: 'undecided' } as const)[this.outcome];
  }

  /**
   * Why a step was skipped, if one was. The outcome is then `inconclusive`, which fails `toPassReproducer`.
   */
  get skipped(): Skip | undefined {
    return this.#result.outcome === 'skipped' ? this.#result.skipped : undefined;
  }

  toString(): string {
    const failure = this.#isExpected ? undefined : replayFailure(this.#test, this.#result);
    if (failure !== undefined) return renderFailure(failure);
    return `${renderSteps(this.#test)}\n${renderReplay(this.#result, this.#result.ms, this.#isExpected)}`;
  }
}

/**
 * Replays a file from `raft-lab shrink` against the node, which must list the feature `rpc` (docs/rpc.md).
 * @throws LabError `usage` if the file is invalid or the node does not start
 */
export async function replayReproducer(
  file: string,
  settings: Omit<ConformanceSettings, 'only'> = {},
): Promise<ReproducerResult> {
  const test = await readReproducer(file);
  const expected = await readExpectedFailures(settings.expectedFailures);
  const result = await withNode(settings, (node, signal) => replayAgainst(test, node, { signal, expected }));
  printComparison(compareReplays(expected, [result]));
  return new ReproducerResult(test, result, failsAsExpected(expected, result));
}
