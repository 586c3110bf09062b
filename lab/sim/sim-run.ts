/** One run in virtual time, from a seed to a verdict, with the runner and the properties of every cluster. */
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
import { SimCluster } from './world/sim-cluster.ts';
import { Overheard } from './overheard.ts';
import { RunDigest } from './run-digest.ts';
import { drawSimRun, type SimRunOptions } from './sim-plan.ts';

/** The property or law that failed first, or was not decided. */
export interface FirstFinding {
  readonly property: string;
  readonly message: string;
  /** The virtual time when the law was broken; the end of the run, if its history proves the violation. */
  readonly atSeconds: number;
}

export interface SimOutcome {
  readonly seed: number;
  readonly verdict: OverallVerdict;
  readonly exitCode: ExitCode;
  /** The law that was broken, and after it the history's findings. */
  readonly judgement: Judgement;
  /** Undefined if everything passed. */
  readonly finding: FirstFinding | undefined;
  readonly counts: Counts;
  readonly virtualSeconds: number;
  /** Equal in every run of the same seed. */
  readonly digest: string;
  readonly plan: Plan;
  readonly history: readonly HistoryEvent[];
}

const nsPerSecond = 1e9;

/** @param onCluster may drive or watch the cluster from its beginning, and end the run early */
export async function simulate(
  options: SimRunOptions,
  mutant?: Mutant,
  onCluster?: (cluster: SimCluster, stop: () => void) => void,
): Promise<SimOutcome> {
  const { plan, conditions } = drawSimRun(options);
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
  cluster.onEvent((event, timeNs) => {
    if (event.kind !== 'told') return;
    const trace = traces.get(event.node) ?? [];
    traces.set(event.node, trace);
    // The same lines as those of a process, without the text between.
    for (const line of event.lines) trace.push({ line: line as TraceLine, at: trace.length + 1, timeNs });
  });
  const overheard = new Overheard();
  if (options.overheard === true) cluster.onEvent((event, atNs) => overheard.see(event, atNs));
  const stopping = new AbortController();
  onCluster?.(cluster, () => stopping.abort());
  const { history, failure } = await run({
    plan,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: {
      runId: `sim-${seed}`,
      source: { kind: 'command', argv: ['reference-core'] },
      logDirectory: '',
      env: {},
      readyTimeoutMs: 10_000,
    },
    openHistory: () => ({ append: (line) => digest.text(line), close: () => Promise.resolve() }),
    signal: stopping.signal,
    onEvent: (event) => count(event, counts),
    virtualClock: cluster.clock,
  });
  const { violation } = cluster;
  // A broken law decides the run. The lab may then have failed only because a node was gone.
  if (failure !== undefined && violation === undefined) throw failure;
  const judgement = judge({ plan, history, traces, messages: overheard.passed, brokenLaw: violation });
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
            property: violation.law,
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

/** Fills the counters that follow from the history; the simulated world counts the others. */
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
    throw new LabError('environment', 'A run in virtual time has no environment that could fail.');
  const { name, evidence } = properties.find((property) => property.verdict === verdict) ?? unknown;
  return { property: name, message: evidence[0]?.summary ?? 'no evidence was given', atSeconds };
}
