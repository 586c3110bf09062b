/** Takes a run through its phases: workload and faults, healing, recovery, and the final reads. */
import type { Workload } from '@raft-lab/workloads';
import { certainMembers } from '../formats/history/configurations.ts';
import type { HistoryEvent } from '../formats/history/history.ts';
import { hasWritten, isClientEvent } from '../formats/history/operations.ts';
import { isTriggered, type Plan } from '../formats/plan/plan.ts';
import { waitFactorMax } from '../support/overload.ts';
import { Clients } from './clients.ts';
import { completeChecks, type CheckNeeds } from './complete-checks.ts';
import { recordDigests } from './digests.ts';
import { forceFailovers } from './failovers.ts';
import { finalReads } from './final-reads/final-reads.ts';
import { forceInstall } from './force-install.ts';
import { NemesisRunner } from './nemesis-runner.ts';
import type { Pins } from './nemesis/pins.ts';
import { Operator, revertWithinMs } from './operator.ts';
import { retryForCoverage } from './retry-steps.ts';
import type { RunContext } from './run-context.ts';
import { stalledNodes } from './stalled-nodes.ts';
import { probeData } from './workload/probe-data.ts';
import { writeBallast } from './workload/unchecked-writes.ts';
import { retryUntilStall } from './progress-checks/retry-until-stall.ts';
import { watchForStalls } from './progress-checks/watch-for-stalls.ts';

/**
 * How long to wait for the first leader. If none is elected in time, no faults are injected and the missing
 * leader is reported.
 */
const firstLeaderWithinMs = 10_000;
/** Between two probes or writes. It exceeds a default election timeout, and a success ends the wait sooner. */
const pollIntervalMs = 500;
/**
 * How long the workload continues after healing if a node that is not a cluster member is still running. This
 * shows whether that node disrupts the cluster.
 */
const watchMs = 2_500;

/** Below this many operations per second, the workload may send the leader no write for seconds. */
const denseRateMin = 10;

/** A run with a plan of at least this length gives every check something to examine, even if that takes longer. */
const completeFromMs = 40_000;

/** Chooses the workload and the faults while the run is in progress, instead of taking them from a plan. */
export interface RunDriver {
  /**
   * Called once every node is up. Resolves with the workload to start. It must resolve at once if the run's
   * signal aborts.
   */
  begin(nemesis: NemesisRunner, clients: Clients): Promise<Plan['workload']>;
  /**
   * Called while the clients are running, to inject faults. Resolves once all these faults are healed. The
   * run then waits for the cluster to recover.
   */
  drive(): Promise<void>;
}

/** The settings that affect the phases of a run. */
export interface PhaseSettings {
  /** The workload of a plan whose workload is `custom`. */
  readonly customWorkload?: Workload | undefined;
  /** For a replay, the nodes that each plan step targeted in the original run. */
  readonly pins?: Pins;
  /**
   * Set if a test or a user injects the faults manually. The plan's schedule and workload are then ignored.
   */
  readonly conductor?: RunDriver;
  /**
   * Returns the names of the plan's coverage requirements that are still unmet, such as a kind of fault that
   * must occur. Plan steps that could meet them are retried.
   */
  readonly lacking?: (history: readonly HistoryEvent[]) => readonly string[];
  /** Whether a confirmed stall ends the run, if its property decides the verdict. */
  readonly stopsAtStall?: boolean;
  /** Returns what the run must still do, so that no check is skipped. */
  readonly checkNeeds?: (history: readonly HistoryEvent[]) => CheckNeeds;
}

interface PhaseHooks {
  readonly onStarted: () => void;
  /** Called last, even if the run has stopped early. The nodes are still observed. */
  readonly onClientsEnded: (clients: Clients) => Promise<void>;
}

