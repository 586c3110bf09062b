/** The reference node in `simulatePlan`, with the observers that only it can have. */
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import type { PropertyResult } from '../check/property.ts';
import type { ExitCode, OverallVerdict } from '../check/verdict.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { TraceEvent, TraceLine } from '../formats/history/trace.ts';
import { LabError } from '../support/lab-error.ts';
import type { SimCluster } from './cluster/sim-cluster.ts';
import { simulatePlan, type PlanSimulation } from './cluster/simulate-plan.ts';
import { MessageTranslator } from './reference/message-translator.ts';
import { referenceCluster, type ReferenceProgram } from './reference/reference-program.ts';
import { generateSimRun, type SimRunOptions, type SimSetup } from './sim-plan.ts';
import type { Counts } from './world/counters.ts';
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

export interface SimOutcome extends PlanSimulation {
  readonly seed: number;
  readonly verdict: OverallVerdict;
  readonly exitCode: ExitCode;
  /** Undefined if everything passed. */
  readonly finding: FirstFinding | undefined;
  readonly counts: Counts;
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
  const traces = new Map<NodeId, TraceEvent[]>();
  const capture = new MessageTranslator();
  const violationOf = ({ violation }: ReferenceProgram) => (stopsAtExit ? undefined : violation);
  const { cluster, ...simulation } = await simulatePlan(plan, {
    createCluster(stop) {
      const created = referenceCluster({
        ...plan,
        ...machines,
        checksInvariants: invariants !== undefined,
        keepGoing: invariants === 'emit',
        isTraced: traced,
        mutant,
      });
      if (traced) created.onEvent(traceRecorder(traces));
      if (captured) created.onEvent((event, atNs) => capture.see(event, atNs));
      onCluster?.(created, stop);
      return created;
    },
    stopsAt: ({ f }) => stopsAtExit && f === 'exit',
    messages: machines.usesRpc === true ? undefined : capture.passed,
    forChecks: ({ program }) => ({ traces, simViolation: violationOf(program) }),
    checksLive,
    signal,
  });
  const { verdict, exitCode, properties } = simulation.judgement;
  const violation = violationOf(cluster.program);
  const finding =
    violation === undefined
      ? findingOf(properties, verdict, simulation.virtualSeconds)
      : {
          property: violation.invariant,
          message: violation.message,
          atSeconds: violation.atNs / nsPerSecond,
        };
  return { ...simulation, seed: plan.seed, verdict, exitCode, finding, counts: cluster.counts };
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
