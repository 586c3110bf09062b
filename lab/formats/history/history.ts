/**
 * The schema of a run's history: `history.jsonl` has one JSON object per line, in recording order, and uses
 * Jepsen's terms. `docs/reference/history.md` documents it. Verdicts, reports and grades are pure functions of the
 * history and the plan.
 */
import * as z from 'zod';
import { heldConnectionSchema } from '../../scenario/fault.ts';
import {
  damageKind,
  faultKinds,
  faultSchema,
  messageEffectSchema,
  protocolEventSchema,
} from '../plan/plan.ts';

const index = z.int().min(0);
/** Nanoseconds since the start of the run, on one monotonic clock. */
const time = z.int().min(0);
const node = z.string();
export type NodeId = z.infer<typeof node>;
const key = z.string();
const value = z.string();

/** One attempt of an operation. An operation with an idempotency key may have several. */
const attempt = z.strictObject({
  node,
  time,
  /**
   * Either an HTTP status with its problem type, such as `503 not-leader`, or the reason why there was no
   * response: `timeout`, `closed` or `not-sent`.
   */
  result: z.string(),
});
export type RequestAttempt = z.infer<typeof attempt>;

const client = {
  index,
  time,
  process: z.int().min(0),
  key,
  node,
  error: z.string().optional(),
  attempts: z.array(attempt).optional(),
  /** Set on the invocation of an operation that a user's test chose, as opposed to a random client. */
  scripted: z.literal(true).optional(),
};
const casArguments = z.strictObject({ from: value.nullable(), to: value });
const casResult = z.strictObject({ swapped: z.boolean(), value: value.nullable().optional() });

export const clientEventSchema = z.union([
  z.strictObject({
    ...client,
    type: z.enum(['invoke', 'fail', 'info']),
    f: z.literal('read'),
    value: z.null(),
  }),
  z.strictObject({ ...client, type: z.literal('ok'), f: z.literal('read'), value: value.nullable() }),
  z.strictObject({ ...client, type: z.enum(['invoke', 'ok', 'fail', 'info']), f: z.literal('write'), value }),
  z.strictObject({
    ...client,
    type: z.enum(['invoke', 'fail', 'info']),
    f: z.literal('cas'),
    value: casArguments,
  }),
  z.strictObject({ ...client, type: z.literal('ok'), f: z.literal('cas'), value: casResult }),
  z.strictObject({
    ...client,
    type: z.enum(['invoke', 'ok', 'fail', 'info']),
    f: z.literal('append'),
    value,
  }),
]);
export type ClientEvent = z.infer<typeof clientEventSchema>;

const linkEffect = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.enum(['close', 'black-hole', 'hold']) }),
  z.strictObject({ kind: z.literal('latency'), latencyMs: z.number(), jitterMs: z.number() }),
  z.strictObject({ kind: z.literal('bandwidth'), kilobytesPerSecond: z.number() }),
  z.strictObject({
    kind: z.literal('slicer'),
    averageBytes: z.number(),
    variationBytes: z.number(),
    delayUs: z.number(),
  }),
  z.strictObject({ kind: z.literal('reset'), afterMs: z.number() }),
  messageEffectSchema,
  heldConnectionSchema,
]);
const linkRule = z.strictObject({
  flow: z.strictObject({ from: z.string(), to: z.string() }),
  effect: linkEffect,
});
export type LinkRule = z.infer<typeof linkRule>;

/**
 * An event of the nemesis, which injects faults. Each plan step goes through the stages `begins` (injection
 * starts), `in-force` (the fault is active), `ends` (healing starts) and `over` (healed). The stage is
 * `failed` if the lab could not carry out the step, and `skipped` if the step had no target or its fault
 * cannot be injected. From `in-force` on, `nodes` lists the affected nodes. `rules` lists the link faults.
 */
