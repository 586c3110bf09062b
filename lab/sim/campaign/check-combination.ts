/**
 * Runs conformance test cases and one seed of the search against one combination of variants, in virtual time. The
 * node is correct, so every failure is a false accusation. Each is reduced to the variants that cause it.
 */
import { allCases } from '../../conformance/cases/all-cases.ts';
import type { CheckName } from '../../conformance/harness/outcome.ts';
import { NodeNotTestable } from '../../conformance/runner/node-not-testable.ts';
import { runSuite } from '../../conformance/runner/run-suite.ts';
import { isDeviation, type TestResult } from '../../conformance/runner/test-result.ts';
import { TestRunner } from '../../conformance/runner/test-runner.ts';
import { violationOf } from '../simulator/shrink-plan.ts';
import { searchPlan } from '../../formats/plan/generate/plan-shape.ts';
import { failureToExplain } from '../../explain/story/build-story.ts';
import { shrinkList } from '../../search/shrinker.ts';
import { withVariants } from '../reference/changed-node.ts';
import { simulatedSingleNode } from '../conformance.ts';
import { searchSetup } from '../sim-plan.ts';
import { simulateReference } from '../sim-run.ts';
import { referencePlanLimits } from '../simulator/reference-simulator.ts';
import type { ChangedNode } from '../reference/world.ts';

/** The name under which a seed of the search is listed among the test cases. */
export const searchCaseName = 'simulation';

export interface CombinationTask {
  readonly seed: number;
  readonly variants: readonly string[];
  /** The names of the test cases to run. */
  readonly cases: readonly string[];
  /** Accusations that were reduced earlier. A failure that one of them explains is not reduced again. */
  readonly known: readonly Accusation[];
}

export interface Accusation {
  readonly testCase: string;
  readonly rule: string;
  readonly seen: string;
  readonly seed: number;
  /** Without any one of these variants, the test case does not fail. */
  readonly variants: readonly string[];
  /** Whether the test case also fails if no other runs before it. Earlier ones change the random timing. */
  readonly failsAlone: boolean;
}

/** `hint` is the failure of a test case that checks only a recommendation. It is no accusation. */
/** `sim-variants.json` calls advice a hint. */
export type CaseOutcome = Exclude<TestResult['outcome'], 'advice'> | 'hint';

export interface CombinationResult {
  readonly seed: number;
  readonly outcomes: readonly (readonly [testCase: string, outcome: CaseOutcome])[];
  readonly accusations: readonly Accusation[];
}

type Trial = Omit<CombinationTask, 'known'>;

interface CaseResult extends Pick<Accusation, 'testCase' | 'rule' | 'seen'> {
  readonly outcome: CaseOutcome;
}

/** @param nodeWith builds the node for a set of variants. A test passes one that has a bug. */
export async function checkCombination(
  { known, ...trial }: CombinationTask,
  nodeWith: (variants: readonly string[]) => ChangedNode = withVariants,
): Promise<CombinationResult> {
  const run = (some: Trial): Promise<readonly CaseResult[]> => runCases(some, nodeWith(some.variants));
  const results = await run(trial);
  const accusations: Accusation[] = [];
  for (const failure of results.filter(({ outcome }) => outcome === 'failed')) {
    const earlier = known.find(
      ({ testCase, rule, variants }) =>
        testCase === failure.testCase &&
        rule === failure.rule &&
        variants.every((name) => trial.variants.includes(name)),
    );
    accusations.push(earlier ?? (await reduce(trial, failure, run)));
  }
  return {
    seed: trial.seed,
    outcomes: results.map(({ testCase, outcome }) => [testCase, outcome]),
    accusations,
  };
}

/** Removes ever smaller groups of variants, for as long as the test case still fails on the same rule. */
async function reduce(
  trial: Trial,
  { testCase, rule, seen }: CaseResult,
  run: (trial: Trial) => Promise<readonly CaseResult[]>,
): Promise<Accusation> {
  const fails = async (smaller: Trial): Promise<boolean> =>
    (await run(smaller)).some(
      (result) => result.outcome === 'failed' && result.testCase === testCase && result.rule === rule,
    );
  const failsAlone = await fails({ ...trial, cases: [testCase] });
  const cases = failsAlone ? [testCase] : trial.cases;
  const variants = await shrinkList(trial.variants, (rest) => fails({ ...trial, cases, variants: rest }));
  return { testCase, rule, seen, seed: trial.seed, variants, failsAlone };
}

async function runCases({ seed, cases }: Trial, mutant: ChangedNode): Promise<readonly CaseResult[]> {
  const target = { open: simulatedSingleNode({ seed, mutant }) };
  const handwritten = allCases.filter(({ name }) => cases.includes(name));
  const results: TestResult<CheckName>[] = [];
  try {
    if (handwritten.length > 0) {
      await using runner = new TestRunner(target);
      for await (const result of runSuite(runner, handwritten)) results.push(result);
    }
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    // To refuse to test a correct node is an accusation too.
    const testCase =
      cases.find((name) => results.every((result) => result.testCase.name !== name)) ?? searchCaseName;
    return [
      ...results.map(summarize),
      { testCase, outcome: 'failed', rule: 'not-testable', seen: error.message },
    ];
  }
  return [
    ...results.map(summarize),
    ...(cases.includes(searchCaseName) ? [await runSearch(seed, mutant)] : []),
  ];
}

async function runSearch(seed: number, node: ChangedNode): Promise<CaseResult> {
  const setup = searchSetup(searchPlan(referencePlanLimits(seed), seed));
  const { judgement } = await simulateReference(node, setup, { stopsAtExit: true });
  const outcomes = {
    pass: 'passed',
    fail: 'failed',
    undecided: 'inconclusive',
    error: 'inconclusive',
  } as const;
  return {
    testCase: searchCaseName,
    outcome: outcomes[judgement.verdict],
    rule: violationOf(judgement) ?? '',
    seen: failureToExplain(judgement.properties)?.evidence[0]?.summary ?? '',
  };
}

function summarize(result: TestResult<CheckName>): CaseResult {
  const testCase = result.testCase.name;
  if (!isDeviation(result)) return { testCase, outcome: result.outcome, rule: '', seen: '' };
  return {
    testCase,
    outcome: result.outcome === 'advice' ? 'hint' : 'failed',
    rule: result.rule,
    seen: result.seen,
  };
}
