/** Invariants of log replication (Raft §5.1, §5.3). */
import type { NodeId } from '../../../formats/history/history.ts';
import type { Position } from '../term-log.ts';
import type { Violation } from '../violation.ts';
import { describeLoss, hasLostEntry, type CandidateLog, type ReportedLog } from './log-loss.ts';
import { describeEntry, describeLog, describeUnknown, violated, type UnknownEntry } from './violated.ts';

/**
 * An entry in a follower's log, to be compared with the leader's entry at the same index. `term` is the
 * current term of both nodes.
 */
export interface FollowerEntry {
  readonly term: number;
  readonly entry: Position;
  readonly leader: NodeId;
  readonly leaderEntryTerm: number;
}

/** An entry that two nodes both have, and the term of the preceding entry in each log, if that is known. */
interface Predecessors {
  readonly entry: Position;
  readonly previousTerm?: number | undefined;
  readonly other: NodeId;
  readonly otherPreviousTerm?: number | undefined;
}

function havePredecessorsDiverged({ previousTerm, otherPreviousTerm }: Predecessors): boolean {
  return previousTerm !== undefined && otherPreviousTerm !== undefined && previousTerm !== otherPreviousTerm;
}

function describePredecessors({ entry, previousTerm, other, otherPreviousTerm }: Predecessors): string {
  return `appended ${describeEntry(entry)} after an entry of term ${previousTerm}, but ${other} has it after an entry of term ${otherPreviousTerm}`;
}

/** A leader sent an entry that it can neither have received nor created. */
interface SentUnknown extends UnknownEntry {
  readonly kind: 'unknown';
  readonly leaderTerm: number;
  readonly isSnapshot: boolean;
}

function describeSent(facts: SentUnknown): string {
  return `sent ${facts.isSnapshot ? 'a snapshot that ends with ' : ''}${describeUnknown(facts)}`;
}

type MatchingLogs =
  | SentUnknown
  | CandidateLog
  /** Two logs, or two messages, have an entry with the same index and term. */
  | (Predecessors & { readonly kind: 'shared-entry'; readonly isSameCommand: boolean })
  /**
   * The node has acknowledged a committed configuration entry. `isActive` is whether it uses that
   * configuration.
   */
  | { readonly kind: 'configuration'; readonly isActive: boolean };

export function checkLogMatching(node: NodeId, facts: MatchingLogs): Violation | undefined {
  const fail = (action: string): Violation => violated('log-matching', node, action);
  switch (facts.kind) {
    case 'shared-entry': {
      const { entry, other, isSameCommand } = facts;
      if (isSameCommand)
        return havePredecessorsDiverged(facts) ? fail(describePredecessors(facts)) : undefined;
      const action = other === node ? 'had two different commands' : `and ${other} had different commands`;
      return fail(`${action} in ${describeEntry(entry)}`);
    }
    case 'candidate-log': {
      // The node has lost an entry. If its vote request still reports a log that reaches that index, the
      // entry was overwritten, not just truncated.
      const isReplaced = facts.claimedLast.index >= facts.storedEntry.index && hasLostEntry(facts);
      return isReplaced && !facts.hasRestarted ? fail(describeLoss(facts)) : undefined;
    }
    case 'unknown':
      return fail(describeSent(facts));
    case 'configuration':
      return facts.isActive ? undefined : fail('did not use the latest configuration in its log');
  }
}

type AppendedEntries =
  | { readonly kind: 'appended-index'; readonly index: number; readonly last: Position }
  | (Predecessors & { readonly kind: 'predecessors' })
  /** The follower accepted entries after `entry`. It had received entries without a gap up to `lastIndex`. */
  | (UnknownEntry & { readonly kind: 'accepted'; readonly leader: NodeId; readonly lastIndex: number })
  /** The follower received an AppendEntries request whose preceding entry, `previous`, is not in its log. */
  | {
      readonly kind: 'mismatch';
      readonly leader: NodeId;
      readonly previous: Position;
      readonly isRejected: boolean;
    };

export function checkAppendConsistency(node: NodeId, facts: AppendedEntries): Violation | undefined {
  const fail = (action: string): Violation => violated('agrees-before-appending', node, action);
  switch (facts.kind) {
    case 'appended-index':
      if (facts.index <= facts.last.index + 1) return undefined;
      return fail(`appended entry ${facts.index} to ${describeLog(facts.last)}`);
    case 'predecessors':
      return havePredecessorsDiverged(facts) ? fail(describePredecessors(facts)) : undefined;
    case 'accepted': {
      const { leader, entry, lastIndex } = facts;
      const afterGap = `${describeEntry(entry)}, although it had never received entry ${lastIndex + 1}`;
      return fail(
        `accepted entries from ${leader} that follow ${entry.index > lastIndex ? afterGap : describeUnknown(facts)}`,
      );
    }
    case 'mismatch':
      if (facts.isRejected) return undefined;
      return fail(
        `did not reject entries from ${facts.leader} that follow ${describeEntry(facts.previous)}, which is not in its log`,
      );
  }
}

/** The node deleted its entries from `fromIndex` on, and then appended `entry`, all in `term`. */
interface Truncation {
  readonly kind: 'truncation';
  readonly term: number;
  readonly isLeader: boolean;
  readonly fromIndex: number;
  readonly entry: Position;
  /** The term that the log had at the index of `entry` before the truncation. */
  readonly deletedTerm: number | undefined;
}

export function checkLeaderAppendOnly(node: NodeId, facts: Truncation | CandidateLog): Violation | undefined {
  const fail = (action: string): Violation => violated('leader-appends-only', node, action);
  if (facts.kind === 'candidate-log')
    return facts.wasLeader && hasLostEntry(facts) ? fail(describeLoss(facts)) : undefined;
  if (!facts.isLeader || facts.entry.term !== facts.term) return undefined;
  return fail(
    `deleted its entries from index ${facts.fromIndex} on while it was the leader of term ${facts.term}`,
  );
}