export const nemesisEventSchema = z.strictObject({
  index,
  time,
  process: z.literal('nemesis'),
  type: z.literal('info'),
  f: z.enum(faultKinds),
  value: z.strictObject({
    step: z.string(),
    stage: z.enum(['begins', 'in-force', 'ends', 'over', 'failed', 'skipped']),
    fault: faultSchema,
    nodes: z.array(node),
    rules: z.array(linkRule),
    /** The event at which a triggered step began. It is absent if none came in time. */
    trigger: protocolEventSchema.optional(),
    reason: z.string().optional(),
  }),
});
export type NemesisEvent = z.infer<typeof nemesisEventSchema>;

const membership = z.strictObject({ voters: z.array(node), learners: z.array(node) });
/** A configuration: voters form quorums, and learners only replicate the log. */
export type Membership = z.infer<typeof membership>;

/** The response to `GET /membership`, and to a successful `PUT /membership`. */
export const membershipResponseSchema = z.object({
  index: z.int().min(0),
  voters: z.array(z.string()),
  learners: z.array(z.string()),
  joint: z.object({ outgoing: z.array(z.string()) }).nullable(),
});
export type MembershipResponse = z.infer<typeof membershipResponseSchema>;

/**
 * The fields that all of the lab's administrative requests share, such as membership changes. An `invoke`
 * event is followed by `ok`, `fail` (rejected, so it will never take effect) or `info` (unknown outcome).
 * Both events have the same `request` number. `step` is the plan step that made the request. Retries of one
 * action of that step have the same `goal`.
 */
const operator = {
  index,
  time,
  process: z.literal('operator'),
  type: z.enum(['invoke', 'ok', 'fail', 'info']),
  node,
  error: z.string().optional(),
};
const aboutRequest = { step: z.string(), goal: z.int(), request: z.int() };
export const operatorEventSchema = z.discriminatedUnion('f', [
  z.strictObject({
    ...operator,
    f: z.literal('change-membership'),
    value: z.strictObject({
      ...aboutRequest,
      /** The log index of the configuration `from`, which the request replaces with `to`. */
      onTopOf: z.int().min(0),
      from: membership,
      to: membership,
      answer: membershipResponseSchema.optional(),
    }),
  }),
  z.strictObject({ ...operator, f: z.literal('maintain'), value: z.strictObject(aboutRequest) }),
  z.strictObject({ ...operator, f: z.literal('take-snapshot'), value: z.strictObject(aboutRequest) }),
  z.strictObject({
    ...operator,
    f: z.literal('transfer-leadership'),
    value: z.strictObject({ ...aboutRequest, to: node }),
  }),
]);
export type OperatorEvent = z.infer<typeof operatorEventSchema>;
export type ChangeEvent = Extract<OperatorEvent, { f: 'change-membership' }>;

/** The response to `GET /status`. Fields that the contract does not define are dropped. */
export const statusSchema = z.object({
  id: z.string(),
  role: z.enum(['leader', 'follower', 'candidate', 'learner', 'idle']),
  term: z.int().min(0),
  /** Set by a node whose `term` may not be on disk yet: a term that is. */
  persistedTerm: z.int().min(0).optional(),
  leader: z.string().nullable(),
  features: z.array(z.string()),
  commitIndex: z.int().min(0).optional(),
  appliedIndex: z.int().min(0).optional(),
  lastLogIndex: z.int().min(0).optional(),
  snapshotIndex: z.int().min(0).optional(),
  appliedHash: z.string().optional(),
  voters: z.array(z.string()).optional(),
  learners: z.array(z.string()).optional(),
  configIndex: z.int().min(0).optional(),
  snapshotsInstalled: z.int().min(0).optional(),
  electionsStarted: z.int().min(0).optional(),
});
export type Status = z.infer<typeof statusSchema>;

/** The status of a node with an adapter. `hasStatus` is false if the lab only knows that the node listens. */
export const partialStatusSchema = statusSchema
  .partial({ role: true, term: true })
  .extend({ hasStatus: z.literal(false).optional() });
export type PartialStatus = z.infer<typeof partialStatusSchema>;

