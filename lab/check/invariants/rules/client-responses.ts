/** Invariants of the responses to clients and operators (Raft §8; thesis §6.3, §6.4; docs/reference/contract.md). */
import type { NodeId } from '../../../formats/history/history.ts';
import { legible } from '../../format.ts';
import { randomValue } from '../../value-names.ts';
import { missingQuorum, type VoterConfig } from '../quorums.ts';
import type { Position } from '../term-log.ts';
import type { Violation } from '../violation.ts';
import { describeRead, type RegisterRead } from './state-machine.ts';
import { describeEntry, violated, type PartialPosition } from './violated.ts';

interface Write {
  readonly value: string;
  /** Undefined if the evidence does not show the key. */
  readonly key?: string;
}

function describeWrite({ value, key }: Write): string {
  const write = `the write of ${randomValue.test(value) ? 'a long value' : legible(value)}`;
  return key === undefined ? write : `${write} to ${legible(key)}`;
}

interface AcknowledgedWrite extends Write {
  /** The log entry that contains the write. */
  readonly entry: Position;
  /**
   * Whether the entry may have been committed at the time of the response. True unless the evidence rules
   * that out.
   */
  readonly mayBeCommitted: boolean;
}

export function checkAcknowledgedWriteCommitted(
  node: NodeId,
  write: AcknowledgedWrite,
): Violation | undefined {
  if (write.mayBeCommitted) return undefined;
  return violated(
    'answered-when-committed',
    node,
    `acknowledged ${describeWrite(write)}, although ${describeEntry(write.entry)}, which contains it, was not committed`,
  );
}

/** @param committedEntry the committed entry that contains the write, if there is one */
export function checkRejectedWriteNotCommitted(
  node: NodeId,
  write: Write,
  committedEntry: PartialPosition | undefined,
): Violation | undefined {
  if (committedEntry === undefined) return undefined;
  return violated(
    'no-means-never',
    node,
    `reported that ${describeWrite(write)} had failed, but it was committed as ${describeEntry(committedEntry)}`,
  );
}

/**
 * Checks that the node responds to a write once it knows the write's outcome.
 * @param waitingClients the number of clients that have waited `timeoutMs` for such a response
 */
export function checkClientsGetResponses(
  node: NodeId,
  waitingClients: number,
  timeoutMs: number,
): Violation | undefined {
  if (waitingClients === 0) return undefined;
  return violated(
    'clients-answered',
    node,
    `sent no response to a client for ${timeoutMs} ms, although it knew the outcome of the write`,
  );
}

/**
 * Checks that a leader accepts commands. A leader may reject commands while it transfers its leadership to a
 * voter, so do not call this during such a transfer.
 *
 * @param transferTarget set if the leader is transferring its leadership to a node that is not a voter
 */
export function checkLeaderAcceptsCommands(
  node: NodeId,
  hasRejected: boolean,
  transferTarget: NodeId | undefined,
): Violation | undefined {
  if (!hasRejected) return undefined;
  const transfer =
    transferTarget === undefined
      ? 'no leadership transfer was in progress'
      : `the target of its leadership transfer, ${transferTarget}, is not a voter`;
  return violated('leader-serves', node, `rejected a command as the leader, although ${transfer}`);
}

type RetriedWrite =
  /**
   * A retried write is in the log twice, at `firstIndex` and `lastIndex`. A newer write at `missedIndex`
   * replaced its value, but a response still returned the retried write's value.
   */
  | {
      readonly kind: 'duplicate';
      readonly key: string;
      readonly firstIndex: number;
      readonly lastIndex: number;
      readonly missedIndex: number;
    }
  /**
   * A read. `valueWithDuplicates` is the value that the read would return if the node did not deduplicate
   * retries.
   */
  | (RegisterRead & { readonly valueWithDuplicates: string | undefined });

