/** Runs a plan's faults again after its schedule has ended. */
import { possibleVoters } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { needsOfFault } from '../../formats/plan/needs-of-fault.ts';
import { isTriggered, stepNamed, type Fault, type Step } from '../../formats/plan/plan.ts';
import type { RunContext } from '../run-context.ts';
import type { TimedSteps } from './timed-steps.ts';

/**
 * How long after the end of the schedule a plan step can still be retried. A step is retried if the plan
 * requires its fault, but the fault has not been injected yet.
 */
const retryWithinMs = 15_000;

/** Returns the id under which a plan step is repeated. */
const again = (id: string): string => `${id}, again`;

/** Repeats the partition and the change with the same interval between them. */
export async function repeatChangeWithoutQuorum(runner: TimedSteps): Promise<void> {
  const steps = changeWithoutQuorum(runner.context);
  const firstMs = Math.min(...steps.map(({ afterMs }) => afterMs));
  const running = steps.map(async (step) => {
    if (step.afterMs > firstMs) await runner.pacing.sleep(step.afterMs - firstMs, runner.context.signal);
    const { target } = step.fault;
    const followsRepeated = steps.some(({ id }) => id === stepNamed(target));
    const fault = followsRepeated ? { ...step.fault, target: again(target) } : step.fault;
    await runner.runNow({ ...step, id: again(step.id), fault });
  });
  await runner.nemesis.awaitAll(running);
}

/** Returns the steps that isolate some followers and remove the others, if the plan has them. */
function changeWithoutQuorum(context: RunContext): Step[] {
  const { schedule } = context.plan;
  for (const partition of schedule.filter(({ fault }) => fault.kind === 'partition')) {
    const change = schedule.find(
      ({ fault }) =>
        fault.kind === 'membership' && fault.stays !== true && fault.target === `unlike:${partition.id}`,
    );
    if (change === undefined) continue;
    const target = followersToIsolate(context).join('+') || partition.fault.target;
    return [{ ...partition, fault: { ...partition.fault, target } }, change];
  }
  return [];
}

/**
 * Returns all followers but the two to remove. Those must be initial voters: a spare node may have joined by now,
 * and no other step removes it.
 */
function followersToIsolate({ plan, configurations, observer }: RunContext): NodeId[] {
  const followers = possibleVoters(configurations.possible).filter((node) => node !== observer.leader);
  const removed = followers.filter((node) => plan.voters.includes(node)).slice(0, 2);
  return followers.filter((node) => !removed.includes(node));
}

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
    const fault = followsFormerVoter(runner, step.fault)
      ? { ...step.fault, target: 'followers:1' }
      : step.fault;
    await runner.runNow({ ...step, id: again(step.id), fault });
    wanted = lacking();
  }
}

/** Whether the fault targets the node of an earlier step, and a membership change has removed that node since. */
function followsFormerVoter(runner: TimedSteps, { kind, target }: Fault): boolean {
  if (kind === 'membership' || !target.startsWith('like:')) return false;
  const { plan, configurations } = runner.context;
  const former = new Set(plan.voters).difference(new Set(possibleVoters(configurations.possible)));
  return (
    runner.nemesis.injector.targetsOf(stepNamed(target) ?? '')?.every((node) => former.has(node)) === true
  );
}
