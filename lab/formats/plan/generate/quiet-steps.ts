/** Adds quiet phases to a generated plan. */
import type { Plan, Step } from '../plan.ts';

/** A shorter plan has no quiet phase. */
const durationMsMin = 15_000;
const everyMs = 20_000;
/** A node's own election timeout may be longer than the plan's, and is often up to a second. */
const stableMsMin = 1_500;
/** A shorter gap between two faults may be part of a combined fault. */
const gapMsMin = 200;

/** Puts a quiet phase into the first gap between faults after every `everyMs`, and one at the end. */
export function withQuietSteps(plan: Plan): Plan {
  const { durationMs, electionMs } = plan;
  if (durationMs < durationMsMin) return plan;
  const stableMs = Math.max(stableMsMin, 2 * electionMs[1]);
  const schedule: Step[] = [];
  let count = 0;
  const addQuiet = (afterMs: number): void => {
    count += 1;
    schedule.push({
      id: `q${count}`,
      afterMs,
      forMs: 1,
      fault: { kind: 'quiet', target: 'majority', stableMs },
    });
  };
  let healedMs = 0;
  for (const step of plan.schedule) {
    const isInRound = step.round !== undefined && step.round === schedule.at(-1)?.round;
    if (!isInRound && healedMs >= (count + 1) * everyMs && step.afterMs - healedMs >= gapMsMin)
      addQuiet(healedMs);
    schedule.push(step);
    healedMs = Math.max(healedMs, step.afterMs + step.forMs);
  }
  addQuiet(durationMs - 1);
  return { ...plan, schedule };
}
