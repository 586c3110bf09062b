/**
 * A plan describes a run as plain data: the nodes, the workload and the fault schedule. It is generated from
 * a seed and options, written to `plan.json` before the run starts, and can be passed back with `--plan`.
 */
import * as z from 'zod';
import { eventNames } from '../../scenario/event-names.ts';
import { durationMsMax, faultSchema, positiveMs } from '../../scenario/fault.ts';
import { nodesMax, votersMax } from '../../scenario/node-ids.ts';
import { scenarioSchema } from './scenario/planned-scenario.ts';

export * from '../../scenario/event-names.ts';
export * from '../../scenario/fault.ts';
export * from '../../scenario/fault-traits.ts';
export { nodesMax, numberedNodes, votersMax } from '../../scenario/node-ids.ts';

const nodeId = z
  .string()
  .regex(/^[A-Za-z0-9._-]{1,64}$/, 'a node name is 1-64 characters of A-Z a-z 0-9 . _ -');

const events = z.array(z.enum(eventNames)).optional();

/** Something that `node` did, as shown by its message to `peer`. */
export const protocolEventSchema = z.strictObject({
  name: z.enum(eventNames),
  node: z.string(),
  peer: z.string(),
});
export type ProtocolEvent = z.infer<typeof protocolEventSchema>;

/** What a round can wait for. Only the protocol events need captured messages. */
const roundWait = z.enum([...eventNames, 'write', 'leader', 'no-leader', 'done']);
const roundActionSchema = z.union([
  /** Waits for `ms`, or until something happens that usually takes that long. */
  z.strictObject({ until: roundWait.optional(), ms: positiveMs }),
  /** Heals these steps of the round. */
  z.strictObject({ ends: z.array(z.string()).min(1) }),
]);

const stepSchema = z.strictObject({
  /** Identifies the step in the history. Unique within the plan. */
  id: z.string().min(1).max(64),
  /**
   * The start time of the step, measured from the start of the `faults` phase. Steps must be sorted by it.
   */
  afterMs: z.int().min(0).max(durationMsMax),
  /**
   * Delays the start of the step until a condition holds, but by at most `withinMs`. The conditions are:
   * - `leader`: there is a leader.
   * - `two-leaders`: two nodes claim to be the leader.
   * - `change`: a membership change is in progress.
   */
  when: z
    .strictObject({ condition: z.enum(['leader', 'two-leaders', 'change']), withinMs: positiveMs })
    .optional(),
  /**
   * Makes this a triggered step. It waits until the previous triggered step has begun, and then for the next of
   * `events`, but for at most `withinMs`. If `heals` is set, the earlier triggered steps end when it begins,
   * except those with a `message` fault.
   */
  on: z
    .strictObject({ events, withinMs: z.int().min(0).max(durationMsMax), heals: z.literal(true).optional() })
    .optional(),
  /**
   * The steps with this name run one after another, while no other step does. Each lasts until the round ends it, so
   * `afterMs` and `forMs` are only estimates.
   */
  round: z.string().min(1).max(64).optional(),
  fault: faultSchema,
  /** What the round does between this step and its next one. */
  next: z.array(roundActionSchema).max(100).optional(),
  /** Ends a triggered step at the next of these events, even if `forMs` has not passed. */
  until: events,
  /** For a partition only: how often the nodes on each side are chosen again. */
  anewEveryMs: positiveMs.optional(),
  /** How long the fault stays active before it is healed. */
  forMs: positiveMs,
});
export type Step = z.infer<typeof stepSchema>;

export function isTriggered(step: Step): step is Step & { on: NonNullable<Step['on']> } {
  return step.on !== undefined;
}

/** Whether the step chooses its moment and its nodes again in a replay. */
export function followsEvents({ on, round }: Step): boolean {
  return on !== undefined || round !== undefined;
}

/** Whether some faults of the plan wait for the cluster, however long that takes. */
export function hasRounds({ schedule, scenarios = [] }: Pick<Plan, 'schedule' | 'scenarios'>): boolean {
  return scenarios.length > 0 || schedule.some(({ round }) => round !== undefined);
}

/** Returns the ids of the steps that a round heals after this step. */
export function endedBy({ next = [] }: Step): string[] {
  return next.flatMap((action) => ('ends' in action ? action.ends : []));
}

