/**
 * Runs a plan on the reference node in virtual time. The test runner and the checks are the same as for a
 * real cluster.
 */
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { LiveChecker } from '../check/live-checker.ts';
import type { PropertyResult } from '../check/property.ts';
import { judge, type ExitCode, type Judgement, type OverallVerdict } from '../check/verdict.ts';
import type { HistoryEvent, NodeId } from '../formats/history/history.ts';
import type { MessageLine } from '../formats/history/messages.ts';
import { isClientEvent } from '../formats/history/operations.ts';
import type { TraceEvent, TraceLine } from '../formats/history/trace.ts';
import type { Plan } from '../formats/plan/plan.ts';
import type { LiveCheck } from '../run/live-check.ts';
import { loadSchedule } from '../run/load-schedule.ts';
import { run } from '../run/run.ts';
import { LabError } from '../support/lab-error.ts';
import type { SimCluster } from './cluster/sim-cluster.ts';
import { MessageTranslator } from './reference/message-translator.ts';
import { referenceCluster } from './reference/reference-program.ts';
import { generateSimRun, type SimRunOptions, type SimSetup } from './sim-plan.ts';
import { simClusterOptions } from './world/cluster-options.ts';
import type { Counts } from './world/counters.ts';
import { RunDigest } from './world/run-digest.ts';
import type { WorldListener } from './world/world-event.ts';

/** The first property or invariant that failed or was inconclusive. */
export interface FirstFinding {
  readonly property: string;
  readonly message: string;
  /**
   * The virtual time at which the invariant was violated. For a problem that was found by checking the
   * history afterwards, it is the time at which the run ended.
   */
  readonly atSeconds: number;
}

export interface SimOutcome {
  readonly seed: number;
  readonly verdict: OverallVerdict;
  readonly exitCode: ExitCode;
  /** The results of all checks. If an invariant was violated, that violation is listed first. */
  readonly judgement: Judgement;
  /** Undefined if everything passed. */
  readonly finding: FirstFinding | undefined;
  readonly counts: Counts;
  readonly virtualSeconds: number;
  /** A hash of the run's events. It is the same for every run of a seed. */
  readonly digest: string;
  readonly plan: Plan;
  readonly history: readonly HistoryEvent[];
  /** The messages that were checked. */
  readonly messages: readonly MessageLine[];
}

/** What watches a run besides the checks that any node gets. */
interface Observers {
  /** Checks the nodes' internal state after every event. A violation fails the run, or is only an event of the cluster. */
  readonly invariants?: 'fail' | 'emit' | undefined;
  /** Whether the nodes print trace lines, which are then checked too. */
  readonly traced?: boolean | undefined;
  /** Whether messages are captured and checked. Those of nodes that use RPCs always are. */
  readonly captured?: boolean | undefined;
  /** Whether an exception in a node is seen only as an exit, like that of a process, and ends the run. */
  readonly stopsAtExit?: boolean;
  /** Whether the run stops at its first certain violation, as a real run does. */
  readonly checksLive?: boolean;
  /** Called before the run starts. It can observe or drive the cluster, and end the run with `stop`. */
  readonly onCluster?: ((cluster: SimCluster, stop: () => void) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

const nsPerSecond = 1e9;

/** Runs the plan that a seed stands for in the playground and in the tables of mutants. */
export function simulate(
  options: SimRunOptions,
  mutant?: Mutant,
  onCluster?: Observers['onCluster'],
): Promise<SimOutcome> {
  const { blackBox, keepGoing, traced, captured } = options;
  const usual = blackBox === true ? undefined : 'fail';
  const invariants = keepGoing === true ? 'emit' : usual;
  const checksLive = invariants === undefined;
  return simulateReference(mutant, generateSimRun(options), {
    invariants,
    traced,
    captured,
    checksLive,
    onCluster,
  });
}

export async function simulateReference(
  mutant: Mutant | undefined,
  { plan, ...machines }: SimSetup,
  {
    invariants,
    traced = false,
    captured = false,
    stopsAtExit = false,
    checksLive = false,
    onCluster,
    signal,
  }: Observers = {},
): Promise<SimOutcome> {
  const { seed } = plan;
  const createSchedule = await loadSchedule(plan);
  await using cluster = referenceCluster({
    ...plan,
    ...machines,
    checksInvariants: invariants !== undefined,
    keepGoing: invariants === 'emit',
    isTraced: traced,
    mutant,
  });
  const { counts } = cluster;
  const digest = new RunDigest();
  cluster.onEvent((event, atNs) => digest.event(event, atNs));
  const traces = new Map<NodeId, TraceEvent[]>();
  if (traced) cluster.onEvent(traceRecorder(traces));
  const capture = new MessageTranslator();
  if (captured) cluster.onEvent((event, atNs) => capture.see(event, atNs));
  const messages = machines.usesRpc === true ? cluster.observed.messages : capture.passed;
  const stopping = new AbortController();
  onCluster?.(cluster, () => stopping.abort());
  const { history, failure } = await run({
    plan,
    createSchedule,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: simClusterOptions,
    openHistory: () => ({ append: (line) => digest.text(line), close: () => Promise.resolve() }),
    signal: signal === undefined ? stopping.signal : AbortSignal.any([signal, stopping.signal]),
    onEvent(event) {
      count(event, counts);
      if (stopsAtExit && event.f === 'exit') stopping.abort();
    },
    liveCheck: checksLive ? liveCheckOf(plan, messages) : undefined,
    stopsAtStall: checksLive,
    virtualClock: cluster.clock,
  });
  const violation = stopsAtExit ? undefined : cluster.program.violation;
  // Report an invariant violation in preference to an error of the test runner. The runner may have failed
  // only because the violation crashed a node.
  if (failure !== undefined && violation === undefined) throw failure;
  const judgement = judge({ plan, history, traces, messages, simViolation: violation });
  const { verdict, exitCode } = judgement;
  const virtualSeconds = cluster.clock.nowNs() / nsPerSecond;
  return {
    seed,
    verdict,
    exitCode,
    judgement,
    finding:
      violation === undefined
        ? findingOf(judgement.properties, verdict, virtualSeconds)
        : {
            property: violation.invariant,
            message: violation.message,
            atSeconds: violation.atNs / nsPerSecond,
          },
    counts,
    virtualSeconds,
    digest: digest.hash,
    plan,
    history,
    messages,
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

function traceRecorder(traces: Map<NodeId, TraceEvent[]>): WorldListener {
  return (event, timeNs) => {
    if (event.kind !== 'trace') return;
    const trace = traces.get(event.node) ?? [];
    traces.set(event.node, trace);
    // A real process would print these lines as JSON. Here the objects are passed on without being serialized.
    for (const line of event.lines) trace.push({ line: line as TraceLine, at: trace.length + 1, timeNs });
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

const unknown: Pick<PropertyResult, 'name' | 'evidence'> = { name: 'unknown', evidence: [] };

function findingOf(
  properties: readonly PropertyResult[],
  verdict: OverallVerdict,
  atSeconds: number,
): FirstFinding | undefined {
  if (verdict === 'pass') return undefined;
  if (verdict === 'error')
    throw new LabError(
      'environment',
      'A simulated run reported an environment error. This is a bug in the lab.',
    );
  const outcome = verdict === 'fail' ? 'failed' : 'inconclusive';
  const { name, evidence } = properties.find((property) => property.outcome === outcome) ?? unknown;
  return { property: name, message: evidence[0]?.summary ?? 'no evidence was given', atSeconds };
}
