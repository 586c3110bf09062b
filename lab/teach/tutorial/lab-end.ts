/** Divides the checkpoints of a node in virtual time into what runs on each save, and what waits for the lab's end. */
import type { Selection } from '../stages/selection.ts';
import { needsOf, stepSelection, type TutorialStep } from './steps.ts';

export function simulatedSelection(step: TutorialStep): Selection {
  const cases = step.cases.filter(({ crashPlan }) => crashPlan === undefined);
  return { api: step.api, cases, needs: needsOf(step), plans: [] };
}

/**
 * Returns what needs real sockets and disks: the crash points of the steps so far, and the plan of the last. A lab
 * without a plan repeats its API checks instead.
 */
export async function labEndSelection(
  last: TutorialStep,
  steps: readonly TutorialStep[],
): Promise<Selection> {
  const { plans, needs } = await stepSelection(last);
  const soFar = steps.slice(0, steps.indexOf(last) + 1);
  return {
    api: plans.length > 0 ? [] : soFar.flatMap(({ api }) => api),
    cases: soFar.flatMap(({ cases }) => cases).filter(({ crashPlan }) => crashPlan !== undefined),
    plans,
    needs,
    isEndToEnd: true,
  };
}
