/** Runs a plan's faults again after its schedule has ended. */
import { needsOfFault } from '../../formats/plan/needs-of-fault.ts';
import { isTriggered } from '../../formats/plan/plan.ts';
import type { TimedSteps } from './timed-steps.ts';

/**
 * How long after the end of the schedule a plan step can still be retried. A step is retried if the plan
 * requires its fault, but the fault has not been injected yet.
 */
const retryWithinMs = 15_000;

/**
 * Retries plan steps, one at a time, after the schedule has ended. A step is retried if its fault would
 * meet a coverage requirement of the plan that is still unmet. For example, the step may have found no
 * target node the first time, or the cluster may have rejected the step's request.
 * @param lacking returns the names of the coverage requirements that are not yet met
 */
export async function retryForCoverage(
  runner: TimedSteps,
  unmet: readonly string[],
  lacking: () => readonly string[],
): Promise<void> {
  const { clock, guarantees, controller, plan, recoveryLimitMs, signal } = runner.context;
  const untilNs = clock.nowNs() + (guarantees.keepsTimeLimits ? retryWithinMs : recoveryLimitMs) * 1e6;
  let wanted = unmet;
  for (const step of plan.schedule) {
    if (signal.aborted || clock.nowNs() > untilNs) return;
    if (isTriggered(step) || !needsOfFault(step.fault).some((name) => wanted.includes(name))) continue;
    // A store may need longer to recover from the previous fault than a step waits for its target.
    if (!guarantees.keepsTimeLimits && !(await runner.context.untilWritten(controller.running))) return;
    await runner.runNow({ ...step, id: `${step.id}, again` });
    wanted = lacking();
  }
}
