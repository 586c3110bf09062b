/**
 * A plan is a run as plain data: the nodes, the clients' work, and the schedule of faults. It is a function
 * of a seed and options, is written to `plan.json` before anything starts, and can be given back with
 * `--plan`.
 */
import * as z from 'zod';

const nodeId = z
  .string()
  .regex(/^[A-Za-z0-9._-]{1,64}$/, 'a node name is 1-64 characters of A-Z a-z 0-9 . _ -');
/** A day: the limit of a run, and of every time in it. */
export const durationMsMax = 86_400_000;
const positiveMs = z.int().positive().max(durationMsMax);

/**
 * The target of a fault, resolved when its time has come and recorded in the history: `leader`,
 * `followers:K`, `voters:K` (K drawn at random), `minority` (a random largest minority of the voters),
 * `majority`, `ahead` and `behind` (as many voters as can be missing, those with the longest or the shortest
 * logs), `all`, `spare` (a node outside the configuration, if possible one that was never started),
 * `like:STEP` (the nodes of an earlier step, by its id), `unlike:STEP` (the running followers that it left
 * alone), or node names joined by `+`.
 */
export const targetSchema = z
  .string()
  .regex(
    /^(leader|all|spare|minority|majority|ahead|behind|followers:[1-9]\d*|voters:[1-9]\d*|(un)?like:.{1,64}|[A-Za-z0-9._-]+(\+[A-Za-z0-9._-]+)*)$/,
    'a target is leader, followers:K, voters:K, minority, majority, ahead, behind, all, spare, like:STEP, unlike:STEP, or node names joined by +',
  );
/** Targets that name no node. */
const drawnTarget =
  /^(leader|all|spare|minority|majority|ahead|behind|followers:\d+|voters:\d+|(un)?like:.+)$/;

export function namedNodes(target: Target): readonly string[] {
  return drawnTarget.test(target) ? [] : target.split('+');
}

/** The id of the step whose nodes a target names, if it does. */
export function stepNamed(target: Target): string | undefined {
  return /^(?:un)?like:(.+)$/.exec(target)?.[1];
}

const cutKind = z.enum(['close', 'black-hole', 'hold']);
/** Messages to the target (`inbound`) or from it (`outbound`). */
const direction = z.enum(['inbound', 'outbound']).optional();
/** Only the links between the target and these; with all others where it is left out. */
const others = targetSchema.optional();

const fault = <Kind extends string, Fields extends z.ZodRawShape>(kind: Kind, fields: Fields) =>
  z.strictObject({ kind: z.literal(kind), target: targetSchema, ...fields });

/** A stalled disk goes on after this time, even if the lab has ended. */
export const stallMsMax = 4_000;
/** The ways in which a disk can refuse to be written to. */
const diskFailure = z.enum(['full', 'read-only']);
export type DiskFailure = z.infer<typeof diskFailure>;

/**
 * One message between two nodes, of those that come while the step lasts: the request, or the `answer` to it. `of` is the type of
 * the call in `docs/rpc.md`; a vote that is only asked for in advance (`preVote`) is none.
 */
export const messageEffectSchema = z.strictObject({
  kind: z.literal('message'),
  of: z.enum(['RequestVote', 'AppendEntries', 'InstallSnapshot', 'TimeoutNow', 'ReadIndex']),
  answer: z.literal(true).optional(),
  /** Only calls with entries, or only heartbeats; both where it is left out. */
  entries: z.boolean().optional(),
  /** The first where it is left out. */
  nth: z.int().min(1).max(1_000_000).optional(),
  how: z.enum(['lose', 'hold', 'repeat']),
});

export const faultSchema = z.discriminatedUnion(
  'kind',
  [
    /**
     * Shapes of a partition. `isolate`: the target against the rest. `halves`: two random sides, as even as the
     * size allows. `one-way`: the target cannot be heard (`outbound`) or cannot hear (`inbound`). `bridge`: two
     * halves that only one node can see both of. `majorities-ring`: every node sees a majority, no two the same.
     * `no-quorum`: the leader with as many others as fall short of a quorum by one, against the rest.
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
      latencyMs: z.int().min(1).max(10_000),
      jitterMs: z.int().min(0).max(10_000),
      /** Both ways where it is left out. */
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
    /** SIGKILL, and a restart on the same disk when the step ends. Several targets restart one after another. */
    fault('kill', {}),
    fault('pause', {}),
    /**
     * The target is cut off until the others have compacted the entries that it lacks, or until the step's time
     * is up. Only a snapshot brings it back.
     */
    fault('fall-behind', { cut: cutKind }),
    /**
     * The lab asks for another configuration, and for the old one when the step ends, unless it `stays`.
     * `remove`: the target is no member any more; several at once are a joint change. `add`: the target, a spare,
     * becomes a voter. `replace`: a spare takes the place of the target, which is a joint change. `demote`: the
     * target becomes a learner.
     */
    z.strictObject({
      kind: z.literal('membership'),
      change: z.enum(['remove', 'add', 'replace', 'demote']),
      target: targetSchema,
      stays: z.literal(true).optional(),
    }),
    /** The targets are asked to take a snapshot now. */
    fault('snapshot', {}),
    /** The target is to lead. */
    fault('transfer', {}),
    /** As `kill`, and what the target had not flushed to its disk is lost. */
    fault('power-cut', {}),
    /** `count` clients beside those of the workload ask each target once, all at the same moment. */
    fault('burst', { of: z.enum(['read', 'write']), count: z.int().min(1).max(1_000) }),
    /** The clients of the workload ask nothing of the target. */
    fault('rest', {}),
    /** Nothing that the target writes reaches its disk until the step ends. Its flushes wait as long. */
    fault('stalled-disk', {}),
    /**
     * The target's disk refuses every write, and the target may end for it. Then it is as after a power cut: the
     * disk works again and has what was flushed, and the target is started.
     */
    fault('failing-disk', { how: diskFailure }),
    /** The target sends it, to one of `others`. */
    messageEffectSchema.extend({ target: targetSchema, others }),
  ],
  {
    error: ({ input }) => whyNoFault((input as { kind?: unknown } | null | undefined)?.kind),
  },
);

