/** The faults of a plan, and their targets. */
import * as z from 'zod';

/** One day: the maximum duration of a run, and of any time in a plan. */
export const durationMsMax = 86_400_000;
export const positiveMs = z.int().positive().max(durationMsMax);

/**
 * The target of a fault. It is resolved to nodes when the step starts, and the result is recorded in the
 * history.
 * - `leader`, `all`, or node names joined by `+`.
 * - `followers:K`, `voters:K`: K of them, chosen at random.
 * - `minority`, `majority`: a random largest minority, or smallest majority, of the voters.
 * - `ahead`, `behind`: the largest minority with the highest or lowest commit indices.
 * - `spare`: a node outside the configuration, preferably one that was never started.
 * - `like:STEP`: the nodes of an earlier step. `unlike:STEP`: the running followers that the step did not
 * target.
 * - `event:node`, `event:peer`: in a triggered step, the sender and the receiver of the event's message.
 */
export const targetSchema = z
  .string()
  .regex(
    /^(leader|all|spare|minority|majority|ahead|behind|event:(node|peer)|followers:[1-9]\d*|voters:[1-9]\d*|(un)?like:.{1,64}|[A-Za-z0-9._-]+(\+[A-Za-z0-9._-]+)*)$/,
    'a target is leader, followers:K, voters:K, minority, majority, ahead, behind, all, spare, like:STEP, unlike:STEP, event:node, event:peer, or node names joined by +',
  );
/** Matches targets that are resolved at run time, as opposed to lists of node names. */
const dynamicTarget =
  /^(leader|all|spare|minority|majority|ahead|behind|event:(node|peer)|followers:\d+|voters:\d+|(un)?like:.+)$/;

export function namedNodes(target: Target): readonly string[] {
  return dynamicTarget.test(target) ? [] : target.split('+');
}

/** Returns the step id in a `like:` or `unlike:` target, or undefined for any other target. */
export function stepNamed(target: Target): string | undefined {
  return /^(?:un)?like:(.+)$/.exec(target)?.[1];
}

const cutKind = z.enum(['close', 'black-hole', 'hold']);
/** Messages to the target (`inbound`) or from it (`outbound`). */
const direction = z.enum(['inbound', 'outbound']).optional();
/** Restricts the fault to the links between the target and these nodes. Default: all other nodes. */
const others = targetSchema.optional();

/** The request is not repeated if it fails or times out. */
const once = z.literal(true).optional();

const fault = <Kind extends string, Fields extends z.ZodRawShape>(kind: Kind, fields: Fields) =>
  z.strictObject({ kind: z.literal(kind), target: targetSchema, ...fields });

/** The maximum duration of a disk stall. The disk resumes after this time, even if the lab has exited. */
export const stallMsMax = 4_000;
/** The ways in which a disk can reject writes. */
const diskFailure = z.enum(['full', 'read-only']);
export type DiskFailure = z.infer<typeof diskFailure>;

/**
 * A fault that affects a single message between two nodes. `of` is the RPC type (`docs/reference/rpc.md`). The fault
 * hits a request of that type or, if `answer` is set, a response. Pre-vote requests are never affected.
 */
export const messageEffectSchema = z.strictObject({
  kind: z.literal('message'),
  of: z.enum(['RequestVote', 'AppendEntries', 'InstallSnapshot', 'TimeoutNow', 'ReadIndex']),
  answer: z.literal(true).optional(),
  /** True matches only requests with entries, and false only heartbeats. Default: both. */
  entries: z.boolean().optional(),
  /** Selects the nth matching message. Default: the first. */
  nth: z.int().min(1).max(1_000_000).optional(),
  /** Affects up to this many matching messages, from the nth on. The step then does not wait for the first. */
  upTo: z.int().min(1).max(1_000).optional(),
  how: z.enum(['lose', 'hold', 'repeat']),
});

/** Holds back the bytes of the first open connection that carries some. Newer connections work. */
export const heldConnectionSchema = z.strictObject({
  kind: z.literal('held-connection'),
  /** Holds every open connection. */
  all: z.literal(true).optional(),
  /** Resets the sender's side, so that it dials again. The receiver still gets the held bytes. */
  resets: z.literal(true).optional(),
});

export const damageKind = z.enum(['flip', 'truncate', 'wipe']);

