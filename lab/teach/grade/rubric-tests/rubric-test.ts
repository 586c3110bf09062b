/** A test of a rubric. It is plain data with everything that decides its result: names, seeds, budgets and plans. */
import type { Feature } from '../../../formats/plan/features.ts';
import type { Plan } from '../../../formats/plan/plan.ts';
import type { Aim } from '../../../sim/counterexamples/aimed-search.ts';
import type { PartSearch } from '../rubric/rubric.ts';

export interface Checkpoints {
  /** Set if the rubric consists of checkpoints: the id of the first step that lists each check. */
  readonly steps?: Readonly<Record<string, string>>;
}

/** Checks of the stage `api`. */
export interface ContractTest extends Checkpoints {
  readonly kind: 'contract';
  readonly checks: readonly string[];
}

/** Conformance test cases. */
export interface RulesTest extends Checkpoints {
  readonly kind: 'rules';
  readonly cases: readonly string[];
  /** The features that the node lists. */
  readonly features?: readonly Feature[];
  /** Set if no score depends on the results. What the simulator leaves open then stays open. */
  readonly isFeedback?: true;
}

/** The stage `search`, in virtual time. */
export interface SearchTest {
  readonly kind: 'search';
  readonly part: string;
  readonly search: PartSearch;
  /** The rules that the node violates without harm. The search goes on past them. */
  readonly ignoredRules: readonly string[];
}

/** One run. Its plan has the seed, and the properties by which it is judged. */
export interface PlanTest {
  readonly kind: 'plan';
  readonly part: string;
  /** Absent for a run that belongs to the part's search. */
  readonly item?: string;
  readonly plan: Plan;
}

/** The tests that a stage runs on the built node. */
export type StageTest =
  | ContractTest
  | RulesTest
  /** The stage `scenarios`, in the simulator unless the lab steps the clocks of real nodes. */
  | { readonly kind: 'counterexamples'; readonly tests: readonly string[]; readonly isStepped?: true }
  /** Looks for the harm of the rules whose violation the test cases have proven. */
  | { readonly kind: 'aimed'; readonly aim: Aim }
  | SearchTest
  | PlanTest;

export type RubricTest =
  | StageTest
  /** Go tests of the instructor's skeleton. */
  | { readonly kind: 'skeleton-tests'; readonly tests: readonly string[] };

/** Whether the test belongs to a part's search, and so can only set a cap. */
export function isOfSearch(test: RubricTest): boolean {
  return test.kind === 'search' || (test.kind === 'plan' && test.item === undefined);
}