/** Advice for a fault that other tools have and the lab has not. */
export function whyNoFault(kind: unknown): string | undefined {
  return /loss|drop/i.test(String(kind))
    ? 'packets cannot be lost: TCP sends them again, and a node notices only that they are late; latency with jitter does that ({ kind: latency, target: all, latencyMs: 50, jitterMs: 200 })'
    : undefined;
}
export type Fault = z.infer<typeof faultSchema>;
export type FaultKind = Fault['kind'];
export const faultKinds: readonly FaultKind[] = faultSchema.options.map(({ shape }) => shape.kind.value);
/** Which message to strike is for the author of a plan to say. */
export const generatedKinds = faultKinds.filter((kind) => kind !== 'message');

export type Target = z.infer<typeof targetSchema>;

/** Every target that a fault names, with the field that names it. */
export function targetsOf(fault: Fault): readonly (readonly [field: string, target: Target])[] {
  const others = 'others' in fault ? fault.others : undefined;
  return [['target', fault.target], ...(others === undefined ? [] : ([['others', others]] as const))];
}

const stepSchema = z.strictObject({
  /** Unique in the plan; it names the step in the history. */
  id: z.string().min(1).max(64),
  /** Begins this long after the faults' phase began; never before the step above it began. */
  afterMs: z.int().min(0).max(durationMsMax),
  /**
   * Waits for this to hold as well, at most `withinMs`; then it begins all the same. `leader`: a node leads.
   * `two-leaders`: two nodes say that they do. `change`: a change of the configuration is under way.
   */
  when: z
    .strictObject({ condition: z.enum(['leader', 'two-leaders', 'change']), withinMs: positiveMs })
    .optional(),
  fault: faultSchema,
  /** A partition draws its sides anew so often while it lasts. */
  anewEveryMs: positiveMs.optional(),
  /** Lifted (healed, restarted, resumed) after this long in force. */
  forMs: positiveMs,
});
export type Step = z.infer<typeof stepSchema>;

const workloadSchema = z.strictObject({
  name: z.enum(['registers']),
  /** Operations a second that all clients together try to begin. */
  rate: z.number().positive().max(100_000),
  /** Clients that run at the same time, each with one operation in flight. */
  concurrency: z.int().min(1).max(1_000),
  keys: z.int().min(1).max(1_000),
  /**
   * Whether clients repeat a request under its idempotency key after a lost answer, if the nodes list that
   * feature. Default true.
   */
  retries: z.boolean().optional(),
});

/** A minimum without which the run is undecided. Names and meaning: `lab/check/properties/coverage.ts`. */
const needSchema = z.strictObject({ name: z.string(), atLeast: z.int().min(1) });
export type CoverageNeed = z.infer<typeof needSchema>;

export const planSchema = z.strictObject({
  version: z.literal(1),
  seed: z
    .int()
    .min(0)
    .max(2 ** 32 - 1),
  /** Every node that may ever take part. */
  nodes: z.array(nodeId).min(1).max(16),
  /** The first configuration. The others are spares: they are started when a step adds them. */
  voters: z.array(nodeId).min(1).max(15),
  /**
   * The simulator changes the configuration too in some runs. Then the history does not tell the size of a
   * majority.
   */
  othersChangeVoters: z.boolean().optional(),
  /** How long clients and faults run, in milliseconds; healing and the final reads come after it. */
  durationMs: positiveMs,
  heartbeatMs: positiveMs,
  electionMs: z.tuple([positiveMs, positiveMs]),
  snapshotEntries: z.int().positive(),
  /** A client's limit for one attempt. */
  requestTimeoutMs: positiveMs,
  /**
   * The cluster must lead and accept a write within this time after the last heal; at least 10 × the longest
   * election timeout.
   */
  recoverWithinMs: positiveMs,
  workload: workloadSchema,
  /** A drawn plan has five thousand steps an hour. */
  schedule: z.array(stepSchema).max(200_000),
  coverage: z.array(needSchema),
});
export type Plan = z.infer<typeof planSchema>;

/** Whether a fault needs disks of the lab's own (docs/plan.md). */
export function concernsDisks({ kind }: Fault): boolean {
  return kind === 'power-cut' || kind === 'stalled-disk' || kind === 'failing-disk';
}

/** Whether a node that the fault strikes may be as good as gone, though nobody has ended it. */
export function holdsUp({ kind }: Fault): boolean {
  return kind === 'pause' || kind === 'stalled-disk' || kind === 'failing-disk';
}

/** Whether a fault takes something away from the nodes. After an operator's request they go on serving. */
export function disturbs({ kind }: Fault): boolean {
  return !requests.includes(kind);
}

const requests: readonly FaultKind[] = ['membership', 'snapshot', 'transfer', 'burst', 'rest'];
