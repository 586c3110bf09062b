/**
 * Runs one seed in the simulator and returns its verdict. The test runner and the checks are the same as for
 * a real cluster.
 */
import { LabError } from '../support/lab-error.ts';
import type { HistoryEvent, NodeId } from '../formats/history/history.ts';
import type { TraceEvent, TraceLine } from '../formats/history/trace.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { isClientEvent } from '../formats/history/operations.ts';
import { run } from '../run/run.ts';
import { judge, type ExitCode, type Judgement, type OverallVerdict } from '../check/verdict.ts';
import type { PropertyResult } from '../check/property.ts';
import type { Counts } from './counters.ts';
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { simClusterOptions } from './world/cluster-options.ts';
import { SimCluster } from './world/sim-cluster.ts';
import type { WorldListener } from './world/world-event.ts';
import { SimMessageCapture } from './sim-message-capture.ts';
import { RunDigest } from './run-digest.ts';
import { generateSimRun, type SimRunOptions } from './sim-plan.ts';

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
}

const nsPerSecond = 1e9;

/**
 * @param onCluster called before the run starts. It can observe or drive the cluster, and end the run with
 * `stop`.
 */
export async function simulate(
  options: SimRunOptions,
  mutant?: Mutant,
  onCluster?: (cluster: SimCluster, stop: () => void) => void,
): Promise<SimOutcome> {
  const { plan, conditions } = generateSimRun(options);
  const { seed } = plan;
  await using cluster = new SimCluster({
    ...plan,
    conditions,
    checksInvariants: options.blackBox !== true || options.keepGoing === true,
    keepGoing: options.keepGoing === true,
    isTraced: options.traced === true,
    mutant,
  });
  const { counts } = cluster;
  const digest = new RunDigest();
  cluster.onEvent((event, atNs) => digest.event(event, atNs));
  const traces = new Map<NodeId, TraceEvent[]>();
  const recordTrace: WorldListener = (event, timeNs) => {
    if (event.kind !== 'trace') return;
    const trace = traces.get(event.node) ?? [];
    traces.set(event.node, trace);
    // A real process would print these trace lines as JSON. Here the objects are passed on without being
    // serialized.
    for (const line of event.lines) trace.push({ line: line as TraceLine, at: trace.length + 1, timeNs });
  };
  if (options.traced === true) cluster.onEvent(recordTrace);
  const capture = new SimMessageCapture();
  if (options.captured === true) cluster.onEvent((event, atNs) => capture.see(event, atNs));
  const stopping = new AbortController();
  onCluster?.(cluster, () => stopping.abort());
  const { history, failure } = await run({
    plan,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: simClusterOptions,
    openHistory: () => ({ append: (line) => digest.text(line), close: () => Promise.resolve() }),
    signal: stopping.signal,
    onEvent: (event) => count(event, counts),
    virtualClock: cluster.clock,
  });
  const { violation } = cluster;
  // Report an invariant violation in preference to an error of the test runner. The runner may have failed
  // only because the violation crashed a node.
  if (failure !== undefined && violation === undefined) throw failure;
  const judgement = judge({ plan, history, traces, messages: capture.passed, simViolation: violation });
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
  const { name, evidence } = properties.find((property) => property.verdict === verdict) ?? unknown;
  return { property: name, message: evidence[0]?.summary ?? 'no evidence was given', atSeconds };
}
