/** Runs a plan's faults again after its schedule has ended. */
import { possibleVoters } from '../formats/history/configurations.ts';
import { needsOfFault } from '../formats/plan/needs-of-fault.ts';
import { isTriggered, stepNamed, type Fault, type Step } from '../formats/plan/plan.ts';
import type { NemesisRunner } from './nemesis-runner.ts';

/**
 * How long after the end of the schedule a plan step can still be retried. A step is retried if the plan
 * requires its fault, but the fault has not been injected yet.
 */
const retryWithinMs = 15_000;

/** Returns the id under which a plan step is repeated. */
const again = (id: string): string => `${id}, again`;

/** Runs plan steps once more after the schedule has ended, with the same intervals between them. */
export async function repeatSteps(
  runner: NemesisRunner,
  steps: readonly Step[],
  signal: AbortSignal,
): Promise<void> {
  const firstMs = Math.min(...steps.map(({ afterMs }) => afterMs));
  const running = steps.map(async (step) => {
    if (step.afterMs > firstMs) await runner.sleep(step.afterMs - firstMs, signal);
    const { target } = step.fault;
    const followsRepeated = steps.some(({ id }) => id === stepNamed(target));
    const fault = followsRepeated ? { ...step.fault, target: again(target) } : step.fault;
    await runner.runStep(
      { ...step, id: again(step.id), afterMs: 0, fault },
      runner.context.clock.nowNs(),
      signal,
    );
  });
  await runner.awaitSteps(running);
}

/**
 * Retries plan steps, one at a time, after the schedule has ended. A step is retried if its fault would
 * meet a coverage requirement of the plan that is still unmet. For example, the step may have found no
 * target node the first time, or the cluster may have rejected the step's request.
 * @param lacking returns the names of the coverage requirements that are not yet met
 */
export async function retryForCoverage(
  runner: NemesisRunner,
  lacking: () => readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const { clock, guarantees, controller, plan, recoveryLimitMs } = runner.context;
  const untilNs = clock.nowNs() + (guarantees.keepsTimeLimits ? retryWithinMs : recoveryLimitMs) * 1e6;
  let wanted = lacking();
  for (const step of plan.schedule) {
    if (signal.aborted || clock.nowNs() > untilNs) return;
    if (isTriggered(step) || !needsOfFault(step.fault).some((name) => wanted.includes(name))) continue;
    // A store may need longer to recover from the previous fault than a step waits for its target.
    if (!guarantees.keepsTimeLimits && !(await runner.context.untilWritten(controller.running))) return;
    const fault = followsFormerVoter(runner, step.fault)
      ? { ...step.fault, target: 'followers:1' }
      : step.fault;
    await runner.runStep({ ...step, id: again(step.id), afterMs: 0, fault }, clock.nowNs(), signal);
    wanted = lacking();
  }
}

/** Whether the fault targets the node of an earlier step, and a membership change has removed that node since. */
function followsFormerVoter(runner: NemesisRunner, { kind, target }: Fault): boolean {
  if (kind === 'membership' || !target.startsWith('like:')) return false;
  const { plan, configurations } = runner.context;
  const former = new Set(plan.voters).difference(new Set(possibleVoters(configurations.possible)));
  return runner.targetsOf(stepNamed(target) ?? '')?.every((node) => former.has(node)) === true;
}