export const faultSchema = z.discriminatedUnion(
  'kind',
  [
    /**
     * Partition shapes:
     * - `isolate`: separates the target from the rest.
     * - `halves`: two random sides of nearly equal size.
     * - `one-way`: drops messages from the target (`outbound`) or to it (`inbound`).
     * - `bridge`: two halves, with one node that can reach both.
     * - `majorities-ring`: every node reaches a different majority.
     * - `no-quorum`: the leader's side is one voter short of a quorum.
     */
    z.strictObject({
      kind: z.literal('partition'),
      shape: z.enum(['isolate', 'halves', 'one-way', 'bridge', 'majorities-ring', 'no-quorum']),
      target: targetSchema.default('all'),
      cut: cutKind,
      direction,
      others,
    }),
    fault('latency', {
      latencyMs: positiveMs,
      jitterMs: z.int().min(0).max(10_000),
      /** Default: both directions. */
      direction,
      others,
    }),
    fault('bandwidth', { kilobytesPerSecond: z.int().min(1).max(1_000_000) }),
    fault('slicer', {
      averageBytes: z.int().min(1).max(65_536),
      variationBytes: z.int().min(0).max(65_536),
      delayUs: z.int().min(0).max(1_000_000),
    }),
    fault('reset', { afterMs: z.int().min(0).max(60_000) }),
    fault('lost-requests', { cut: cutKind }),
    fault('lost-answers', { cut: cutKind }),
    /**
     * Sends SIGKILL, and restarts the node with the same disk when the step ends. Several nodes restart one
     * at a time.
     */
    fault('kill', {
      /** Sends SIGTERM first, and SIGKILL only if the node has not exited in time. */
      graceful: z.literal(true).optional(),
    }),
    fault('pause', {}),
    /**
     * Isolates the target so that it needs a snapshot to catch up. The isolation lasts until the other nodes
     * have compacted the entries that the target is missing, or until the step ends. With `writes`, it lasts
     * until they have accepted that many extra writes, so the nodes need not report their snapshots.
     */
    fault('fall-behind', { cut: cutKind, writes: z.int().min(1).max(1_000_000).optional() }),
    /**
     * Requests a membership change. The change is reverted when the step ends, unless `stays` is set.
     * - `remove`: removes the target. Removing several nodes is a joint change.
     * - `add`: adds the target as a voter. The target is a spare node.
     * - `replace`: replaces the target with a spare, in a joint change.
     * - `demote`: makes the target a learner.
     */
    z.strictObject({
      kind: z.literal('membership'),
      change: z.enum(['remove', 'add', 'replace', 'demote']),
      target: targetSchema,
      stays: z.literal(true).optional(),
      /** With `add`: the node joins as a learner. */
      learner: z.literal(true).optional(),
      once,
      /** With `remove`: a store's node is stopped when the step ends, and not as soon as it is removed. */
      keepsRunning: z.literal(true).optional(),
    }),
    /** Requests an immediate snapshot from each target. */
    fault('snapshot', {}),
    /** Transfers leadership to the target. */
    fault('transfer', { once }),
    /** Like `kill`, but the target also loses all unflushed writes. */
    fault('power-cut', {}),
    /** `count` extra clients each send one request to every target, all at the same time. */
    fault('burst', { of: z.enum(['read', 'write']), count: z.int().min(1).max(1_000) }),
    /** The clients stop sending requests to the target for the duration of the step. */
    fault('rest', {}),
    /** The target's writes do not reach its disk, and its flushes block, until the step ends. */
    fault('stalled-disk', {}),
    /**
     * The target's disk rejects every write. The target is allowed to exit in response. When the step ends,
     * the target restarts with a working disk. As after a power cut, that disk has only the flushed data.
     */
    fault('failing-disk', { how: diskFailure }),
    /**
     * A quiet phase: the faults and the clients stop, and a smallest majority or all members must converge and keep
     * one leader for `stableMs`. The default is twice the longest election timeout.
     */
    z.strictObject({
      kind: z.literal('quiet'),
      target: z.string().regex(/^(majority|all)$/, 'the target of a quiet phase is majority or all'),
      stableMs: positiveMs.optional(),
    }),
    /** A fault on one message that the target sends to one of `others`. */
    messageEffectSchema.extend({ target: targetSchema, others }),
    /**
     * Kills the target, damages its files once that cannot fail a correct Raft (`lab/run/damage-guard.ts`), and
     * restarts it when the step ends. Only a minority of the voters is damaged in one run.
     */
    fault('corrupt', {
      how: damageKind,
      /** Restricts the choice to the files whose path in the data directory contains this text. */
      file: z.string().min(1).optional(),
      /** The position, as a fraction of the file's data. Default: random. */
      at: z.number().min(0).max(1).optional(),
    }),
    /** Like `kill`, but during a call of the adapter's `maintain`. */
    fault('maintenance-kill', {}),
    /** Delays what the target sends to `others` on an open connection, until the step ends. */
    heldConnectionSchema.extend({ target: targetSchema, others }),
  ],
  {
    error: ({ input }) => adviceForUnknownFault((input as { kind?: unknown } | null | undefined)?.kind),
  },
);

/** Returns advice if `kind` names packet loss, which other tools support and the lab does not. */
export function adviceForUnknownFault(kind: unknown): string | undefined {
  return /loss|drop/i.test(String(kind))
    ? 'packet loss is not supported: TCP retransmits lost packets, so a node only sees a delay. Use latency with jitter instead ({ kind: latency, target: all, latencyMs: 50, jitterMs: 200 })'
    : undefined;
}
export type Fault = z.infer<typeof faultSchema>;
export type FaultKind = Fault['kind'];
export type CorruptFault = Extract<Fault, { kind: 'corrupt' }>;
export const faultKinds: readonly FaultKind[] = faultSchema.options.map(({ shape }) => shape.kind.value);

export type Target = z.infer<typeof targetSchema>;

/** Returns every target of a fault, with the name of its field. */
export function targetsOf(fault: Fault): readonly (readonly [field: string, target: Target])[] {
  const others = 'others' in fault ? fault.others : undefined;
  return [['target', fault.target], ...(others === undefined ? [] : ([['others', others]] as const))];
}
