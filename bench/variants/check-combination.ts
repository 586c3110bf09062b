/**
 * Runs conformance test cases and one seed of the search against one combination of variants, in virtual time. The
 * node is correct, so every failure is a false accusation. Each is reduced to the variants that cause it.
 */
import { failedCheck, type CheckResult, type Outcome } from '../../lab/check/check-result.ts';
import { allCases } from '../../lab/conformance/cases/all-cases.ts';
import type { CheckName } from '../../lab/conformance/harness/outcome.ts';
import { NodeNotTestable } from '../../lab/conformance/fixture/node-not-testable.ts';
import { runCasesOn } from '../../lab/conformance/fixture/case-batches.ts';
import type { CaseResult } from '../../lab/conformance/fixture/case-result.ts';
import { CaseFixture } from '../../lab/conformance/fixture/case-fixture.ts';
import { violationOf } from '../../lab/sim/simulator/shrink-plan.ts';
import { searchPlan } from '../../lab/formats/plan/generate/plan-shape.ts';
import { failureToExplain } from '../../lab/explain/story/build-story.ts';
import { shrinkList } from '../../lab/search/shrinker.ts';
import { withVariants } from '../../lab/sim/reference/changed-node.ts';
import { simulatedSingleNode } from '../../lab/sim/conformance.ts';
import { searchSetup } from '../../lab/sim/sim-plan.ts';
import { simulateReference } from '../../lab/sim/sim-run.ts';
import { referencePlanLimits } from '../../lab/sim/simulator/reference-simulator.ts';
import type { ChangedNode } from '../../lab/sim/reference/world.ts';
import { asOneCheck } from '../../lab/stages/findings.ts';

/** The name under which a seed of the search is listed among the test cases. */
export const searchCaseName = 'search';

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

/** Advice is no accusation. */
export type CaseOutcome = Outcome | 'advice';

export interface CombinationResult {
  readonly seed: number;
  readonly outcomes: readonly (readonly [testCase: string, outcome: CaseOutcome])[];
  readonly accusations: readonly Accusation[];
}

type Trial = Omit<CombinationTask, 'known'>;

/** @param nodeWith builds the node for a set of variants. A test passes one that has a bug. */
export async function checkCombination(
  { known, ...trial }: CombinationTask,
  nodeWith: (variants: readonly string[]) => ChangedNode = withVariants,
): Promise<CombinationResult> {
  const run = (some: Trial): ReturnType<typeof runCases> => runCases(some, nodeWith(some.variants));
  const results = await run(trial);
  const accusations: Accusation[] = [];
  for (const failure of results.filter((result) => result.outcome === 'failed')) {
    const earlier = known.find(
      ({ testCase, rule, variants }) =>
        testCase === failure.name &&
        rule === failure.rule &&
        variants.every((name) => trial.variants.includes(name)),
    );
    accusations.push(earlier ?? (await reduce(trial, failure, run)));
  }
  return {
    seed: trial.seed,
    outcomes: results.map(({ name, outcome, advice }) => [name, advice === undefined ? outcome : 'advice']),
    accusations,
  };
}

/** Removes ever smaller groups of variants, for as long as the test case still fails on the same rule. */
async function reduce(
  trial: Trial,
  { name: testCase, rule = '', seen }: CheckResult<'failed'>,
  run: (trial: Trial) => ReturnType<typeof runCases>,
): Promise<Accusation> {
  const fails = async (smaller: Trial): Promise<boolean> =>
    (await run(smaller)).some(
      (result) => result.outcome === 'failed' && result.name === testCase && result.rule === rule,
    );
  const failsAlone = await fails({ ...trial, cases: [testCase] });
  const cases = failsAlone ? [testCase] : trial.cases;
  const variants = await shrinkList(trial.variants, (rest) => fails({ ...trial, cases, variants: rest }));
  return { testCase, rule, seen, seed: trial.seed, variants, failsAlone };
}

async function runCases(
  { seed, cases }: Trial,
  mutant: ChangedNode,
): Promise<readonly (CheckResult | CaseResult<CheckName>)[]> {
  const target = { open: simulatedSingleNode({ seed, mutant }) };
  const handwritten = allCases.filter(({ name }) => cases.includes(name));
  const results: CaseResult<CheckName>[] = [];
  try {
    if (handwritten.length > 0) {
      await using fixture = new CaseFixture(target);
      await runCasesOn(fixture, handwritten, { onResult: (result) => results.push(result) });
    }
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    // To refuse to test a correct node is an accusation too.
    const testCase = cases.find((name) => results.every((result) => result.name !== name)) ?? searchCaseName;
    return [...results, { ...failedCheck(testCase, 'liveness', error.message), rule: 'not-testable' }];
  }
  return [...results, ...(cases.includes(searchCaseName) ? [await runSearch(seed, mutant)] : [])];
}

async function runSearch(seed: number, node: ChangedNode): Promise<CheckResult> {
  const setup = searchSetup(searchPlan(referencePlanLimits(seed), seed));
  const { judgement } = await simulateReference(node, setup, { stopsAtExit: true });
  const check = asOneCheck(searchCaseName, judgement.properties);
  if (check.outcome !== 'failed') return check;
  const seen = failureToExplain(judgement.properties)?.evidence[0]?.summary ?? '';
  return { ...check, rule: violationOf(judgement) ?? '', seen };
}
