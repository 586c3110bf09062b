import { seededRandom } from '@raft-lab/workloads';
import { changesOf } from '../needs-of-fault.ts';
import {
  numberedNodes,
  type CoverageNeed,
  type Fault,
  type FaultKind,
  type Plan,
  type Step,
  type WorkloadName,
  votersMax,
} from '../plan.ts';
import type { FaultTemplate, TemplateStep } from './fault-template.ts';
import { faultTemplates, staggeredKills } from './fault-templates.ts';
import type { ScenarioLimits } from './scenarios/chooser.ts';
import { allAbilities, type Abilities } from './scenarios/source.ts';
import { durationMsMin, withDefaultScenarios } from './scenarios/with-scenarios.ts';
import { scheduleTemplates, type ScheduledTemplate } from './schedule-templates.ts';

export { shiftedBy } from './schedule-templates.ts';

/** The options of a generated plan. Everything else is derived from the seed. */
export interface PlanOptions {
  readonly seed: number;
  /** The initial number of voters. Plans with membership changes also have one spare node. */
  readonly nodes: number;
  readonly durationMs: number;
  readonly kinds: readonly FaultKind[];
  readonly rate: number;
  readonly concurrency?: number;
  readonly keys?: number;
  /** Default: `registers`. */
  readonly workload?: WorkloadName;
  /** The unusual data of the workload. If set, some writes also carry no idempotency key. */
  readonly data?: Plan['workload']['data'];
  /**
   * The nodes' heartbeat interval and election timeout. The default follows the Raft paper. The durations of
   * faults scale with the election timeout.
   */
  readonly times?: Times | undefined;
  /** Whether the nodes can change several voters at once. Default true. */
  readonly changesJointly?: boolean;
  /** The minimum throughput for a run to count as a test. Default 5, which any working node far exceeds. */
  readonly operationsPerSecondMin?: number;
  /** Whether the plan may kill the nodes one after another, which leaves logs of different lengths. Default true. */
  readonly staggersKills?: boolean;
  /** Whether a long plan has the scenarios of a default run, instead of only random faults. Default false. */
  readonly hasRounds?: boolean;
  /**
   * The fault kinds that must occur for the run to pass, even if the schedule has no time for them. The
   * default depends on the election timeout. With the default timeout, the list is empty. With any other
   * timeout, it has all of `kinds` that the cluster size allows.
   */
  readonly requiredKinds?: readonly FaultKind[];
  /** Set for a store with an adapter. */
  readonly abilities?: Abilities;
  /** The kinds of fault that a store gets only in scenarios, never at random times. They are not among `kinds`. */
  readonly storeRounds?: {
    readonly kinds: readonly FaultKind[];
    /** @deprecated Use `abilities`. */
    readonly hasSpares?: boolean;
    /** @deprecated Use `abilities`. */
    readonly lists?: boolean;
  };
}

export type Times = Pick<Plan, 'heartbeatMs' | 'electionMs'>;

/** The election timeout that Raft §9.3 suggests, and a heartbeat interval of a third of its minimum. */
export const defaultTimes: Times = { heartbeatMs: 50, electionMs: [150, 300] };
const requestTimeoutMs = 2_000;
const recoverWithinMs = 5_000;
/**
 * The time limit for recovery, as a multiple of the maximum election timeout. The limit is never less than
 * `recoverWithinMs`.
 */
const recoverWithinElections = 10;
/** Enough clients that some are idle while others wait for a response. */
const clientsPerNode = 10;
const keysByDefault = 5;
/**
 * The number of entries between snapshots. It is small so that each node compacts its log dozens of times a
 * minute, and a node that is away for a second or two needs a snapshot.
 */
export const defaultSnapshotEntries = 100;

/** Generates a plan. The same options always produce an identical plan. */
export function generatePlan(options: PlanOptions): Plan {
  const { seed, durationMs, times = defaultTimes } = options;
  const names = numberedNodes(options.nodes + 1);
  const voters = names.slice(0, options.nodes);
  const nodes = hasSpare(options) ? names : voters;
  const { requiredKinds = slowdownOf(options) === 1 ? [] : possibleKinds(options) } = options;
  const [, longestMs] = times.electionMs;
  const timing = {
    seed,
    durationMs,
    isApplicable: applicableWith(options),
    slowdown: slowdownOf(options),
  };
  const scheduled = hasScenarios(options) ? [] : scheduleTemplates(timing);
  const schedule = scheduleOf(scheduled.map(({ steps }) => steps));
  const plan: Plan = {
    version: 1,
    seed,
    nodes,
    voters,
    durationMs,
    heartbeatMs: times.heartbeatMs,
    electionMs: times.electionMs,
    snapshotEntries: defaultSnapshotEntries,
    requestTimeoutMs,
    recoverWithinMs: Math.max(recoverWithinMs, recoverWithinElections * longestMs),
    workload: {
      name: options.workload ?? 'registers',
      rate: options.rate,
      concurrency: options.concurrency ?? clientsPerNode * nodes.length,
      keys: options.keys ?? keysByDefault,
      ...(options.data && { keylessWrites: true, data: options.data }),
    },
    schedule,
    coverage: coverageNeeds(schedule, scheduled, options, hasScenarios(options) ? [] : requiredKinds),
  };
  return hasScenarios(options) ? withDefaultScenarios(plan, scenarioLimitsOf(options)) : plan;
}

/** Returns whether the plan consists of scenarios instead of random faults. */
export function hasScenarios({ hasRounds, durationMs, nodes, kinds }: PlanOptions): boolean {
  return hasRounds === true && durationMs >= durationMsMin && nodes >= 3 && kinds.includes('partition');
}