export function checkRetryAppliedOnce(node: NodeId, facts: RetriedWrite): Violation | undefined {
  const fail = (action: string): Violation => violated('retries-once', node, action);
  if (facts.kind === 'read') {
    const isAppliedTwice = facts.value !== facts.expectedValue && facts.value === facts.valueWithDuplicates;
    return isAppliedTwice ? fail(`${describeRead(facts)} if retried commands take effect once`) : undefined;
  }
  const { key, firstIndex, lastIndex, missedIndex } = facts;
  if (lastIndex <= missedIndex) return undefined;
  return fail(
    `returned the value of ${key} from entry ${lastIndex}, which is a retry of entry ${firstIndex} and must not overwrite entry ${missedIndex}`,
  );
}

type LeaderRead =
  /** The read missed a write from `missedTerm`. `newLeader` was elected before the read started. */
  | {
      readonly kind: 'stale-read';
      readonly key: string;
      readonly term: number;
      readonly missedIndex: number;
      readonly missedTerm: number;
      readonly newLeader: { readonly node: NodeId; readonly term: number } | undefined;
    }
  /** `hasConfirmed` returns whether a voter has responded to a heartbeat that was sent after the read arrived. */
  | {
      readonly kind: 'heartbeats';
      readonly voterConfig: VoterConfig;
      readonly hasConfirmed: (voter: NodeId) => boolean;
    };

export function checkReadConfirmsLeadership(node: NodeId, facts: LeaderRead): Violation | undefined {
  const fail = (action: string): Violation => violated('reads-need-round', node, action);
  if (facts.kind === 'heartbeats') {
    const missing = missingQuorum([facts.voterConfig], facts.hasConfirmed);
    return (
      missing &&
      fail(
        `served a read after ${missing.counted} had confirmed its leadership; the voters were ${missing.voters}`,
      )
    );
  }
  const { key, term, missedIndex, missedTerm, newLeader } = facts;
  if (newLeader === undefined || newLeader.term > missedTerm) return undefined;
  return fail(
    `served a read of ${key} as the leader of term ${term}, when ${newLeader.node} was already the leader of term ${newLeader.term}; the read missed entry ${missedIndex}`,
  );
}

/**
 * Checks that a leader serves a read only after it has committed an entry of its own term.
 * @param missedIndex set if the read is known to be stale: the index of the entry that it missed
 */
export function checkReadAfterOwnCommit(
  node: NodeId,
  {
    term,
    hasCommittedInTerm,
    missedIndex,
  }: { readonly term: number; readonly hasCommittedInTerm: boolean; readonly missedIndex?: number },
): Violation | undefined {
  if (hasCommittedInTerm) return undefined;
  const effect = missedIndex === undefined ? '' : `; the read missed entry ${missedIndex}`;
  return violated(
    'reads-need-own-term',
    node,
    `served a read as the leader of term ${term}, before it had committed an entry of that term${effect}`,
  );
}

/** Checks a read that missed the acknowledged write at `missedIndex`. */
export function checkReadWaitsForApply(
  node: NodeId,
  {
    key,
    missedIndex,
    wasApplied,
  }: { readonly key: string; readonly missedIndex: number; readonly wasApplied: boolean },
): Violation | undefined {
  if (wasApplied) return undefined;
  return violated(
    'reads-wait-for-applying',
    node,
    `served a read of ${key} before it had applied entry ${missedIndex}, which was committed before the read started`,
  );
}

type OperatorRequest =
  | {
      readonly kind: 'membership-change';
      readonly voters: readonly NodeId[];
      readonly entry: Position;
      readonly mayBeCommitted: boolean;
    }
  | {
      readonly kind: 'transfer';
      readonly term: number;
      readonly target: NodeId;
      readonly hasStartedElection: boolean;
    };

/** Checks a request of an operator for which the node has reported success. */
export function checkOperatorRequestCompleted(node: NodeId, facts: OperatorRequest): Violation | undefined {
  const fail = (action: string): Violation => violated('done-when-said', node, action);
  if (facts.kind === 'transfer') {
    if (facts.hasStartedElection) return undefined;
    return fail(
      `reported a successful leadership transfer to ${facts.target}, which had started no election after term ${facts.term}`,
    );
  }
  if (facts.mayBeCommitted) return undefined;
  return fail(
    `reported a successful change of the voters to ${facts.voters.join(', ')}, before a majority had acknowledged ${describeEntry(facts.entry)}`,
  );
}
