/**
 * Computes `Facts`: the data about a run that all checks and reports use. It is derived from the run's plan
 * and history.
 */
import { certainVoters, possibleVoters } from '../../formats/history/configurations.ts';
import { recordedGuarantees, type Guarantees } from '../../formats/history/guarantees.ts';
import type {
  CertainViolation,
  HistoryEvent,
  Membership,
  NodeId,
  Phase,
} from '../../formats/history/history.ts';
import { delaysOf, type Delays } from '../../formats/history/delays.ts';
import type { HistoryTail } from '../../formats/history/read-history.ts';
import { pairOperations, type Operation } from '../../formats/history/operations.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { NodeLogs } from '../../formats/history/free-form-lines.ts';
import { setupOf, type RunSetup } from '../../formats/history/setup.ts';
import type { Traces } from '../../formats/history/trace.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { firstIndex } from '../../support/first-index.ts';
import type { CheckResult } from '../check-result.ts';
import type { SimViolation } from '../invariants/violation.ts';
import type { RaftRuleName } from '../rules/rules.ts';
import { faultFreeIntervals, stableIntervals, type StableInterval } from './fault-free.ts';
import {
  committedChanges,
  requestedChangesOf,
  type CommittedChange,
  type RequestedChange,
  type ChangeAttempt,
} from './changes.ts';
import { uptimesOf, partialPollsOf, pollsOf, type PartialPoll, type Uptime, type Poll } from './polls.ts';
import { periodsOf, type Period, type Span } from './periods.ts';
import { stepsOf, type StepTimes } from './steps.ts';

export interface Run {
  readonly plan: Plan;
  readonly history: readonly HistoryEvent[];
  /**
   * The traces of the nodes that have the `trace` feature. Library users pass them to `judge` in this field.
   */
  readonly traces?: Traces | undefined;
  /** The output of each node that printed anything other than trace lines. */
  readonly logs?: NodeLogs | undefined;
  /** The captured messages between the nodes, if the lab could decode them. */
  readonly messages?: readonly MessageLine[] | undefined;
  /** The first violation that the simulator observed. */
  readonly simViolation?: SimViolation | undefined;
  /** The fake peers that the caller simulates. The messages that they send are not checked. */
  readonly played?: readonly NodeId[] | undefined;
  /** The end of the history, if the history was too long to keep all of it in memory. */
  readonly rest?: HistoryTail | undefined;
  /** The files of the run that exist but could not be read, each with the reason. */
  readonly unread?: readonly string[] | undefined;
  /** Results that were recorded with the run, and that its history cannot give again. */
  readonly recordedResults?: readonly CheckResult[] | undefined;
  /** Selects the failures that the user has accepted. The properties leave them out. An update accepts all, unless `only` is set. */
  readonly accepts?: (
    property: string,
    evidence: { readonly summary: string; readonly rule?: RaftRuleName },
    only?: 'listed',
  ) => boolean;
}

export interface Facts extends Run, Delays, RunSetup {
  readonly guarantees: Guarantees;
  /** The time of the last history event. */
  readonly endNs: number;
  /** Set if the run was stopped at a violation. */
  readonly stoppedAt?: CertainViolation | undefined;
  readonly operations: readonly Operation[];
  /** The phases that the run reached, in order. The last one lasts until the end of the run. */
  readonly phases: ReadonlyMap<Phase, PhaseSpan>;
  readonly lives: ReadonlyMap<NodeId, readonly Uptime[]>;
  /** The nodes' responses to `GET /status`, in order of arrival. */
  readonly polls: readonly Poll[];
  readonly pollsByNode: ReadonlyMap<NodeId, readonly Poll[]>;
  readonly partialPolls: readonly PartialPoll[];
  /** The features that at least one node reported. */
  readonly features: ReadonlySet<string>;
  /** The steps of the plan that the run reached, in order. */
  readonly steps: readonly StepTimes[];
  /** The membership changes that the lab requested, each with its attempts. */
  readonly goals: readonly RequestedChange[];
  /** The attempts of all membership changes in `goals`. */
  readonly tries: readonly ChangeAttempt[];
  /** The membership changes in `goals` that were committed. */
  readonly committed: readonly CommittedChange[];
  /** The run, split wherever the phase, the running nodes, the faults or the configuration change. */
  readonly periods: readonly Period[];
  /** The intervals in which no fault was active and every started node was running. */
  readonly calm: readonly Span[];
  /**
   * The intervals with no fault, a known configuration, and no membership change or leadership transfer in
   * progress.
   */
  readonly settled: readonly StableInterval[];
  /** The configurations that may be in effect at the end of the run. The end-of-run checks use them. */
  readonly finalConfigurations: readonly Membership[];
  /** The nodes that are voters in every one of `finalConfigurations`. */
  readonly finalVoters: readonly NodeId[];
  /** The nodes whose files the lab damaged at any time. */
  readonly damaged: ReadonlySet<NodeId>;
}

