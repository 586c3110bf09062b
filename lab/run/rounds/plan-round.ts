import { isRequest, type RoundAction, type Step } from '../../formats/plan/plan.ts';
import type { ScenarioAction } from '../../formats/plan/scenario/actions.ts';
import { limitPerUsualTime } from './waits.ts';

/** Returns the actions of a round that a plan gives as steps with `next`. It goes on if a fault or an event fails to come. */
export function actionsOfRound(steps: readonly Step[]): ScenarioAction[] {
  return steps.flatMap((step): ScenarioAction[] => [
    { kind: 'inject', step: step.id, isOptional: true },
    ...(step.next ?? []).flatMap((next) => actionOf(next, step) ?? []),
  ]);
}

function actionOf(next: RoundAction, { fault }: Step): ScenarioAction | undefined {
  if ('ends' in next) return { kind: 'end', steps: next.ends };
  const { until, ms } = next;
  if (until === undefined || (until === 'done' && fault.kind === 'burst')) return { kind: 'sleep', ms };
  if (until === 'write') return { kind: 'perform', f: 'write', at: 'leader', isOptional: true };
  if (until === 'done' && !isRequest(fault)) return undefined;
  return { kind: 'wait', until, withinMs: limitPerUsualTime * ms, isOptional: true };
}
