/** The facts of a run, worked out once from its plan and history for all properties and reports. */
import { certainVoters, possibleVoters } from '../../formats/history/configurations.ts';
import type { HistoryEvent, Membership, NodeId, Phase } from '../../formats/history/history.ts';
import { delaysOf, type Delays } from '../../formats/history/hold-ups.ts';
import type { Rest } from '../../formats/history/read-history.ts';
import { pairOperations, type Operation } from '../../formats/history/operations.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { NodeLogs } from '../../formats/history/own-lines.ts';
import { setupOf, type RunSetup } from '../../formats/history/setup.ts';
import type { Traces } from '../../formats/history/trace.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { InvariantName } from '../invariants/violation.ts';
import { calmTimes, settledTimes, type SettledTime } from './calm.ts';
import { committedChanges, goalsOf, type CommittedChange, type Goal, type Try } from './changes.ts';
import { lifeSpans, pollsOf, type Uptime, type Poll } from './polls.ts';
import { periodsOf, type Period, type Span } from './periods.ts';
import { stepsOf, type StepTimes } from './steps.ts';

export interface Run {
  readonly plan: Plan;
  readonly history: readonly HistoryEvent[];
  /** The traces of nodes with the feature `trace`. Users of the library give them to `judge` by this name. */
  readonly traces?: Traces | undefined;
  /** The output of nodes that print more than these lines. */
  readonly logs?: NodeLogs | undefined;
  /** The messages between the nodes, if the lab understood them. */
  readonly messages?: readonly MessageLine[] | undefined;
  /** Nodes that the caller plays itself: their messages are not judged. */
  readonly played?: readonly NodeId[] | undefined;
  /** The end of a long history, which could not be kept. */
  readonly rest?: Rest | undefined;
  /** Records of the run that are there and cannot be read, each with the reason. */
  readonly unread?: readonly string[] | undefined;
  /** The first violation that the simulator observed. `message` is a complete sentence. */
  readonly brokenLaw?:
    | { readonly law: InvariantName; readonly node: NodeId; readonly message: string; readonly atNs: number }
    | undefined;
}

export interface Facts extends Run, Delays, RunSetup {
  /** The time of the last line. */
  readonly endNs: number;
  readonly operations: readonly Operation[];
  /** The phases that the run came to, in order; the last one ends with the run. */
  readonly phases: ReadonlyMap<Phase, PhaseSpan>;
  readonly lives: ReadonlyMap<NodeId, readonly Uptime[]>;
  /** The nodes' answers to `GET /status`, in the order in which they arrived. */
  readonly polls: readonly Poll[];
  readonly pollsByNode: ReadonlyMap<NodeId, readonly Poll[]>;
  /** Every feature that any node ever listed. */
  readonly features: ReadonlySet<string>;
  /** Each step of the plan that the run came to, in order. */
  readonly steps: readonly StepTimes[];
  /** The changes of the configuration that the lab asked for, each with all its tries. */
  readonly goals: readonly Goal[];
  /** The tries of all these. */
  readonly tries: readonly Try[];
  readonly committed: readonly CommittedChange[];
  /** From one change of the conditions to the next. */
  readonly periods: readonly Period[];
  readonly calm: readonly Span[];
  readonly settled: readonly SettledTime[];
  /** The configurations that may be in force at the end, for which the contract has promises. */
  readonly finalConfigurations: readonly Membership[];
  /** The nodes that certainly vote then. */
  readonly finalVoters: readonly NodeId[];
}

export interface PhaseSpan extends Span {
  /** The history line that began it. */
  readonly index: number;
}

/** @throws LabError `store` if no lab can have written these operations */
export function factsOf(run: Run): Facts {
  const { plan, history } = run;
  const endNs = history.at(-1)?.time ?? 0;
  const phases = phasesOf(history);
  const lives = lifeSpans(history);
  const polls = pollsOf(history, lives);
  const goals = goalsOf(history);
  const periods = periodsOf(plan, history);
  const finalConfigurations = possibleAt(periods, phases.get('final-reads')?.fromNs ?? Infinity);
  const setup = setupOf(history);
  return {
    ...run,
    ...setup,
    endNs,
    operations: pairOperations(history),
    phases,
    lives,
    polls,
    pollsByNode: Map.groupBy(polls, ({ node }) => node),
    features: new Set(polls.flatMap(({ status }) => status.features)),
    steps: stepsOf(history, endNs, setup.skippedDiskFaults === undefined),
    goals,
    tries: goals.flatMap(({ tries }) => tries),
    committed: committedChanges(goals),
    periods,
    calm: calmTimes(periods),
    settled: settledTimes(periods),
    ...delaysOf(history),
    finalConfigurations,
    finalVoters: certainVoters(finalConfigurations),
  };
}

export function phasesOf(history: readonly HistoryEvent[]): Map<Phase, PhaseSpan> {
  const begins = history.filter((event) => event.f === 'phase');
  const endNs = history.at(-1)?.time ?? 0;
  return new Map(
    begins.map(({ value, index, time }, at) => [
      value,
      { index, fromNs: time, toNs: begins[at + 1]?.time ?? endNs },
    ]),
  );
}

/** Every node whose vote may have counted at a time. */
export function votersAt({ periods }: Facts, atNs: number): readonly NodeId[] {
  return possibleVoters(possibleAt(periods, atNs));
}

/** Every configuration that may have been in force at some time between these two. */
export function configurationsBetween(
  { periods }: Facts,
  fromNs: number,
  toNs: number,
): readonly Membership[] {
  const later = periods.filter((period) => period.fromNs > fromNs && period.fromNs <= toNs);
  return [...possibleAt(periods, fromNs), ...later.flatMap(({ possible }) => possible)];
}

function possibleAt(periods: readonly Period[], atNs: number): readonly Membership[] {
  return periods.findLast(({ fromNs }) => fromNs <= atNs)?.possible ?? [];
}
