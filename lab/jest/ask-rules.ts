/** The rules of Raft within a test: one real node is asked each of them, while the lab plays its peers. */
import type { Skip } from '../support/check-outcome.ts';
import { chooseNode, requireReadable } from '../course/choose-node.ts';
import { usage } from '../support/lab-error.ts';
import { exitCodeOf } from '../conformance/runner/suite-result.ts';
import type { TestResult } from '../conformance/runner/test-result.ts';
import { toStoredCaseResult, type StoredCaseResult } from '../conformance/runner/stored-result.ts';
import { NodeNotTestable } from '../conformance/runner/learn-from.ts';
import { testNode, clusterKindForSuite } from '../conformance/runner/test-node.ts';
import type { LoneNode } from '../conformance/runner/lone-nodes.ts';
import { selectCases } from '../conformance/cases/all-cases.ts';
import { renderSuiteResult, renderNotTestable, renderSkipped } from '../conformance/report/render-results.ts';
import { choiceFrom, type NodeSettings } from './settings.ts';
import { outOfTime } from './test-time.ts';

export interface ConformanceSettings extends Pick<
  NodeSettings,
  'cluster' | 'command' | 'course' | 'hint' | 'image' | 'mutant' | 'adapter' | 'speaks' | 'env'
> {
  /** A section of the paper ("5.4"), a rule or a question by its name. All of them by default. */
  readonly only?: string;
}

/** A node's answers, for `toPassConformanceTests`. */
export class ConformanceResults {
  readonly #answers: readonly StoredCaseResult[];
  readonly #exitCode: 0 | 1 | 3;
  readonly #report: string;

  constructor(answers: readonly StoredCaseResult[], exitCode: 0 | 1 | 3, report: string) {
    this.#answers = answers;
    this.#exitCode = exitCode;
    this.#report = report;
  }

  /** `failed` if a test case failed, and `inconclusive` if none failed but the suite did not pass either. */
  get outcome(): 'passed' | 'failed' | 'inconclusive' {
    return ({ 0: 'passed', 1: 'failed', 3: 'inconclusive' } as const)[this.#exitCode];
  }

  /** @deprecated Use `outcome`. */
  get verdict(): 'kept' | 'broken' | 'undecided' {
    return ({ 0: 'kept', 1: 'broken', 3: 'undecided' } as const)[this.#exitCode];
  }

  /** The test cases that did not run. They fail `toPassConformanceTests` only if no other one ran. */
  get skipped(): readonly (Skip & { readonly name: string })[] {
    return this.#answers.flatMap((answer) =>
      answer.outcome === 'not-asked' ? { name: answer.question.name, ...answer.skipped } : [],
    );
  }

  toString(): string {
    return this.#report;
  }
}

/** Asks the node, which has to list the feature `rpc` (docs/rpc.md). Takes half a minute for all rules. */
export async function runConformanceTests({
  only,
  ...settings
}: ConformanceSettings = {}): Promise<ConformanceResults> {
  const questions = selectCases(only);
  const answers: TestResult[] = [];
  await withLoneNode(settings, async (node, signal) => {
    for await (const answer of testNode(node, { cases: questions, signal })) answers.push(answer);
  });
  // Jest prints nothing for a test that passes.
  for (const paragraph of renderSkipped(answers)) process.stderr.write(`runConformanceTests: ${paragraph}\n`);
  return new ConformanceResults(
    answers.map(toStoredCaseResult),
    exitCodeOf(answers),
    renderSuiteResult(answers, 'npx raft-lab rules'),
  );
}

/** Builds the node for `work`, in which the lab plays its peers. The signal ends it before Jest ends the test. */
export async function withLoneNode<Result>(
  { env = {}, ...node }: Omit<ConformanceSettings, 'only'>,
  work: (node: LoneNode, signal: AbortSignal) => Promise<Result>,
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