/**
 * The phases of a run, in order. Clients and the nemesis run during `faults`. `recover` starts once all
 * faults are healed and all nodes are restarted.
 */
export const phaseNames = ['start', 'faults', 'heal', 'recover', 'final-reads', 'stop'] as const;
export type Phase = (typeof phaseNames)[number];

/** What the lab did to a node's files. A wipe has neither `file` nor `offset`. */
const damage = z.strictObject({ how: damageKind, file: z.string().optional(), offset: index.optional() });
export type Damage = z.infer<typeof damage>;

/** A hash of a replica's state after it has applied exactly the entries up to `appliedIndex`. */
export const digestSchema = z.object({ appliedIndex: index, appliedHash: z.string() });
export type Digest = z.infer<typeof digestSchema>;

const exitExcuse = z.enum(['no-member', 'failed-disk', 'wiped']);
export type ExitExcuse = z.infer<typeof exitExcuse>;

const observer = { index, time, process: z.literal('observer'), type: z.literal('info') };
const aboutRun = <F extends string, Value extends z.ZodRawShape>(f: F, value: Value) =>
  z.strictObject({ ...observer, f: z.literal(f), value: z.strictObject(value) });
const aboutNode = <F extends string, Value extends z.ZodRawShape>(f: F, value: Value) =>
  z.strictObject({ ...observer, f: z.literal(f), node, value: z.strictObject(value) });
/** What a progress check asks of the connected majority. */
const progressDemand = z.strictObject({
  /** The property that a stall violates. */
  property: z.enum([
    'available',
    'converges',
    'recovers',
    'every-voter-counts',
    'membership',
    'status-promises',
  ]),
  /** The requests that must succeed, in this order. `change` is a membership change. */
  requests: z.array(z.enum(['write', 'read', 'change'])),
  /** The key of the read. Default: any. */
  key: key.optional(),
  /** Set if the members must apply all that the leader has. */
  catchesUp: z.literal(true).optional(),
  /** If set, the voters must agree on a leader, and keep it for this long. */
  stableMs: z.number().optional(),
  /** Set if a scenario has asked for the check, with `wait progress`. */
  isRequested: z.literal(true).optional(),
});
export type ProgressDemand = z.infer<typeof progressDemand>;

export const localReads = z.enum(['all', 'followers'], 'expected all or followers');
export type LocalReads = z.infer<typeof localReads>;

/** The store listed the `voters` after a change, but a `majority` of them accepted no write without the others. */
const changeStall = z.strictObject({
  voters: z.array(node),
  majority: z.array(node),
  /** The last requests and responses, as lines. */
  exchanges: z.array(z.string()),
  /** The folder of the nodes' logs. */
  logs: z.string(),
});
export type ChangeStall = z.infer<typeof changeStall>;

