/**
 * The steps of a small test (docs/reproducer-format.md). A step says what happens to one node by its meaning, without
 * terms, indices, commands or times, so that it fits any node. `player.ts` carries the steps out.
 */
import * as z from 'zod';
import type { Feature } from '../../formats/history/features.ts';

/** The node is n1. The lab plays the others. */
const peer = z.string().regex(/^n[2-9]$/, 'a peer is n2, n3, …');
const peers = z.array(peer);
const members = z.array(z.string().regex(/^n[1-6]$/, 'a member is n1, n2, … or n6'));
const key = z.enum(['x', 'y']);
/** More than a snapshot takes, so that a step can cause one. */
const writesMax = 12;
const few = z.int().min(0).max(writesMax);
const holders = z.enum(['all', 'most', 'one', 'none']);
const yes = z.literal(true).optional();
/** The field `open`: the next step begins before this one is answered. */
const open = yes;

export const stepSchema = z.discriminatedUnion('do', [
  /** Only as the first step: the others have a snapshot in the place of their first entries, and the node has nothing. */
  z.strictObject({ do: z.literal('behind') }),
  /** A peer asks the node for its vote: in a new term, in that of the last such request, or in the one before. */
  z.strictObject({ do: z.literal('ask'), peer, term: z.enum(['same', 'old']).optional() }),
  /**
   * The other peers elect this one, or another one if its log is not good enough: in a new term, or in the one in
   * which it has voted for itself already.
   */
  z.strictObject({ do: z.literal('lead'), peer, term: z.literal('same').optional() }),
  /** The leading peer gets writes, and sends the node everything that it lacks. So many of the others get them, too. */
  z.strictObject({ do: z.literal('append'), writes: few, peers: holders }),
  /** An append of the leading peer arrives again: `count` entries, of which the first is `back` entries before the end. */
  z.strictObject({ do: z.literal('repeat'), back: few, count: few }),
  /** From now on leading peers send much that the node has, and each append arrives once more after the next one. */
  z.strictObject({ do: z.literal('echo') }),
  /** An append of the leader before arrives only now. */
  z.strictObject({ do: z.literal('late') }),
  /**
   * The node calls an election. Some vote for it, some for themselves, and the others hear nothing. The answers of
   * those under `late`, also to a pre-vote, arrive only when the node asks for votes the next time.
   */
  z.strictObject({
    do: z.literal('elect'),
    by: peers,
    against: peers.optional(),
    late: peers.optional(),
  }),
  /**
   * The leader, which may be the node, changes the configuration to this one. With `half` a peer leads, and the change
   * stops in its joint configuration. A peer that leads sends it to so many of the others.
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
      'no node is voter and learner at once',
    ),
  /**
   * From now on only these are connected with the node. Some others answer its heartbeats, and get no entries. And it
   * hears some that do not hear it. The answers of those under `late` to its entries arrive only with the next such
   * step.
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
  /** The last write of a client comes again as the same request, or the one before it. */
  z.strictObject({ do: z.literal('retry'), back: z.union([z.literal(0), z.literal(1)]), open }),
  z.strictObject({ do: z.literal('read'), key, open }),
  /** A client writes if the register holds what was last written to it at the node. */
  z.strictObject({ do: z.literal('swap'), key, open }),
  /** The node is asked to hand over to this peer, which takes over as soon as the node tells it to, unless it `fails`. */
  z.strictObject({ do: z.literal('transfer'), peer, fails: yes, open }),
  /** The node hears nobody for longer than an election time-out. */
  z.strictObject({ do: z.literal('wait') }),
  /** The node is killed, or loses its power, and is started again. */
  z.strictObject({ do: z.literal('restart'), power: yes }),
  /** The disk of the node takes nothing until it works again, or the node is started again. */
  z.strictObject({ do: z.literal('stall') }),
  z.strictObject({ do: z.literal('works') }),
  /** The process of the node stands still while others lead, get writes and ask it. It goes on with any other step. */
  z.strictObject({ do: z.literal('sleep') }),
  z.strictObject({ do: z.literal('snapshot') }),
  /** The leading peer sends the node its snapshot, whatever the node has. */
  z.strictObject({ do: z.literal('install') }),
  /** Only alone: the node is asked this question of `raft-lab rules`. */
  z.strictObject({ do: z.literal('question'), name: z.string() }),
]);

export type Step = z.infer<typeof stepSchema>;
export type StepOf<Name extends Step['do']> = Extract<Step, { do: Name }>;
/** How many of the other peers get the entries of a leader. */
export type Receivers = z.infer<typeof holders>;

const needs: Partial<Record<Step['do'], Feature>> = {
  behind: 'snapshot',
  snapshot: 'snapshot',
  install: 'snapshot',
  retry: 'idempotency',
  members: 'membership',
  transfer: 'transfer',
};

/** The feature that a node needs for this step, if it is none of `features`. */
export function missingFeature(step: Step, features: Iterable<string>): Feature | undefined {
  const feature = step.do === 'members' && step.half === true ? 'joint' : needs[step.do];
  return feature === undefined || [...features].includes(feature) ? undefined : feature;
}

/** Whether the disk of the node has to stall, or to lose what was not flushed. */
export function needsPowerCuts(steps: readonly Step[]): boolean {
  return steps.some((step) => step.do === 'stall' || (step.do === 'restart' && step.power === true));
}
