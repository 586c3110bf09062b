/** Runs the Raft conformance tests from a user's test, against one real node with simulated peers. */
import type { Skip } from '../support/check-outcome.ts';
import { chooseNode, requireReadable } from '../course/choose-node.ts';
import { usage } from '../support/lab-error.ts';
import { exitCodeOf } from '../conformance/runner/suite-result.ts';
import type { TestResult } from '../conformance/runner/test-result.ts';
import { toStoredCaseResult, type StoredCaseResult } from '../conformance/runner/stored-result.ts';
import { NodeNotTestable } from '../conformance/runner/node-not-testable.ts';
import { testNode, clusterKindForSuite } from '../conformance/runner/test-node.ts';
import type { SingleNode } from '../conformance/runner/node-launcher.ts';
import { selectCases } from '../conformance/cases/all-cases.ts';
import { renderSuiteResult, renderNotTestable, renderSkipped } from '../conformance/report/render-results.ts';
import { choiceFrom, type NodeSettings } from './settings.ts';
import { outOfTime } from './test-time.ts';
import { readExpectedFailures } from '../conformance/expected/read-file.ts';
import { compareSuite } from '../conformance/runner/expected-results.ts';
import { printComparison } from './print-comparison.ts';

export interface ConformanceSettings extends Pick<
  NodeSettings,
  | 'cluster'
  | 'command'
  | 'course'
  | 'hint'
  | 'image'
  | 'mutant'
  | 'variant'
  | 'adapter'
  | 'speaks'
  | 'env'
  | 'expectedFailures'
> {
  /** Runs only one section of the Raft paper ("5.4"), one Raft rule or one test case. By default, all run. */
  readonly only?: string;
  /** Tries every crash point (docs/crash-points.md), instead of the few that are most likely to fail. */
  readonly thorough?: boolean;
}

/** The results of `runConformanceTests`, for `toPassConformanceTests`. */
export class ConformanceResults {
  readonly #results: readonly StoredCaseResult[];
  readonly #exitCode: 0 | 1 | 3;
  readonly #report: string;

  constructor(results: readonly StoredCaseResult[], exitCode: 0 | 1 | 3, report: string) {
    this.#results = results;
    this.#exitCode = exitCode;
    this.#report = report;
  }

  /**
   * The suite's result. It is `failed` if a test case failed unexpectedly, and `inconclusive` if none failed but the
   * results are not sufficient for a pass.
   */
  get outcome(): 'passed' | 'failed' | 'inconclusive' {
    return ({ 0: 'passed', 1: 'failed', 3: 'inconclusive' } as const)[this.#exitCode];
  }

  /** @deprecated Use `outcome`. */
  get verdict(): 'kept' | 'broken' | 'undecided' {
    return ({ 0: 'kept', 1: 'broken', 3: 'undecided' } as const)[this.#exitCode];
  }

  /** The test cases that were skipped. They fail `toPassConformanceTests` only if no other test case ran. */
  get skipped(): readonly (Skip & { readonly name: string })[] {
    return this.#results.flatMap((caseResult) =>
      caseResult.outcome === 'not-asked' ? { name: caseResult.question.name, ...caseResult.skipped } : [],
    );
  }

  toString(): string {
    return this.#report;
  }
}

/**
 * Runs the conformance tests against the node, which must list the feature `rpc` (docs/rpc.md). The whole
 * suite takes about a minute.
 */
export async function runConformanceTests({
  only,
  thorough: isThorough,
  ...settings
}: ConformanceSettings = {}): Promise<ConformanceResults> {
  const cases = selectCases(only);
  const expected = await readExpectedFailures(settings.expectedFailures);
  const results: TestResult[] = [];
  await withNode(settings, async (node, signal) => {
    for await (const caseResult of testNode(node, { cases, signal, expected, isThorough }))
      results.push(caseResult);
  });
  // Print the skipped test cases, because a test runner shows no message for a passing test.
  for (const paragraph of renderSkipped(results)) process.stderr.write(`runConformanceTests: ${paragraph}\n`);
  const comparison = compareSuite(expected, results);
  printComparison(comparison);
  return new ConformanceResults(
    results.map(toStoredCaseResult),
    comparison?.exitCode ?? exitCodeOf(results),
    renderSuiteResult(results, 'npx raft-lab rules', comparison),
  );
}

/**
 * Builds the node and passes it to `work`, with a signal that aborts shortly before the test times out.
 */
export async function withNode<Result>(
  { env = {}, ...node }: Omit<ConformanceSettings, 'only'>,
  work: (node: SingleNode, signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  using time = outOfTime();
  const choice = choiceFrom({ ...node, cluster: clusterKindForSuite(node.image, node.cluster) });
  const chosen = await chooseNode(choice, (line) => process.stderr.write(`${line}\n`));
  requireReadable(chosen);
  try {
    const result = await work({ ...chosen, env }, time.signal);
    time.signal.throwIfAborted();
    return result;
  } catch (error) {
    throw error instanceof NodeNotTestable ? usage(renderNotTestable(error)) : error;
  }
}