const skip = { reason: z.string(), remedy: z.string() };
export const observerEventSchema = z.discriminatedUnion('f', [
  /**
   * Records which proxy the cluster uses. If messages cannot be captured or disk faults cannot be injected,
   * also records why. Written at most once.
   */
  aboutRun('setup', {
    proxy: z
      .strictObject({
        name: z.enum(['toxiproxy', 'built-in']),
        version: z.string().optional(),
        image: z.string().optional(),
        reason: z.string().optional(),
      })
      .optional(),
    /** Set if the nodes ran through an adapter. Messages then refer to it. */
    hasAdapter: z.literal(true).optional(),
    /** The guarantees of the node contract that the nodes give, unless they give all (`guarantees.ts`). */
    declares: z.array(z.string()).optional(),
    /** Set if the nodes may take this long to make progress, even if the plan's `recoverWithinMs` is shorter. */
    progressWithinMs: z.int().min(0).optional(),
    /** Set if the runner confirms stalls by progress checks. */
    checksProgress: z.literal(true).optional(),
    /** Set if a majority owes progress while other nodes are paused. */
    checksPauses: z.literal(true).optional(),
    /** Set if the nodes had no network path around the lab's links. */
    hasTransparentLinks: z.literal(true).optional(),
    /** Set if a stall under a partial partition is a failure. */
    survivesPartialPartitions: z.literal(true).optional(),
    /** The nodes that serve reads from their own state, which may be behind. */
    localReads: localReads.optional(),
    /** Set if the lab counts snapshot installs in the nodes' output. */
    logsInstalls: z.literal(true).optional(),
    /** Set if the store stalled before the run, in the check of its adapter's membership changes. */
    changeStall: changeStall.optional(),
    captureSkipped: z.strictObject(skip).optional(),
    /** Set if the simulator slows the nodes down in ways that the plan does not show. */
    timingSkipped: z.strictObject(skip).optional(),
    /**
     * Set if the plan has disk faults that cannot be injected. If they are `required`, the run cannot pass.
     */
    skippedDiskFaults: z.strictObject({ ...skip, required: z.boolean() }).optional(),
  }),
  /**
   * The response to one status poll. `life` is the node's incarnation, counted from 1. `asked` is when the
   * poll was sent, and `time` is when the response arrived.
   */
  aboutNode('status', { life: z.int(), asked: time, status: statusSchema }),
  /** A status without a role or without a term. It is no evidence for or against any invariant. */
  aboutNode('partial-status', { life: z.int(), asked: time, status: partialStatusSchema }),
  /** A 200 response to `GET /status` whose body violates the contract. */
  aboutNode('bad-status', { life: z.int(), problem: z.string(), body: z.string() }),
  /** A 2xx response to a read, write or compare-and-set, with a body that violates the contract. */
  aboutNode('bad-answer', { request: z.string(), problem: z.string(), body: z.string() }),
  /**
   * The lab started or killed a node. `up` is recorded after the node first responds to `GET /status`. `down`
   * is recorded before the kill signal is sent.
   */
  aboutNode('life', { life: z.int(), state: z.enum(['up', 'down']) }),
  /**
   * The lab started a node that joins or leaves, usually with an empty disk, or damaged its files. The node is no
   * longer bound by its earlier votes and acknowledgements.
   */
  aboutNode('emptied', {}),
  /** A node printed the adapter's `snapshotInstallLine`. */
  aboutNode('snapshot-install', {}),
  /** The lab damaged a node's files. From now on, the node need not start, keep running or catch up. */
  aboutNode('damaged', damage.shape),
  /** A damaged node exited or did not start, which is allowed. The lab does not start it again. */
  aboutNode('stays-down', { output: z.string() }),
  /** The result of the adapter's `digest`, after the clients have stopped. */
  aboutNode('digest', { ...digestSchema.partial().shape, error: z.string().optional() }),
  /**
   * A node exited unexpectedly, or the lab killed it for exceeding the resource limit that `limit` describes.
   */
  aboutNode('exit', {
    code: z.number().nullable(),
    signal: z.string().nullable(),
    limit: z.string().optional(),
    output: z.string(),
  }),
  /** A node exited on its own, which `excuse` allows. */
  aboutNode('excused-exit', {
    code: z.number().nullable(),
    signal: z.string().nullable(),
    excuse: exitExcuse,
    output: z.string(),
  }),
  /** A node did not come up after the lab (re)started it. */
  aboutNode('start-failed', {
    reason: z.enum(['exited', 'not-ready', 'bad-status']),
    message: z.string(),
    output: z.string(),
  }),
  z.strictObject({ ...observer, f: z.literal('phase'), value: z.enum(phaseNames) }),
  /** The lab's event loop stalled for `ms` before `time`. Only stalls above 100 ms are recorded. */
  aboutRun('lag', { ms: z.number() }),
  /**
   * The progress of a scenario. It `runs` each of its lines, and has then `reached` its state, or is `unconfirmed` if
   * the lab could not observe that. It has `missed` its state if a line did not succeed.
   */
  aboutRun('scenario', {
    name: z.string(),
    stage: z.enum(['runs', 'reached', 'unconfirmed', 'missed', 'skipped']),
    line: z.int().optional(),
    reason: z.string().optional(),
  }),
  /**
   * How long processes on the lab's machine waited for a CPU during the last second. `nodesCpuMs` is the CPU time of
   * all nodes in that second, and is measured only while no write succeeds.
   */
  aboutRun('processor-wait', {
    ms: z.number(),
    loadPerCore: z.number().optional(),
    nodesCpuMs: z.number().optional(),
  }),
  /** While a progress check lasts, there is no load, and the faults do not change. */
  aboutRun('progress-check', {
    stage: z.enum(['begins', 'waits', 'ends']),
    ...progressDemand.shape,
    /** Set if the messages are captured, so that `replication` events show each step of a repair. */
    seesMessages: z.literal(true).optional(),
  }),
  /** During a progress check, a node responded for the first time at this log index, or this offset of a snapshot. */
  aboutNode('replication', {
    leader: node,
    response: z.enum(['accepts', 'rejects']),
    index: z.number(),
    offset: z.number().optional(),
  }),
  /** The lab or its environment failed. This never counts against a node. */
  aboutRun('lab-failure', { message: z.string() }),
  /** The machine ran out of memory, disk space, threads or open files. `message` names the limit and the remedy. */
  aboutRun('shortage', { message: z.string() }),
  /** The run was stopped because what it had recorded up to the time `until` violates `property`. */
  aboutRun('violation', { property: z.string(), until: z.number() }),
  /** An adapter's client program was late or crashed, for the first time at this node. */
  aboutNode('client-stall', { message: z.string() }),
  /** A simulated node used more work, messages or memory than the simulator allows. */
  aboutNode('limit', { kind: z.string(), message: z.string(), remedy: z.string().optional() }),
  /** The one-way latency between each pair of nodes, until the next such event. A lasting latency is no fault. */
  aboutRun('network', {
    links: z.array(z.strictObject({ between: z.array(node).length(2), ms: z.number() })),
  }),
  /**
   * During the final reads, the nodes in `cut` are isolated until the next `cut-off` event, and the remaining
   * nodes must serve reads. An empty list ends the isolation.
   */
  aboutRun('cut-off', { cut: z.array(node) }),
  /**
   * The lab has tried to read all `keys` of the workload through a voter, from the time `since` on. `asLeader` is
   * whether the voter reported itself as the leader during those reads, and so served them from its own state.
   */
  aboutNode('read-back', {
    since: time,
    keys: z.int().min(0),
    unread: z.int().min(0),
    asLeader: z.boolean(),
    /** Set if the voter did not return the latest write, so that its misses may be stale reads. */
    isBehind: z.boolean().optional(),
  }),
  /** So many `keys` may miss a write in the final reads. The lab reads them again, because a cache may be the cause. */
  aboutRun('read-again', { keys: z.int().min(1) }),
  /** The kinds of unusual data that were tried on a store with an adapter. The workload has only the accepted ones. */
  aboutRun('workload-data', {
    accepted: z.array(z.string()),
    refused: z.array(z.string()),
    valueBytesMax: z.int().min(0),
  }),
  /** The result of a custom workload's own check. It is recorded, so that checking a stored run executes no code. */
  aboutRun('workload-check', {
    name: z.string(),
    examined: z.int().min(0),
    violations: z.array(z.strictObject({ message: z.string(), operations: z.array(index) })),
  }),
  /** The bytes that each node has sent to its peers so far, and the bytes on its disk. */
  aboutRun('usage', {
    peerBytesSent: z.record(z.string(), z.number()),
    diskBytes: z.record(z.string(), z.number()),
  }),
]);

export const historyEventSchema = z.union([
  clientEventSchema,
  nemesisEventSchema,
  operatorEventSchema,
  observerEventSchema,
]);
export type HistoryEvent = z.infer<typeof historyEventSchema>;

export type CertainViolation = Extract<HistoryEvent, { f: 'violation' }>['value'];

export type ScenarioProgress = Extract<HistoryEvent, { f: 'scenario' }>['value'];
