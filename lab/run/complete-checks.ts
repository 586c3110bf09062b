/** Ends the faults of a long run by giving each check something to examine, if the schedule has not. */
import { possibleVoters } from '../formats/history/configurations.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { Step } from '../formats/plan/plan.ts';
import type { NemesisRunner } from './nemesis-runner.ts';
import type { Operator } from './operator.ts';
import { repeatSteps } from './retry-steps.ts';
import type { RunContext } from './run-context.ts';

/** What the checks still need from a run. */
export interface CheckNeeds {
  /** How long the clients must continue without faults, so that availability can be checked. */
  readonly quietMs: number;
  /** Whether a membership change must still be requested from a leader that has no quorum for it. */
  readonly changeWithoutQuorum: boolean;
}

export async function completeChecks(
  context: RunContext,
  nemesis: NemesisRunner,
  operator: Operator,
  needs: CheckNeeds,
): Promise<void> {
  if (needs.changeWithoutQuorum) await repeatSteps(nemesis, changeWithoutQuorum(context), context.signal);
  if (context.signal.aborted) return;
  await operator.provokeRejection();
  await context.sleep(needs.quietMs);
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
