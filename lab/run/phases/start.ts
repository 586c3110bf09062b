/** The phase `start`, once the nodes are up: the first election, and the beginning of the load. */
import type { Plan } from '../../formats/plan/plan.ts';
import { waitFactorMax } from '../../support/overload.ts';
import type { Clients } from '../clients.ts';
import type { RunContext } from '../run-context.ts';
import { probeData } from '../workload/probe-data.ts';
import { watchForStalls } from '../progress-checks/watch-for-stalls.ts';
import type { PhaseSettings, RunActors } from './inputs.ts';

/**
 * How long to wait for the first leader. If none is elected in time, no faults are injected and the missing
 * leader is reported.
 */
const firstLeaderWithinMs = 10_000;

/** The pause between two writes. It exceeds a default election timeout, and a success ends it sooner. */
const probeIntervalMs = 500;

/** Returns whether there is a leader. If the statuses need not name one, a node that accepts a write counts. */
export async function awaitFirstLeader({ context, clients }: RunActors): Promise<boolean> {
  const { guarantees, observer } = context;
  if (guarantees.reportsExactStatus) await context.until(() => observer.leader !== null, firstLeaderWithinMs);
  else await probeForLeader(context, clients);
  return observer.leader !== null;
}

async function probeForLeader(context: RunContext, clients: Clients): Promise<void> {
  const { observer, controller, recoveryLimitMs } = context;
  const hasTime = context.fairTime(recoveryLimitMs, waitFactorMax * recoveryLimitMs);
  const hasLeader = (): boolean => observer.leader !== null;
  await context.until(hasLeader, probeIntervalMs);
  if (observer.hasSeen.role) await context.until(hasLeader, firstLeaderWithinMs);
  while (!hasLeader() && hasTime() && !context.isOver()) {
    await clients.probe(controller.running);
    await context.until(hasLeader, probeIntervalMs);
  }
}

/** Returns the driver's workload, or else the plan's. Finds out first which of its keys and values a store accepts. */
export async function prepareWorkload(
  { context, clients, nemesis }: RunActors,
  { conductor: driver }: PhaseSettings,
  hasLeader: boolean,
): Promise<Plan['workload']> {
  const workload = (await driver?.begin(nemesis, clients)) ?? context.plan.workload;
  if (!context.guarantees.hasFullRegisters && hasLeader && workload.name !== 'registers')
    await probeData(context, clients, workload);
  return workload;
}

/** Starts the clients, and watches for stalls. Returns a function that stops both, and waits for the clients. */
export function startLoad(
  { context, clients }: RunActors,
  { stopsAtStall }: PhaseSettings,
  workload: Plan['workload'],
): () => Promise<void> {
  const { plan, progress, signal } = context;
  progress.onStall = (property) => {
    if (stopsAtStall === true && plan.judgedBy?.includes(property) !== false)
      context.stopWith('the cluster made no progress');
  };
  return context.inBackground((stopped) => {
    watchForStalls(context, AbortSignal.any([signal, stopped])).catch((error: unknown) =>
      context.fail(error),
    );
    return clients.work(workload, AbortSignal.any([signal, stopped]));
  });
}