export async function runPhases(
  context: RunContext,
  durationsMs: { start: number; run: number },
  { pins, conductor: driver, lacking, stopsAtStall, checkNeeds, customWorkload }: PhaseSettings,
  { onStarted, onClientsEnded }: PhaseHooks,
): Promise<void> {
  const { plan, recorder, observer, progress, signal } = context;
  const { guarantees } = context;
  const operator = new Operator(context);
  const clients = new Clients(context);
  clients.workload.custom = customWorkload;
  const nemesis = new NemesisRunner(context, { operator, clients }, pins);
  await context.start();
  onStarted();
  durationsMs.start = Math.round(recorder.timeNs() / 1e6);
  if (isOver(context)) return;

  const workloadStop = new AbortController();
  const watching = new AbortController();
  // An error in a background task is a failure of the lab, and stops the run at once.
  const fail = (error: unknown): void => context.fail(error);
  const observing = observer.observe(watching.signal);
  observing.catch(fail);
  try {
    if (!guarantees.reportsExactStatus) await awaitStore(context, clients);
    else await context.until(() => observer.leader !== null, firstLeaderWithinMs);
    const hasLeader = observer.leader !== null;
    const workload = (await driver?.begin(nemesis, clients)) ?? plan.workload;
    if (!guarantees.hasFullRegisters && hasLeader && workload.name !== 'registers')
      await probeData(context, clients, workload);
    progress.onStall = (property) => {
      if (stopsAtStall === true && plan.judgedBy?.includes(property) !== false)
        context.stopWith('the cluster made no progress');
    };
    watchForStalls(context, AbortSignal.any([signal, workloadStop.signal])).catch(fail);
    const working = clients.work(workload, AbortSignal.any([signal, workloadStop.signal]));
    working.catch(fail);
    try {
      if (hasLeader) {
        if (workload.ballastBytes !== undefined) await writeBallast(context, clients, workload.ballastBytes);
        recorder.enter('faults');
        const leastMs = plan.schedule.some(isTriggered) ? 0 : plan.durationMs;
        await (driver?.drive() ?? Promise.all([nemesis.run(signal), context.sleep(leastMs)]));
        // Retry the required faults that have not occurred. Finding them needs the whole history in memory.
        // If the history no longer fits, skip this: a run that long is assumed to have met all its coverage
        // requirements.
        if (lacking !== undefined && recorder.hasAll && !isOver(context)) {
          const unmet = (): readonly string[] => lacking(recorder.events);
          if (!guarantees.keepsTimeLimits && driver === undefined) await forceFailovers(nemesis, unmet);
          await retrySteps(nemesis, operator, unmet);
          if (driver === undefined && plan.schedule.some(({ fault }) => 'writes' in fault))
            await forceInstall(nemesis);
        }
        const isComplete = leastMs >= completeFromMs && driver === undefined && recorder.hasAll;
        if (checkNeeds !== undefined && isComplete && !isOver(context))
          await completeChecks(context, nemesis, operator, checkNeeds(recorder.events));
      }
      await progress.current;
      recorder.enter('heal');
      if (context.failure === undefined) await context.unlessFailed(heal(context));
      if (!isOver(context)) {
        recorder.enter('recover');
        const isSparse =
          workload.rate < denseRateMin || workload.name === 'custom' || plan.schedule.some(isTriggered);
        await awaitRecovery(context, isSparse ? clients : undefined);
      }
      if (!isOver(context)) {
        await operator.settle();
        await watchOutsiders(context);
      }
    } finally {
      workloadStop.abort();
      await working;
    }
    if (!isOver(context)) {
      await awaitApplied(context);
      recorder.enter('final-reads');
      await recordDigests(context);
      await finalReads(context, operator, clients);
    }
    await onClientsEnded(clients);
    if (!isOver(context)) clients.workload.check();
  } finally {
    recorder.enter('stop');
    durationsMs.run = Math.round(recorder.timeNs() / 1e6) - durationsMs.start;
    watching.abort();
    await observing;
    await dumpStalledNodes(context);
  }
}

/** Waits until a store with an adapter reports a leader, or else accepts a write. */
async function awaitStore(context: RunContext, clients: Clients): Promise<void> {
  const { observer, controller, recoveryLimitMs } = context;
  const hasTime = context.fairTime(recoveryLimitMs, waitFactorMax * recoveryLimitMs);
  const hasLeader = (): boolean => observer.leader !== null;
  await context.until(hasLeader, pollIntervalMs);
  if (observer.hasSeen.role) await context.until(hasLeader, firstLeaderWithinMs);
  while (!hasLeader() && hasTime() && !isOver(context)) {
    await clients.probe(controller.running);
    await context.until(hasLeader, pollIntervalMs);
  }
}

async function retrySteps(
  nemesis: NemesisRunner,
  operator: Operator,
  lacking: () => readonly string[],
): Promise<void> {
  const unmet = lacking();
  // A change that could not be reverted may have left the spare node in the configuration.
  if (unmet.some((name) => name === 'fault:membership' || name.startsWith('change:')))
    await operator.settle(revertWithinMs);
  if (unmet.length > 0) await retryForCoverage(nemesis, lacking, nemesis.context.signal);
}

/**
 * Sends SIGQUIT to nodes that have stopped responding, to get their stack dumps. The resulting exits are not
 * counted as crashes.
 */
async function dumpStalledNodes({
  cluster,
  guarantees,
  controller,
  observer,
  recorder,
  failure,
}: RunContext): Promise<void> {
  if (cluster.quit === undefined || failure !== undefined) return;
  // Without a status, a follower that rejects all requests would look stalled.
  if (!guarantees.reportsExactStatus && !observer.hasSeen.status) return;
  const stalled = stalledNodes(recorder.events, controller.running, recorder.timeNs());
  // Errors are ignored. A node that survives SIGQUIT is killed when the cluster is torn down, and any failure
  // is reported then.
  await Promise.allSettled(stalled.map(async (node) => cluster.quit?.(node)));
}

function isOver({ signal }: RunContext): boolean {
  return signal.aborted;
}

/** Heals all links and, unless the run is stopping, resumes or restarts every node. */
async function heal({ cluster, controller, signal }: RunContext): Promise<void> {
  await cluster.links.reset();
  if (signal.aborted) return;
  await controller.revive(controller.started);
  await cluster.atRest?.();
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
    await context.until(isDone, pollIntervalMs);
    return isDone();
  });
  if (!service.served && !isOver(context))
    context.stopWith('the cluster served no requests after all faults were healed');
}

/** Waits until every member has applied all that is committed, so that their final statuses can be compared. */
async function awaitApplied(context: RunContext): Promise<void> {
  const { progress, configurations, controller, observer } = context;
  const restNs = context.recorder.timeNs();
  const hasApplied = (): boolean => {
    const statuses = certainMembers(configurations.possible)
      .filter((member) => controller.isThere(member) && !controller.damaged.has(member))
      .map((member) => observer.statusSince(member, restNs));
    const highest = Math.max(...statuses.map((status) => status?.commitIndex ?? status?.appliedIndex ?? 0));
    // A node that does not report `appliedIndex` counts as caught up.
    return statuses.every((status) => status !== undefined && (status.appliedIndex ?? highest) >= highest);
  };
  await context.until(hasApplied, progress.suspicionMs);
  if (!hasApplied())
    await progress.check({ property: 'status-promises', requests: ['write'], catchesUp: true });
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
