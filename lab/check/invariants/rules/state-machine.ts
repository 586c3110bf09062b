/** Invariants of the state machine and its snapshots (Raft §5.4.3, §7). */
import type { NodeId } from '../../../formats/history/history.ts';
import type { Position } from '../term-log.ts';
import type { Violation } from '../violation.ts';
import { describeEntry, violated } from './violated.ts';

/** A read of a key, and the value that the node's committed log yields for that key. */
export interface RegisterRead {
  readonly kind: 'read';
  readonly key: string;
  readonly value: string | null;
  readonly expectedValue: string | null;
}

export function describeRead({ key, value, expectedValue }: RegisterRead): string {
  return `returned ${key} = ${JSON.stringify(value)}, but its committed log yields ${JSON.stringify(expectedValue)}`;
}

type AppliedState =
  | RegisterRead
  | {
      readonly kind: 'apply';
      readonly index: number;
      readonly commitIndex: number;
      /** The last index that the node had applied before this one. Undefined if unknown. */
      readonly lastApplied: number | undefined;
      /**
       * Whether the node may skip the entries between `lastApplied` and `index`. True if the node may have
       * restored a snapshot that the checker did not see.
       */
      readonly allowsGap: boolean;
    }
  | { readonly kind: 'restore'; readonly snapshotIndex: number; readonly lastApplied: number };

export function checkAppliedInOrder(node: NodeId, facts: AppliedState): Violation | undefined {
  const fail = (action: string): Violation => violated('applied-in-order', node, action);
  switch (facts.kind) {
    case 'apply': {
      const { index, commitIndex, lastApplied, allowsGap } = facts;
      if (lastApplied !== undefined && index <= lastApplied)
        return fail(`applied entry ${index} again after entry ${lastApplied}`);
      if (lastApplied !== undefined && index > lastApplied + 1 && !allowsGap)
        return fail(`applied entry ${index} directly after entry ${lastApplied}`);
      return index <= commitIndex
        ? undefined
        : fail(`applied entry ${index} while its commit index was ${commitIndex}`);
    }
    case 'restore':
      if (facts.lastApplied === facts.snapshotIndex) return undefined;
      return fail(
        `restored a snapshot of index ${facts.snapshotIndex} that contains the state at index ${facts.lastApplied}`,
      );
    case 'read':
      return facts.value === facts.expectedValue ? undefined : fail(describeRead(facts));
  }
}

/** The hash of a node's state machine. */
export interface StateHash {
  readonly node: NodeId;
  readonly hash: string;
}

/** Compares two state machines that have applied the log up to `index`. */
export function checkEqualState(
  { node, hash }: StateHash,
  index: number,
  other: StateHash,
): Violation | undefined {
  if (hash === other.hash) return undefined;
  return violated(
    'equal-applied-hash',
    node,
    `had the state hash ${hash} after applying entry ${index}, but ${other.node} had ${other.hash}`,
  );
}

/**
 * Checks a stale read that followed a snapshot restore. The value returned for `key` did not reflect the
 * entry at `missedIndex`. If the snapshot covers that entry, the snapshot was incomplete.
 */
export function checkSnapshotComplete(
  node: NodeId,
  {
    key,
    missedIndex,
    snapshotIndex,
  }: { readonly key: string; readonly missedIndex: number; readonly snapshotIndex: number },
): Violation | undefined {
  if (snapshotIndex < missedIndex) return undefined;
  return violated(
    'snapshots-are-whole',
    node,
    `returned a value of ${key} that misses entry ${missedIndex}, although the snapshot that it had restored covers that entry`,
  );
}

type InstalledSnapshot =
  | { readonly kind: 'applied'; readonly snapshotIndex: number; readonly lastApplied: number }
  /** `localTerm` is the term that the node's log had at the last index of the snapshot. */
  | {
      readonly kind: 'log';
      readonly last: Position;
      readonly commitIndex: number;
      readonly localTerm: number | undefined;
    };

export function checkSnapshotIsNewer(node: NodeId, facts: InstalledSnapshot): Violation | undefined {
  const fail = (action: string): Violation => violated('installs-news', node, action);
  if (facts.kind === 'applied') {
    if (facts.snapshotIndex >= facts.lastApplied) return undefined;
    return fail(
      `installed a snapshot of index ${facts.snapshotIndex}, although it had already applied entry ${facts.lastApplied}`,
    );
  }
  const { last, commitIndex, localTerm } = facts;
  if (last.index > commitIndex && localTerm !== last.term) return undefined;
  return fail(
    `installed a snapshot that ends with ${describeEntry(last)}, although it already had that entry; its commit index was ${commitIndex}`,
  );
}

/** @param isMember whether the configuration in the installed snapshot includes the node */
export function checkSnapshotIncludesNode(
  node: NodeId,
  snapshotIndex: number,
  isMember: boolean,
): Violation | undefined {
  if (isMember) return undefined;
  return violated(
    'installs-own',
    node,
    `installed a snapshot of index ${snapshotIndex} whose configuration does not include ${node}`,
  );
}
