/**
 * The steps of a reproducer (docs/reference/reproducers.md). A step describes an input to one node. Steps contain
 * no terms, indices, commands or times, so they work with any implementation. `step-executor.ts` executes the
 * steps.
 */
import * as z from 'zod';
import type { Feature } from '../../formats/plan/features.ts';
import type { CrashPoint } from '../harness/crash-plan.ts';

/** The node under test is n1. All other nodes are fake peers. */
const peer = z.string().regex(/^n[2-9]$/, 'a peer is n2, n3, …');
const peers = z.array(peer);
const members = z.array(z.string().regex(/^n[1-6]$/, 'a member is n1, n2, … or n6'));
const key = z.enum(['x', 'y']);
/**
 * The maximum number of writes in one step. It exceeds the `snapshotEntries` of generated scenarios, so that
 * a single step can trigger a snapshot.
 */
const writesMax = 12;
const few = z.int().min(0).max(writesMax);
const holders = z.enum(['all', 'most', 'one', 'none']);
const yes = z.literal(true).optional();
/** If true, the next step starts without waiting for this one to complete. */
const open = yes;

export const crashPointSchema = z.strictObject({ fault: z.int().min(0).optional(), state: z.int().min(0) });

export const stepSchema = z.discriminatedUnion('do', [
  /** The peers start with a snapshot, while the node's log is empty. Allowed only as the first step. */
  z.strictObject({ do: z.literal('behind') }),
  /**
   * A peer requests the node's vote, by default in a new term. `term: 'same'` selects the term of the latest
   * election, and `term: 'old'` selects the term before that.
   */
  z.strictObject({ do: z.literal('ask'), peer, term: z.enum(['same', 'old']).optional() }),
  /**
   * The peers elect `peer`, or another peer if the log of `peer` is outdated. By default the election is in a
   * new term. With `term: 'same'`, it is in the term in which the peer is already a candidate.
   */
  z.strictObject({ do: z.literal('lead'), peer, term: z.literal('same').optional() }),
  /**
   * The fake leader appends writes and brings the node up to date. `peers` is how many of the other peers
   * receive the writes.
   */
  z.strictObject({ do: z.literal('append'), writes: few, peers: holders }),
  /**
   * The fake leader resends entries that the node has already acknowledged. It goes back `back` entries, and
   * resends `count` entries from there. For example, if the node has acknowledged index 10, `back: 3, count:
   * 2` resends 8 and 9.
   */
  z.strictObject({ do: z.literal('repeat'), back: few, count: few }),
  /**
   * From now on, fake leaders resend entries that the node already has. Also, after each AppendEntries, they
   * deliver the previous one a second time.
   */
  z.strictObject({ do: z.literal('echo') }),
  /** The node receives a delayed AppendEntries from the previous fake leader. */
  z.strictObject({ do: z.literal('late') }),
  /**
   * The node starts an election. The peers in `by` vote for the node, those in `against` vote for themselves,
   * and the rest receive no vote request. Responses from the peers in `late`, including pre-votes, are
   * delayed until the node's next election.
   */
  z.strictObject({
    do: z.literal('elect'),
    by: peers,
    against: peers.optional(),
    late: peers.optional(),
  }),
  /**
   * The current leader, which may be the node, changes the membership. Two fields apply only to a fake
   * leader: `half` leaves the change unfinished, in the joint configuration, and `peers` is how many other
   * peers receive the configuration entry.
   */
  z
    .strictObject({
      do: z.literal('members'),
      voters: members.min(1),
      learners: members.optional(),
      half: yes,
      peers: holders.optional(),
    })
    .refine(
      ({ voters, learners = [] }) => !learners.some((node) => voters.includes(node)),
      'a node cannot be both a voter and a learner',
    ),
  /**
   * Connects the node to the peers in `to` only. The other fields add partial links:
   * - `beats`: these peers receive the node's heartbeats, but no entries.
   * - `hears`: these peers can send to the node, but receive nothing from the node.
   * - `late`: these peers receive entries, but their responses are delayed until the next `connect` step.
   */
  z.strictObject({
    do: z.literal('connect'),
    to: peers,
    beats: peers.optional(),
    hears: peers.optional(),
    late: peers.optional(),
    open,
  }),
  z.strictObject({ do: z.literal('write'), key, client: z.literal(2).optional(), large: yes, open }),
  /**
   * A client retries the last write, or with `back: 1` the write before it, under the same idempotency key.
   */
  z.strictObject({ do: z.literal('retry'), back: z.union([z.literal(0), z.literal(1)]), open }),
  z.strictObject({ do: z.literal('read'), key, open }),
  /**
   * A client sends a compare-and-set. The expected value is the last value that a client wrote through the
   * node.
   */
  z.strictObject({ do: z.literal('swap'), key, open }),
  /**
   * The node is told to transfer leadership to `peer`. That peer takes over when it receives TimeoutNow,
   * unless `fails` is set.
   */
  z.strictObject({ do: z.literal('transfer'), peer, fails: yes, open }),
  /** The fake leader stops, and more than an election timeout passes. */
  z.strictObject({ do: z.literal('wait') }),
  /**
   * The node is killed and restarted. With `power`, the crash is a power cut, which discards unflushed data.
   */
  z.strictObject({ do: z.literal('restart'), power: yes }),
  /** The node's disk blocks all writes until the step `works` or a restart. */
  z.strictObject({ do: z.literal('stall') }),
  z.strictObject({ do: z.literal('works') }),
  /**
   * The node's process is paused with SIGSTOP. It stays paused during the steps `lead` and `append`, and
   * during client requests. Any other step resumes it.
   */
  z.strictObject({ do: z.literal('sleep') }),
  z.strictObject({ do: z.literal('snapshot') }),
  /** The fake leader sends its snapshot, whether or not the node needs it. */
  z.strictObject({ do: z.literal('install') }),
  /**
   * Runs the named test case of the stage `conformance`. Allowed only as the sole step. A crash-point test case starts
   * at `crashPoint`.
   */
  z.strictObject({ do: z.literal('question'), name: z.string(), crashPoint: crashPointSchema.optional() }),
]);

