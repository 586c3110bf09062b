/** The scenarios without faults that a generated plan has whatever its seed. */
import type { Plan } from '../plan.ts';
import { noFaultsName, quietPhaseName, type PlannedScenario } from '../scenario/planned-scenario.ts';

/** A shorter plan has no quiet phase. */
const quietFromMs = 15_000;
/** A node's own election timeout may be longer than the plan's, and is often up to a second. */
const stableMsMin = 1_500;

/** Ends a long plan with a quiet phase. */
export function withQuietPhase(plan: Plan): Plan {
  const { durationMs, scenarios = [withoutFaults(durationMs)] } = plan;
  if (durationMs < quietFromMs) return plan;
  const text = `# a majority converges without load\nquiet majority for ${quietStableMs(plan)}ms`;
  return { ...plan, scenarios: [...scenarios, { name: quietPhaseName, text, ...mustRunIn(plan) }] };
}

/** For how long the majority must keep its leader in the last quiet phase. */
function quietStableMs({ electionMs }: Plan): number {
  return Math.max(stableMsMin, 2 * electionMs[1]);
}

/** @param fromMs the time in the plan at which the scenario is due, which makes its name unique */
export function withoutFaults(ms: number, fromMs = 0): PlannedScenario {
  return {
    name: fromMs === 0 ? noFaultsName : `${noFaultsName}-from-${fromMs}`,
    text: `# the clients run without faults\nsleep ${ms}ms`,
  };
}

/** Returns the marks of a scenario that must run. A plan with a core leaves out the others when its time is used up. */
export function mustRunIn({ scenarios = [] }: Plan): Pick<PlannedScenario, 'isCore'> {
  return scenarios.some(({ isCore }) => isCore) ? { isCore: true } : {};
}
