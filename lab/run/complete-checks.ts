/** Ends the faults of a long run by giving each check something to examine, if the plan has not. */
import type { NemesisRunner } from './nemesis-runner.ts';
import type { Operator } from './operator.ts';

/** What the checks still need from a run. */
export interface CheckNeeds {
  /** How long the clients must continue without faults, so that availability can be checked. */
  readonly quietMs: number;
  /** Whether a membership change must still be requested from a leader that has no quorum for it. */
  readonly changeWithoutQuorum: boolean;
}

export async function completeChecks(
  { context, schedule }: NemesisRunner,
  operator: Operator,
  needs: CheckNeeds,
): Promise<void> {
  if (needs.changeWithoutQuorum) await schedule?.repeatChangeWithoutQuorum();
  if (context.signal.aborted) return;
  await operator.provokeRejection();
  await context.sleep(needs.quietMs);
}
