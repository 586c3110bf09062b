/** The phase `recover`: the healed cluster must serve again, and finish its membership changes. */
import { hasWritten, isClientEvent } from '../../formats/history/operations.ts';
import { isTriggered, type Plan } from '../../formats/plan/plan.ts';
import type { Clients } from '../clients.ts';
import type { RunContext } from '../run-context.ts';
import { retryUntilStall } from '../progress-checks/retry-until-stall.ts';
import type { RunActors } from './inputs.ts';

/**
 * How long the workload continues after healing if a node that is not a cluster member is still running. This
 * shows whether that node disrupts the cluster.
 */
const watchMs = 2_500;

/** Below this many operations per second, the workload may send the leader no write for seconds. */
const denseRateMin = 10;

/** The pause between two writes. It exceeds a default election timeout, and a success ends it sooner. */
const retryIntervalMs = 500;

export async function recover(
  { context, clients, operator }: RunActors,
  workload: Plan['workload'],
): Promise<void> {
  context.recorder.enter('recover');
  const isSparse =
    workload.rate < denseRateMin || workload.name === 'custom' || context.plan.schedule.some(isTriggered);
  await awaitRecovery(context, isSparse ? clients : undefined);
  if (context.isOver()) return;
  await operator.settle();
  await watchOutsiders(context);
}

/**
 * Waits until the cluster has recovered: there is a leader, and a write that started after healing has
 * succeeded. If no operation at all succeeds, the run is stopped, since later phases would reveal nothing more.
 * @param writer sends extra writes to the leader
 */
async function awaitRecovery(context: RunContext, writer: Clients | undefined): Promise<void> {
  const { recorder, observer } = context;
  const invoked = new Set<number>();
  const service = { accepted: false, served: false };
  recorder.onEvent((event) => {
    if (!isClientEvent(event)) return;
    if (event.type === 'invoke') invoked.add(event.process);
    service.served ||= event.type === 'ok';
    service.accepted ||= invoked.has(event.process) && hasWritten(event);
  });
  const isDone = (): boolean => service.accepted && observer.leader !== null;
  let writes = 0;
  await retryUntilStall(context, { property: 'recovers', requests: ['write'] }, async () => {
    if (observer.leader !== null) await writer?.write(observer.leader, `recovery-${writes++}`);
    await context.until(isDone, retryIntervalMs);
    return isDone();
  });
  if (!service.served && !context.isOver())
    context.stopWith('the cluster served no requests after all faults were healed');
}

/**
 * If a node outside the configuration is running, continues the workload without faults for a while, to see
 * whether that node disrupts the cluster.
 */
async function watchOutsiders(context: RunContext): Promise<void> {
  const { possible } = context.configurations;
  const isMember = (node: string): boolean =>
    possible.some(({ voters, learners }) => voters.includes(node) || learners.includes(node));
  if (context.guarantees.runsAsNonMember && !context.controller.running.every(isMember))
    await context.sleep(watchMs);
}
