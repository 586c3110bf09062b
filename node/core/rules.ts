/**
 * The rules of Raft as small functions, collected in one file. The core calls them wherever they apply. A
 * mutant (`node/mutants/`) replaces one rule with a faulty version, and its test shows why the rule is
 * needed.
 */
import type { Configuration } from './configuration.ts';
import { isJoint, isMember, isVoter, mayFollow, towards } from './configuration.ts';
import type { Position } from './entry.ts';
import type { LogIndex, NodeId, Term } from './ids.ts';
import { countVotes, quorumValue } from './quorum.ts';

export const raftRules = {
  // Elections

  /** Election restriction: vote only if the candidate's log is at least as up-to-date (Raft §5.4.1). */
  isUpToDate: (candidate: Position, voter: Position): boolean =>
    candidate.term > voter.term || (candidate.term === voter.term && candidate.index >= voter.index),

  /** A node votes for at most one candidate per term, and repeats that vote on a retry (Raft §5.2). */
  mayVote: (votedFor: NodeId | null, candidate: NodeId): boolean =>
    votedFor === null || votedFor === candidate,

  /** A candidate needs a majority. In a joint configuration it needs both majorities (Raft §5.2, §6). */
  countVotes,

  /**
   * Leader stickiness: after a message from the leader, a node ignores vote requests for the minimum election
   * timeout (Raft §6).
   */
  hearsLeader: (ticksOfSilence: number, electionTicksMin: number): boolean =>
    ticksOfSilence < electionTicksMin,

  /**
   * Any voter may campaign, unless it is installing a snapshot. In a joint configuration, both the old and
   * the new voters may campaign (Raft §6, §7).
   */
  mayCampaign: (configuration: Configuration, node: NodeId, installing: boolean): boolean =>
    isVoter(configuration, node) && !installing,

  /** A leader steps down unless a quorum keeps responding to it (thesis §6.2). */
  mayLeadOn: (isQuorumActive: boolean): boolean => isQuorumActive,

  // Replication

  /** Two logs match up to an index if both have an entry with the same term there (Raft §5.3). */
  agrees: (held: Term | undefined, sent: Term): boolean => held === sent,

  /** A follower replaces an existing entry only if its term differs from the leader's entry (Raft §5.3). */
  conflicts: (held: Term, received: Term): boolean => held !== received,

  /** An entry is replicated once a quorum has persisted it (Raft §5.3, §6). */
  replicatedIndex: quorumValue,

  /** A leader commits by counting replicas only for entries of its own term (Raft §5.4.2, figure 8). */
  mayCommit: (entryTerm: Term | undefined, currentTerm: Term): boolean => entryTerm === currentTerm,

  /** A follower commits only entries that are known to match the leader's log (Raft, figure 2). */
  followerCommit: (leaderCommit: LogIndex, verified: LogIndex, _last: LogIndex): LogIndex =>
    Math.min(leaderCommit, verified),

  // Reads

  /**
   * Without a lease, a read waits until a quorum acknowledges a heartbeat that was sent after the read
   * arrived (thesis §6.4).
   */
  readsNeedRound: (hasLease: boolean): boolean => !hasLease,

  /** A leader's commit index is up to date once it has committed an entry of its own term (Raft §8). */
  knowsCommit: (committedTerm: Term | undefined, currentTerm: Term): boolean => committedTerm === currentTerm,

  // Membership changes and leadership transfer

  /**
   * A new leader must commit an entry of its own term before it changes the configuration. This rule fixes
   * the bug in single-server membership changes that was found in 2015.
   */
  firstChangeAfter: (firstOfTerm: LogIndex): LogIndex => firstOfTerm,

  /** Only one membership change may be in progress at a time (thesis §4.1). */
  mayChange: (underWay: boolean, lastChange: LogIndex, commit: LogIndex): boolean =>
    !underWay && lastChange <= commit,

  /**
   * Returns the next configuration on the way to a target. If two or more voters change, that is a joint
   * configuration (Raft §6).
   */
  towards,

  /**
   * A committed configuration takes effect only if it is a safe successor of the previous one. Every node
   * runs this same check (raft#80).
   */
  mayFollow,

  /** A leader completes a joint configuration change even if an earlier leader started it (Raft §6). */
  leavesJoint: (_enteredHere: boolean): boolean => true,

  /**
   * Learners are promoted once they have caught up and a quorum of the new voters responds (thesis §4.2.1).
   */
  mayPromote: (caughtUp: boolean, isQuorumActive: boolean): boolean => caughtUp && isQuorumActive,

  /** A removed leader steps down once its removal is committed (Raft §6). */
  mustLeave: (configuration: Configuration, leader: NodeId): boolean =>
    !isJoint(configuration) && !isVoter(configuration, leader),

  /** A leader sends TimeoutNow only once the transfer's target has all of the leader's log (thesis §3.10). */
  mayHandOver: (held: LogIndex, last: LogIndex): boolean => held === last,

  // Snapshots

  /** A follower installs a snapshot only if it covers entries that are missing from its log (Raft §7). */
  isNews: (base: Position, commit: LogIndex, held: Term | undefined): boolean =>
    base.index > commit && held !== base.term,

  /**
   * A leader sends a snapshot to a node only if the snapshot's configuration lists that node. Otherwise the
   * node would install the snapshot and conclude that it is not a member of the cluster (Raft §7).
   */
  isFor: isMember,
};

export type Rules = typeof raftRules;