export function checkOnlyConflictsTruncated(
  node: NodeId,
  facts: Truncation | CandidateLog | ReportedLog,
): Violation | undefined {
  const fail = (action: string): Violation => violated('truncates-conflicts-only', node, action);
  if (facts.kind === 'candidate-log')
    return !facts.hasRestarted && hasLostEntry(facts) ? fail(describeLoss(facts)) : undefined;
  if (facts.kind === 'status')
    return facts.lastLogIndex < facts.entry.index
      ? fail(
          `acknowledged ${describeEntry(facts.entry)}, but later reported lastLogIndex ${facts.lastLogIndex}`,
        )
      : undefined;
  const { term, fromIndex, entry, deletedTerm } = facts;
  if (entry.index < fromIndex || deletedTerm !== entry.term) return undefined;
  return fail(`deleted ${describeEntry(entry)} and then appended the same entry again in term ${term}`);
}

type EntryTerm =
  | SentUnknown
  | { readonly kind: 'sent'; readonly leaderTerm: number; readonly entry: Position }
  | (FollowerEntry & { readonly kind: 'received' })
  | {
      readonly kind: 'snapshot';
      readonly last: Position;
      readonly committedBy: NodeId;
      readonly committedTerm: number | undefined;
    };

export function checkEntryKeepsTerm(node: NodeId, facts: EntryTerm): Violation | undefined {
  const fail = (action: string): Violation => violated('entries-keep-term', node, action);
  switch (facts.kind) {
    case 'sent':
      if (facts.entry.term <= facts.leaderTerm) return undefined;
      return fail(`sent ${describeEntry(facts.entry)} as the leader of the earlier term ${facts.leaderTerm}`);
    case 'unknown':
      return facts.entry.term === facts.leaderTerm ? fail(describeSent(facts)) : undefined;
    case 'received': {
      const { term, entry, leader, leaderEntryTerm } = facts;
      if (entry.term !== term || leaderEntryTerm === term) return undefined;
      return fail(
        `received ${describeEntry(entry)} from the leader ${leader}, whose own entry at that index is from term ${leaderEntryTerm}`,
      );
    }
    case 'snapshot':
      if (facts.committedTerm === facts.last.term) return undefined;
      return fail(
        `sent a snapshot that ends with ${describeEntry(facts.last)}, but ${facts.committedBy} had committed an entry of term ${facts.committedTerm} at that index`,
      );
  }
}

type StaleMessage =
  /** The follower overwrote a part of its log with `entry`. */
  | (FollowerEntry & { readonly kind: 'overwrite' })
  /** The node granted a vote or accepted entries when it had already reached `term`. */
  | {
      readonly kind: 'request';
      readonly term: number;
      readonly sender: NodeId;
      readonly requestTerm: number;
      readonly isVote: boolean;
    }
  | {
      readonly kind: 'message';
      readonly term: number;
      readonly sender: NodeId;
      readonly messageKind: string;
      readonly wasElected: boolean;
      readonly hasCommitted: boolean;
      readonly hasAppended: boolean;
    };

export function checkStaleTermIgnored(node: NodeId, facts: StaleMessage): Violation | undefined {
  const fail = (action: string): Violation => violated('earlier-terms-ignored', node, action);
  if (facts.kind === 'request') {
    const { term, sender, requestTerm, isVote } = facts;
    if (requestTerm >= term) return undefined;
    const action = isVote
      ? `voted for ${sender}, a candidate`
      : `accepted entries from ${sender}, the leader`;
    return fail(`${action} of term ${requestTerm}, although it had already reached term ${term}`);
  }
  if (facts.kind === 'overwrite') {
    const { term, entry, leader, leaderEntryTerm } = facts;
    if (entry.term === term || entry.term === leaderEntryTerm) return undefined;
    return fail(
      `overwrote its log with ${describeEntry(entry)} in term ${term}, but the leader of that term, ${leader}, has an entry of term ${leaderEntryTerm} at that index`,
    );
  }
  const { term, sender, messageKind, wasElected, hasCommitted, hasAppended } = facts;
  if (!wasElected && !hasCommitted && !hasAppended) return undefined;
  const effect = wasElected
    ? 'became leader'
    : hasCommitted
      ? 'advanced its commit index'
      : 'appended entries';
  return fail(
    `${effect} in term ${term} because of a message from an earlier term (${messageKind} from ${sender})`,
  );
}

interface AcknowledgedIndex extends Pick<FollowerEntry, 'term' | 'leader'> {
  readonly matchIndex: number;
  /** The highest index that the leader has mentioned in this term. */
  readonly sentIndex: number;
}

/** Checks the last entry that a follower acknowledged. */
export function checkAcknowledgedEntry(
  node: NodeId,
  facts: FollowerEntry | AcknowledgedIndex,
): Violation | undefined {
  const { term, leader } = facts;
  const fail = (index: number, problem: string): Violation =>
    violated(
      'acknowledges-the-leaders',
      node,
      `acknowledged index ${index} to the leader ${leader} in term ${term}, but ${problem}`,
    );
  if ('matchIndex' in facts) {
    if (facts.matchIndex <= facts.sentIndex) return undefined;
    return fail(facts.matchIndex, `${leader} had sent its log only up to index ${facts.sentIndex}`);
  }
  const { entry, leaderEntryTerm } = facts;
  if (entry.term === leaderEntryTerm) return undefined;
  return fail(
    entry.index,
    `had an entry of term ${entry.term} at that index, where ${leader} has one of term ${leaderEntryTerm}`,
  );
}
