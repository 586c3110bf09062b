/** Runs a plan on a simulated cluster, and judges it. The test runner and the checks are the same as for a real one. */
import type { Run } from '../../check/facts/facts.ts';
import { LiveChecker } from '../../check/live-checker.ts';
import { unmetRequirements } from '../../check/properties/coverage.ts';
import { judge, type Judgement } from '../../check/verdict.ts';
import { hasFreeFormLines } from '../../formats/history/free-form-lines.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import { isClientEvent } from '../../formats/history/operations.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { LiveCheck } from '../../run/live-check.ts';
import { loadSchedule } from '../../run/load-schedule.ts';
import { run } from '../../run/run.ts';
import { simClusterOptions } from '../world/cluster-options.ts';
import type { Counts } from '../world/counters.ts';
import type { SimCluster } from './sim-cluster.ts';

export interface SimulationOptions<Cluster extends SimCluster> {
  /** Its clock runs at once, so it is created only when the run is ready to begin. `stop` ends the run. */
  readonly createCluster: (stop: () => void) => Cluster;
  /** Whether the run stops soon after this event. What has happened until then is judged. */
  readonly stopsAt?: (event: HistoryEvent) => boolean;
  /** Whether the run stops at its first certain violation, as a real run does. */
  readonly checksLive?: boolean;
  /** Whether the faults go on until the plan's coverage is met, as in a real run. */
  readonly extendsRun?: boolean;
  /** Whether the nodes print what their author likes. That is judged, but a further print must not change the digest. */
  readonly printsFreely?: boolean;
  /** Replaces the cluster's own capture. It grows during the run. */
  readonly messages?: readonly MessageLine[] | undefined;
  /** Returns what else the checks get, once the run has ended. */
  readonly forChecks?: (cluster: Cluster) => Pick<Run, 'traces' | 'simViolation' | 'accepts'>;
  readonly signal?: AbortSignal | undefined;
}

export interface PlanSimulation {
  readonly plan: Plan;
  readonly history: readonly HistoryEvent[];
  /** The messages that were checked. */
  readonly messages: readonly MessageLine[];
  readonly logs: ReadonlyMap<NodeId, string>;
  /** The results of all checks. If an invariant was violated, that violation is listed first. */
  readonly judgement: Judgement;
  readonly virtualSeconds: number;
  /** A hash of the run's events. It is the same for every run of a seed. */
  readonly digest: string;
}

export async function simulatePlan<Cluster extends SimCluster>(
  plan: Plan,
  options: SimulationOptions<Cluster>,
): Promise<PlanSimulation & { readonly cluster: Cluster }> {
  const { stopsAt, checksLive = false, extendsRun = false, printsFreely = false, signal } = options;
  const createSchedule = await loadSchedule(plan);
  const stopping = new AbortController();
  await using cluster = options.createCluster(() => stopping.abort());
  const { clock, counts, observed } = cluster;
  const messages = options.messages ?? observed.messages;
  const startsCalm = cluster.areFaultsFrozen;
  cluster.onEvent((event, atNs) => observed.digest.event(event, atNs));
  const { history, failure, removed } = await run({
    plan,
    createSchedule,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: simClusterOptions,
    openHistory: () => ({
      append: (line) => observed.digest.text(printsFreely ? withoutOutput(line) : line),
      close: () => Promise.resolve(),
    }),
    signal: signal === undefined ? stopping.signal : AbortSignal.any([signal, stopping.signal]),
    onEvent(event) {
      count(event, counts);
      if (startsCalm && event.f === 'phase' && event.value === 'faults') cluster.freezeFaults(false);
      if (stopsAt?.(event) === true) stopping.abort();
    },
    ...(extendsRun && { lacking: (events) => unmetRequirements({ plan, history: events }) }),
    liveCheck: checksLive ? liveCheckOf(plan, messages) : undefined,
    stopsAtStall: checksLive,
    virtualClock: clock,
  });
  await removed;
  const further = options.forChecks?.(cluster);
  // Report an invariant violation in preference to an error of the test runner. The runner may have failed
  // only because the violation crashed a node.
  if (failure !== undefined && further?.simViolation === undefined) throw failure;
  const logs = new Map(plan.nodes.map((node) => [node, cluster.node(node).machine.output.log]));
  const printed = printsFreely ? new Map([...logs].filter(([, log]) => hasFreeFormLines(log))) : undefined;
  return {
    cluster,
    plan,
    history,
    messages,
    logs,
    judgement: judge({ ...further, plan, history, messages, logs: printed }),
    virtualSeconds: clock.nowNs() / 1e9,
    digest: observed.digest.hash,
  };
}

/** @param messages grows during the run */
function liveCheckOf(plan: Plan, messages: readonly MessageLine[]): LiveCheck {
  const checker = new LiveChecker(plan, messages);
  return ({ events }) => {
    checker.add(events);
    return Promise.resolve(checker.check());
  };
}

/** Updates the counters that derive from the history. The simulated cluster updates the others. */
function count(event: HistoryEvent, counts: Counts): void {
  if (isClientEvent(event)) {
    if (event.type === 'invoke') counts.operationsBegun += 1;
    if (event.type === 'ok') counts.operationsAnswered += 1;
  } else if (event.process === 'nemesis') {
    const { stage, fault } = event.value;
    const isOneWay = fault.kind === 'partition' && fault.shape === 'one-way';
    if (stage === 'in-force' && isOneWay) counts.oneWayCuts += 1;
  }
}

/** Cuts a line of the history before what the node printed, which the events of a crash include. */
function withoutOutput(line: string): string {
  const at = line.indexOf('"output":');
  return at < 0 ? line : line.slice(0, at);
}
