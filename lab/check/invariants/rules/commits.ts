/** Invariants of the commit index (Raft §5.3, §5.4). */
import type { CommitRule } from '../../../formats/history/configurations.ts';
import { contractGuarantees } from '../../../formats/history/guarantees.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { isQuorum, mayCommit, missingQuorum, type VoterConfig } from '../quorums.ts';
import type { Position, TermLog } from '../term-log.ts';
import type { Violation } from '../violation.ts';
import type { FollowerEntry } from './replication.ts';
import {
  describeEntry,
  describeUnknown,
  violated,
  type PartialPosition,
  type UnknownEntry,
} from './violated.ts';

/** An entry that `node` reported as committed while it was in `term`. */
export interface CommittedEntry {
  readonly node: NodeId;
  readonly term: number;
  readonly index: number;
  readonly entryTerm: number | undefined;
}

interface LeaderLog {
  readonly node: NodeId;
  readonly term: number;
  /** The known part of the leader's log. */
  readonly log: Pick<TermLog, 'base' | 'termAt'>;
}

export function checkLeaderCompleteness(
  leader: LeaderLog,
  { node, term, index, entryTerm }: CommittedEntry,
): Violation | undefined {
  if (term >= leader.term || entryTerm === undefined || index <= leader.log.base.index) return undefined;
  if (leader.log.termAt(index) === entryTerm) return undefined;
  return violated(
    'leader-completeness',
    leader.node,
    `was the leader of term ${leader.term} without ${describeEntry({ index, term: entryTerm })}, which ${node} had committed in term ${term}`,
  );
}

/**
 * Checks that a leader counts replicas only to commit entries of its own term, `term`. `entry` is the entry
 * that it committed in this way. If `entry.term` is omitted, the entry is assumed to be from an earlier term.
 */
export function checkCommitInOwnTerm(
  node: NodeId,
  term: number,
  entry: PartialPosition,
): Violation | undefined {
  if (entry.term === term) return undefined;
  return violated(
    'commits-own-term',
    node,
    `committed ${describeEntry(entry)} as the leader of term ${term}, before it had committed an entry of that term`,
  );
}

const replicaStates = {
  acknowledged: 'was acknowledged by',
  'on-disk': 'was on the disk of',
  appended: 'was appended in that term by',
} as const;

interface Replicas {
  readonly entry: PartialPosition;
  /** The configurations that the leader may have used, the most likely one first. If empty, nothing is checked. */
  readonly voterConfigs: readonly VoterConfig[];
  readonly hasEntry: (voter: NodeId) => boolean;
  /** The evidence on which `hasEntry` is based. It selects the wording of the violation. */
  readonly observed: keyof typeof replicaStates;
}

export function checkCommitQuorum(
  node: NodeId,
  { entry, voterConfigs, hasEntry, observed }: Replicas,
  commitRule: CommitRule = contractGuarantees,
): Violation | undefined {
  if (voterConfigs.some((config) => mayCommit(config, hasEntry, commitRule))) return undefined;
  const missing = missingQuorum(voterConfigs, hasEntry);
  if (missing === undefined) return undefined;
  return violated(
    'committed-on-quorum',
    node,
    `committed ${describeEntry(entry)}, which ${replicaStates[observed]} ${missing.counted}; the voters were ${missing.voters}`,
  );
}

interface LeaderProgress {
  readonly term: number;
  readonly commitIndex: number;
  readonly voterConfig: VoterConfig;
  readonly log: Pick<TermLog, 'termAt'>;
  /**
   * Returns the last index that the leader knows to be on a voter's disk. The voter can be the leader itself.
   */
  readonly matchIndexOf: (voter: NodeId) => number;
}

/**
 * Checks that a leader commits an entry of its term as soon as a quorum has it (Raft §5.3; thesis §10.2.1).
 */
export function checkCommitAdvances(
  node: NodeId,
  { term, commitIndex, voterConfig, log, matchIndexOf }: LeaderProgress,
): Violation | undefined {
  let quorumIndex = commitIndex;
  const { voters, outgoing } = voterConfig;
  for (const voter of outgoing.length === 0 ? voters : [...voters, ...outgoing]) {
    const index = matchIndexOf(voter);
    if (index > quorumIndex && isQuorum(voterConfig, (other) => matchIndexOf(other) >= index))
      quorumIndex = index;
  }
  if (quorumIndex === commitIndex || log.termAt(quorumIndex) !== term) return undefined;
  return violated(
    'commits-what-quorum-holds',
    node,
    `left its commit index at ${commitIndex}, although a quorum had acknowledged entry ${quorumIndex} of its own term ${term}`,
  );
}

