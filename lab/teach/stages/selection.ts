/** What to run. A stage, a part, a step, `--only` and an item of a rubric each resolve to a selection. */
import type { ApiCheck } from '../../conformance/api/check.ts';
import { knownCases } from '../../conformance/cases/all-cases.ts';
import type { HandwrittenCase, TestCase } from '../../conformance/harness/test-case.ts';
import type { Search } from '../../stages/search/search.ts';
import type { Purpose, SelectedPlan } from '../../stages/selection/selected-plan.ts';

export interface Selection extends Purpose {
  readonly api: readonly ApiCheck[];
  readonly cases: readonly TestCase[];
  readonly search?: Search | undefined;
  readonly plans: readonly SelectedPlan[];
  /** The features that the node must list. Without them, nothing runs. */
  readonly needs: readonly string[];
}

export function selectionOf(given: Partial<Selection>): Selection {
  return { api: [], cases: [], plans: [], needs: [], ...given };
}

export function casesNamed(names: readonly string[]): HandwrittenCase[] {
  return knownCases.filter(({ name }) => names.includes(name));
}
