/** What to run. A stage, a part, a step, `--only` and an item of a rubric each resolve to a selection. */
import { catalogue } from '../../conformance/api/catalogue.ts';
import type { ApiCheck } from '../../conformance/api/check.ts';
import { knownCases, selectCases } from '../../conformance/cases/all-cases.ts';
import type { HandwrittenCase, TestCase } from '../../conformance/harness/test-case.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { RunOptions } from '../../stages/cluster-stage.ts';
import type { Search } from '../../stages/search/search.ts';

/** What a test is for, if that changes where it runs or what counts. */
export interface Purpose {
  /** Set for a step of the tutorial: the node may be unfinished, and must also follow the test cases' advice. */
  readonly isCheckpoint?: boolean | undefined;
  /** Set if the node's real sockets and files are under test too. */
  readonly isEndToEnd?: boolean | undefined;
}

export interface Selection extends Purpose {
  readonly api: readonly ApiCheck[];
  readonly cases: readonly TestCase[];
  readonly search?: Search | undefined;
  readonly plans: readonly SelectedPlan[];
  /** The features that the node must list. Without them, nothing runs. */
  readonly needs: readonly string[];
}

/** One run. Its plan has the seed, and the properties by which it is judged. */
export interface SelectedPlan extends Pick<RunOptions, 'plan' | 'name' | 'fixed' | 'diskFaultsOptional'> {
  /** The plan for real time, if a slow machine needs longer limits. */
  readonly realPlan?: Plan;
  /** Set if the plan runs only in place of test cases that cannot test this node. */
  readonly isFallback?: boolean;
  /** If set, the run is reported as one check of this name, instead of one for each property. */
  readonly checkName?: string;
}

export function selectionOf(given: Partial<Selection>): Selection {
  return { api: [], cases: [], plans: [], needs: [], ...given };
}

export function casesNamed(names: readonly string[]): HandwrittenCase[] {
  return knownCases.filter(({ name }) => names.includes(name));
}

/**
 * Resolves the value of `--only`.
 * @param list API checks, sections of the contract, test cases, rules or sections of the paper, separated by commas
 * @throws LabError `usage` if a name selects nothing
 */
export function selectionNamed(list: string): Selection {
  const names = list.split(',').map((name) => name.trim());
  const checksOf = (text: string): ApiCheck[] =>
    catalogue.filter(({ name, section }) => text === name || text === section);
  const api = names.flatMap(checksOf);
  const cases = names.filter((name) => checksOf(name).length === 0).flatMap(selectCases);
  return selectionOf({
    api: catalogue.filter((check) => api.includes(check)),
    cases: knownCases.filter((testCase) => cases.includes(testCase)),
  });
}
