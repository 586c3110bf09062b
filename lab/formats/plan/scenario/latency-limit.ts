import { whyTooSlow } from '../../../scenario/actions/network.ts';
import type { Problem } from '../../../support/file-error.ts';
import type { Plan } from '../plan.ts';
import { parsePlanned } from './plan-scenarios.ts';
import type { PlannedScenario } from './planned-scenario.ts';

/** Returns the lines that are certain to fail with the plan's timeouts. A line with `try` may fail. */
export function linesAboveLimit(planned: PlannedScenario, plan: Plan): Problem[] {
  return parsePlanned(planned, plan).actions.flatMap((action) => {
    const message = action.kind === 'latency' ? whyTooSlow(action.rangeMs, plan.electionMs[0]) : undefined;
    return message === undefined || action.isOptional ? [] : { line: action.line, message };
  });
}
