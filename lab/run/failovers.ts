/**
 * Takes each voter away in turn, until the others accept a write. This deposes the leader of a store,
 * whichever node that is and however long its elections take.
 */
import { certainVoters, mustServe } from '../formats/history/configurations.ts';
import type { NodeId } from '../formats/history/history.ts';
import { failoverFault } from '../formats/plan/failover-fault.ts';
import { durationMsMax } from '../formats/plan/plan.ts';
import type { NemesisRunner } from './nemesis-runner.ts';

/** A round costs a fault for each voter, so a cluster that never meets its coverage must not get many. */
const roundsMax = 3;
/** The coverage requirements that a further round can meet. */
const helped = ['elections', 'failovers', 'operations-ok'];
/** How long the fault lasts after the write, so that clients read from the deposed leader. */
const afterWriteMs = 1_000;

/** @param lacking returns the names of the coverage requirements that are not yet met */
export async function forceFailovers(
  nemesis: NemesisRunner,
  lacking: () => readonly string[],
): Promise<void> {
  const { observer, configurations, controller } = nemesis.context;
  if (controller.damaged.size > 0) return;
  for (let round = 1; round <= roundsMax; round += 1) {
    const isNeeded =
      (round === 1 && !observer.hasSeen.leaderTerm) || lacking().some((name) => helped.includes(name));
    if (!isNeeded) return;
    for (const voter of certainVoters(configurations.possible))
      if (!(await servesWithout(voter, `failover-${round}-${voter}`, nemesis))) return;
  }
}

async function servesWithout(voter: NodeId, id: string, nemesis: NemesisRunner): Promise<boolean> {
  const { context } = nemesis;
  const { plan, controller, recorder, configurations } = context;
  const fault = failoverFault(plan, voter);
  if (fault === undefined || controller.started.some((node) => !controller.isThere(node))) return false;
  const others = controller.running.filter((node) => node !== voter);
  // Membership changes may have left too few voters.
  if (!mustServe(configurations.possible, others, context.guarantees)) return false;
  if (!(await context.untilWritten(controller.running))) return false;
  const injected = Promise.withResolvers<undefined>();
  recorder.onEvent((event) => {
    if (event.process === 'nemesis' && event.value.step === id && event.value.stage === 'in-force')
      injected.resolve(undefined);
  });
  const ending = new AbortController();
  const signal = AbortSignal.any([context.signal, ending.signal]);
  const over = nemesis.inject({ id, afterMs: 0, forMs: durationMsMax, fault }, signal);
  await Promise.race([injected.promise, over]);
  const hasServed = await context.untilWritten(others);
  await context.sleep(afterWriteMs);
  ending.abort();
  await over;
  return hasServed;
}