interface Heartbeat {
  readonly follower: NodeId;
  readonly commitIndex: number;
  /** The last index that the follower has acknowledged in this term. */
  readonly matchIndex: number;
}

export function checkHeartbeatCommit(
  node: NodeId,
  { follower, commitIndex, matchIndex }: Heartbeat,
): Violation | undefined {
  if (commitIndex <= matchIndex) return undefined;
  return violated(
    'commit-as-acknowledged',
    node,
    `sent commit index ${commitIndex} in a heartbeat to ${follower}, which had only acknowledged up to index ${matchIndex} in this term`,
  );
}

type FollowerCommit =
  /** `leadersCommitIndex` is the highest commit index of any leader of `term` or of an earlier term. */
  | {
      readonly kind: 'commit-index';
      readonly term: number;
      readonly commitIndex: number;
      readonly leadersCommitIndex: number;
    }
  | (FollowerEntry & { readonly kind: 'committed-entry' })
  | (UnknownEntry & { readonly kind: 'applied' })
  /** The follower's log is known to match the leader's up to `matchIndex`. */
  | {
      readonly kind: 'matched-prefix';
      readonly sender: NodeId;
      readonly commitIndex: number;
      readonly matchIndex: number;
    };

export function checkFollowerCommit(node: NodeId, facts: FollowerCommit): Violation | undefined {
  const fail = (action: string): Violation => violated('follower-commit', node, action);
  switch (facts.kind) {
    case 'commit-index':
      // The initial configuration is committed in term 0, without a leader.
      if (facts.term === 0 || facts.commitIndex <= facts.leadersCommitIndex) return undefined;
      return fail(
        `advanced its commit index to ${facts.commitIndex} in term ${facts.term}, although no leader had committed that index`,
      );
    case 'committed-entry': {
      const { term, entry, leader, leaderEntryTerm } = facts;
      if (entry.term === leaderEntryTerm) return undefined;
      return fail(
        `committed ${describeEntry(entry)} in term ${term}, but the leader ${leader} has an entry of term ${leaderEntryTerm} at that index`,
      );
    }
    case 'applied':
      return fail(`applied its log up to the committed ${describeUnknown(facts)}`);
    case 'matched-prefix':
      if (facts.commitIndex <= facts.matchIndex) return undefined;
      return fail(
        `advanced its commit index to ${facts.commitIndex} on a message from ${facts.sender}, although its log was only known to match the leader’s up to index ${facts.matchIndex}`,
      );
  }
}

type CommittedLog =
  | {
      readonly kind: 'truncation';
      readonly fromIndex: number;
      readonly committed: Position;
      readonly log: Pick<TermLog, 'termAt'>;
    }
  /** The node and `other` both applied an entry at `index`. */
  | {
      readonly kind: 'applied';
      readonly index: number;
      readonly other: NodeId;
      readonly isSameEntry: boolean;
    }
  /** How many writes of `value` were acknowledged to clients, and how many are in the committed log. */
  | {
      readonly kind: 'acknowledged-write';
      readonly value: string;
      readonly acknowledged: number;
      readonly logged: number;
    };

export function checkCommittedEntryKept(node: NodeId, facts: CommittedLog): Violation | undefined {
  const fail = (action: string): Violation => violated('committed-never-changes', node, action);
  switch (facts.kind) {
    case 'truncation': {
      const { fromIndex, committed, log } = facts;
      // A truncation is a violation only if the deleted entry had the same term as the committed entry. A
      // node can learn that an index is committed while its disk still holds an older, conflicting entry
      // there.
      if (fromIndex > committed.index || log.termAt(committed.index) !== committed.term) return undefined;
      return fail(`deleted entry ${fromIndex}, although its commit index was ${committed.index}`);
    }
    case 'applied':
      return facts.isSameEntry
        ? undefined
        : fail(`and ${facts.other} applied different entries at index ${facts.index}`);
    case 'acknowledged-write':
      if (facts.logged >= facts.acknowledged) return undefined;
      return fail(
        `acknowledged a write of ${JSON.stringify(facts.value)} that is missing from its committed log`,
      );
  }
}