export function scenarioLimitsOf(options: PlanOptions): ScenarioLimits {
  const {
    nodes,
    kinds,
    storeRounds,
    times = defaultTimes,
    changesJointly = true,
    abilities = allAbilities,
  } = options;
  return {
    nodes,
    kinds: [...kinds, ...(storeRounds?.kinds ?? [])],
    timeoutMs: times.electionMs[1],
    changesJointly,
    abilities: { ...abilities, spares: abilities.spares && nodes < votersMax },
  };
}

/** Returns the requested fault kinds that a sufficiently long plan for this cluster would contain. */
export function possibleKinds(options: PlanOptions): FaultKind[] {
  const applicable = faultTemplates.filter(applicableWith(options));
  return [...new Set(options.kinds)].filter((kind) => applicable.some(({ kinds }) => kinds.includes(kind)));
}

/** Returns the ratio of the election timeout to the default one. Fault durations are scaled by it. */
export function slowdownOf({ times = defaultTimes }: Pick<PlanOptions, 'times'>): number {
  return times.electionMs[1] / defaultTimes.electionMs[1];
}

function hasSpare({ kinds, nodes }: PlanOptions): boolean {
  return kinds.includes('membership') && nodes < votersMax;
}

function applicableWith(options: PlanOptions): (template: FaultTemplate) => boolean {
  const { seed, nodes, kinds, changesJointly = true, staggersKills = true } = options;
  return (template) =>
    template.nodesMin <= nodes &&
    (staggersKills || template !== staggeredKills) &&
    template.kinds.every((kind) => kinds.includes(kind) && (kind !== 'membership' || hasSpare(options))) &&
    (changesJointly || !template.generate(seededRandom(seed)).some(({ fault }) => isJointChange(fault)));
}

function isJointChange(fault: Fault): boolean {
  return fault.kind === 'membership' && (fault.change === 'replace' || /:[2-9]/.test(fault.target));
}

/**
 * Merges the steps of several templates into one chronological schedule. References between the steps of a
 * template (`like:NAME`) are rewritten to step ids.
 */
export function scheduleOf(scheduled: readonly (readonly TemplateStep[])[], idPrefix = 's'): Step[] {
  return scheduled
    .flatMap((steps, group) => steps.map((templateStep) => ({ ...templateStep, group })))
    .sort((a, b) => a.afterMs - b.afterMs)
    .map((templateStep, i) => ({ ...templateStep, id: `${idPrefix}${i + 1}` }))
    .map(({ group, as: _name, ...step }, _, all): Step => {
      const idOf = (name: string) =>
        all.find((other) => other.group === group && other.as === name)?.id ?? name;
      const inIds = (target: string) => target.replace(/(?<=^(?:un)?like:).+/, idOf);
      const fault = { ...step.fault, target: inIds(step.fault.target) };
      if ('others' in fault && fault.others !== undefined) fault.others = inIds(fault.others);
      if (step.round === undefined) return { ...step, fault };
      const isRepeated = all.some((other) => other.round === step.round && other.group < group);
      const next = step.next?.map((action) => ('ends' in action ? { ends: action.ends.map(idOf) } : action));
      return { ...step, fault, round: isRepeated ? `${step.round}-${group}` : step.round, next };
    });
}

/**
 * The number of elections that must occur while clients are running. Fewer are required if the plan deposes
 * fewer leaders.
 */
const electionsNeeded = 3;
/**
 * The number of snapshot installations that a run must observe. Fewer are required if the plan makes fewer
 * nodes fall behind or join.
 */
const installsNeeded = 2;

function coverageNeeds(
  schedule: readonly Step[],
  scheduled: readonly ScheduledTemplate[],
  { durationMs, operationsPerSecondMin = 5 }: PlanOptions,
  requiredKinds: readonly FaultKind[],
): CoverageNeed[] {
  const deposed = scheduled.filter(({ template }) => template.deposes).length;
  const kinds = new Set(
    [...schedule.map(({ fault }) => fault.kind), ...requiredKinds].map((kind) => `fault:${kind}`),
  );
  // Require a membership change to succeed only if it runs alone. Other faults at the same time can prevent
  // the change.
  const alone = scheduled
    .filter(({ template }) => template.combination === undefined)
    .flatMap(({ steps }) => steps);
  const changes = new Set(alone.flatMap(({ fault }) => changesOf(fault)));
  const additions = schedule.filter(
    ({ fault }) => fault.kind === 'membership' && fault.change === 'add',
  ).length;
  const installs = additions + schedule.filter(({ fault }) => fault.kind === 'fall-behind').length;
  const partitions = new Set(
    schedule.flatMap(({ fault }) => (fault.kind === 'partition' ? [`fault:partition:${fault.cut}`] : [])),
  );
  return [
    {
      name: 'operations-ok',
      atLeast: Math.max(1, Math.floor((operationsPerSecondMin * durationMs) / 1_000)),
    },
    ...(deposed > 0 ? [{ name: 'elections', atLeast: Math.min(electionsNeeded, deposed) }] : []),
    ...(installs > 0 ? [{ name: 'snapshot-installs', atLeast: Math.min(installsNeeded, installs) }] : []),
    ...(additions > 0 ? [{ name: 'snapshot-installs:joiner', atLeast: 1 }] : []),
    ...[...kinds, ...partitions, ...changes].sort().map((name) => ({ name, atLeast: 1 })),
  ];
}

/**
 * Returns a seed based on the current time. This is the only random value that is not derived from a seed.
 */
export function randomSeed(): number {
  return seededRandom(Date.now() >>> 0).int(0, 2 ** 32 - 1);
}

export const seedMax = 2 ** 32 - 1;