export type ReproducerStep = z.infer<typeof stepSchema>;
export type StepOf<Name extends ReproducerStep['do']> = Extract<ReproducerStep, { do: Name }>;
/** How many of the other fake peers receive a fake leader's entries. */
export type Receivers = z.infer<typeof holders>;

/** A sequence of steps, and the cluster in which it runs. */
export interface ReproducerScript {
  readonly voters: number;
  readonly snapshotEntries: number;
  readonly steps: readonly ReproducerStep[];
}

/** Returns whether the scenario names a handwritten test case, instead of listing steps. */
export function isHandwritten({ steps }: ReproducerScript): boolean {
  return steps[0]?.do === 'question';
}

export function crashPointOf({ steps: [first] }: ReproducerScript): CrashPoint | undefined {
  return first?.do === 'question' ? first.crashPoint : undefined;
}

const needs: Partial<Record<ReproducerStep['do'], Feature>> = {
  behind: 'snapshot',
  snapshot: 'snapshot',
  install: 'snapshot',
  retry: 'idempotency',
  members: 'membership',
  transfer: 'transfer',
};

/**
 * Returns the feature that the step needs, if it is missing from `features`. Returns undefined if nothing is
 * missing.
 */
export function missingFeature(step: ReproducerStep, features: Iterable<string>): Feature | undefined {
  const feature = step.do === 'members' && step.half === true ? 'joint' : needs[step.do];
  return feature === undefined || [...features].includes(feature) ? undefined : feature;
}

/** Returns whether the steps stall the node's disk or cut its power. */
export function needsPowerCuts(steps: readonly ReproducerStep[]): boolean {
  return steps.some((step) => step.do === 'stall' || (step.do === 'restart' && step.power === true));
}