export const workloadNames = ['mixed', 'registers'] as const;
export type WorkloadName = (typeof workloadNames)[number];
/** The workload of `test`, `verify` and `runWorkload`. A plan file that names none has `registers`. */
export const defaultWorkload: WorkloadName = 'mixed';

/** The proxy's process loads this file, and cannot import the workloads. The compiler compares the two lists. */
const dataKinds = [
  'empty-values',
  'case-keys',
  'prefix-keys',
  'unicode-values',
  'json-values',
  'punctuated-keys',
  'long-keys',
  'punctuated-values',
  'control-values',
  'special-keys',
] as const;

const workloadSchema = z.strictObject({
  name: z.enum([...workloadNames, 'custom']),
  /** The module that exports a custom workload. There is none if a test passed the workload as an object. */
  file: z.string().min(1).optional(),
  /** Set if a stored run or a reproducer named the module, which then runs with few permissions. */
  isConfined: z.literal(true).optional(),
  /** The target number of operations per second, across all clients. */
  rate: z.number().positive().max(100_000),
  /** The number of concurrent clients. Each has at most one operation in flight. */
  concurrency: z.int().min(1).max(1_000),
  keys: z.int().min(1).max(1_000),
  /**
   * Whether clients retry a request with its idempotency key after a lost response, if the nodes list the
   * `idempotency` feature. Default true.
   */
  retries: z.boolean().optional(),
  /** Whether the writes that a client would not retry carry no idempotency key. */
  keylessWrites: z.boolean().optional(),
  /** If set, `mixed` also writes these kinds of unusual data, and changes some old keys. */
  data: z.array(z.enum(dataKinds)).readonly().optional(),
  /** Whether clients read a key instead of changing it. */
  readOnly: z.boolean().optional(),
  /** Random bytes that are written to an unchecked key before the faults begin, so that the log spans files. */
  ballastBytes: z
    .int()
    .min(0)
    .max(2 ** 28)
    .optional(),
});

/**
 * A coverage requirement: an event that must occur `atLeast` times, or else the run is inconclusive. See
 * `lab/check/properties/coverage.ts`.
 */
const needSchema = z.strictObject({ name: z.string(), atLeast: z.int().min(1) });

export const planSchema = z.strictObject({
  version: z.literal(1),
  seed: z
    .int()
    .min(0)
    .max(2 ** 32 - 1),
  /** Every node that may take part in the run, including spares. */
  nodes: z.array(nodeId).min(1).max(nodesMax),
  /** The initial configuration. All other nodes are spares, which are started when a step adds them. */
  voters: z.array(nodeId).min(1).max(votersMax),
  /**
   * Set if the simulator also changes the membership on its own. Those changes are not in the history, so the
   * checks cannot know which nodes form a majority.
   */
  othersChangeVoters: z.boolean().optional(),
  /** How long clients and faults run. Healing and the final reads follow afterwards. */
  durationMs: positiveMs,
  heartbeatMs: positiveMs,
  electionMs: z.tuple([positiveMs, positiveMs]),
  snapshotEntries: z.int().positive(),
  /** The client timeout for one attempt. */
  requestTimeoutMs: positiveMs,
  /**
   * After the last heal, the cluster must elect a leader and accept a write within this time. It must be at
   * least 10 × the maximum election timeout.
   */
  recoverWithinMs: positiveMs,
  workload: workloadSchema,
  /**
   * The steps of the plan. The limit is this high because a generated plan has about 5,000 steps per hour.
   */
  schedule: z.array(stepSchema).max(200_000),
  /** The scenarios run one after another, while no step with a fixed time does. */
  scenarios: z.array(scenarioSchema).optional(),
  /** The scenarios of the core that this cluster cannot run. */
  omittedScenarios: z.array(z.strictObject({ name: z.string(), reason: z.string() })).optional(),
  coverage: z.array(needSchema),
  /** The properties that decide the verdict. By default, all do. */
  judgedBy: z.array(z.string()).min(1).readonly().optional(),
  /** If set, a node of the contract owes no progress while another is paused, unless a line asks for it. */
  excusesPauses: z.boolean().optional(),
});
export type Plan = z.infer<typeof planSchema>;