export interface PhaseSpan extends Span {
  /** The index of the history event that started the phase. */
  readonly index: number;
}

/**
 * @throws LabError `store` if the invocations and completions in the history are inconsistent, which cannot
 * happen in a history that the lab recorded
 */
export function factsOf(run: Run): Facts {
  const { plan, history } = run;
  const endNs = history.at(-1)?.time ?? 0;
  const phases = phasesOf(history);
  const lives = uptimesOf(history);
  const polls = pollsOf(history, lives);
  const partialPolls = partialPollsOf(history);
  const goals = requestedChangesOf(history);
  const periods = periodsOf(plan, history);
  const finalConfigurations = possibleAt(periods, phases.get('final-reads')?.fromNs ?? Infinity);
  const setup = setupOf(history);
  return {
    ...run,
    ...setup,
    guarantees: recordedGuarantees(setup),
    endNs,
    stoppedAt: history.findLast((event) => event.f === 'violation')?.value,
    operations: pairOperations(history),
    phases,
    lives,
    polls,
    pollsByNode: Map.groupBy(polls, ({ node }) => node),
    partialPolls,
    features: featuresOf([...polls, ...partialPolls]),
    steps: stepsOf(history, endNs, setup.skippedDiskFaults === undefined),
    goals,
    tries: goals.flatMap(({ tries }) => tries),
    committed: committedChanges(goals),
    periods,
    calm: faultFreeIntervals(periods),
    settled: stableIntervals(periods),
    ...delaysOf(history),
    finalConfigurations,
    finalVoters: certainVoters(finalConfigurations),
    damaged: periods.at(-1)?.damaged ?? new Set(),
  };
}

/** Whether the nodes' adapter reports no role together with a term. The lab itself supplies the role `idle`. */
export function lacksTerms({ polls, partialPolls }: Facts): boolean {
  return partialPolls.length > 0 && polls.every(({ status }) => status.role === 'idle');
}

function featuresOf(polls: readonly PartialPoll[]): Set<string> {
  const features = new Set<string>();
  for (const { status } of polls) for (const feature of status.features) features.add(feature);
  return features;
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

/** Returns every node that may have been a voter at the given time. */
export function votersAt({ periods }: Facts, atNs: number): readonly NodeId[] {
  return possibleVoters(possibleAt(periods, atNs));
}

/** Returns every configuration that may have been in effect between `fromNs` and `toNs`. */
export function configurationsBetween(
  { periods }: Facts,
  fromNs: number,
  toNs: number,
): readonly Membership[] {
  const later = periods.slice(firstAfter(periods, fromNs), firstAfter(periods, toNs));
  return [...possibleAt(periods, fromNs), ...later.flatMap(({ possible }) => possible)];
}

function possibleAt(periods: readonly Period[], atNs: number): readonly Membership[] {
  return periods[firstAfter(periods, atNs) - 1]?.possible ?? [];
}

function firstAfter(periods: readonly Period[], atNs: number): number {
  return firstIndex(periods, ({ fromNs }) => fromNs > atNs);
}
