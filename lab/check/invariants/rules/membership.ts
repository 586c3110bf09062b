/** Invariants of membership changes and leadership transfer (Raft §6; thesis §3.10, §4). */
import type { NodeId } from '../../../formats/history/history.ts';
import { quorumsIntersect, describeVoters, type VoterConfig } from '../quorums.ts';
import type { Violation } from '../violation.ts';
import { violated } from './violated.ts';

/**
 * Checks that a leader has committed an entry of its own term before it appends a configuration at `index`.
 */
export function checkChangeAfterOwnCommit(
  node: NodeId,
  {
    term,
    index,
    hasCommittedInTerm,
  }: { readonly term: number; readonly index: number; readonly hasCommittedInTerm: boolean },
): Violation | undefined {
  if (hasCommittedInTerm) return undefined;
  return violated(
    'changes-need-own-term',
    node,
    `appended a configuration at index ${index} as the leader of term ${term}, before it had committed an entry of that term`,
  );
}

interface AppendedConfiguration {
  readonly index: number;
  /** The index of the previous configuration in the leader's log. */
  readonly previousIndex: number | undefined;
  readonly commitIndex: number;
}

export function checkOneChangeAtATime(
  node: NodeId,
  { index, previousIndex, commitIndex }: AppendedConfiguration,
): Violation | undefined {
  if (previousIndex === undefined || previousIndex <= commitIndex) return undefined;
  return violated(
    'one-change-at-a-time',
    node,
    `appended a configuration at index ${index} before the configuration at index ${previousIndex} was committed`,
  );
}

export function checkQuorumsIntersect(
  node: NodeId,
  previous: VoterConfig,
  next: VoterConfig,
): Violation | undefined {
  if (quorumsIntersect(previous, next)) return undefined;
  return violated(
    'quorums-intersect',
    node,
    `changed the voters from ${describeVoters(previous)} to ${describeVoters(next)} in one step`,
  );
}

/**
 * Checks that a leader has left a committed joint configuration. Call it after the leader has had ample time
 * to do so.
 */
export function checkJointConfigurationEnds(node: NodeId, hasLeft: boolean): Violation | undefined {
  return hasLeft ? undefined : violated('joint-ends', node, 'stayed in a joint configuration');
}

/**
 * A learner counts as caught up if it lags by at most this many entries. Under load, some entries are always
 * in flight.
 */
const caughtUpLagMax = 256;

/** Checks that `voter` had caught up when the leader promoted it in the configuration at `index`. */
export function checkNewVoterCaughtUp(
  node: NodeId,
  {
    voter,
    index,
    matchIndex,
  }: { readonly voter: NodeId; readonly index: number; readonly matchIndex: number | undefined },
): Violation | undefined {
  if (matchIndex !== undefined && matchIndex + caughtUpLagMax >= index - 1) return undefined;
  const progress = matchIndex === undefined ? 'no entry' : `only up to index ${matchIndex}`;
  return violated(
    'promotes-caught-up',
    node,
    `made ${voter} a voter at index ${index}, although ${voter} had acknowledged ${progress} in this term`,
  );
}

/**
 * Checks that a leader has not been removed. The configuration at `index` is committed, so the leader must
 * step down unless it is a voter there.
 */
export function checkRemovedLeaderStepsDown(
  node: NodeId,
  { voters, outgoing }: VoterConfig,
  index: number,
): Violation | undefined {
  if (outgoing.length > 0 || voters.includes(node)) return undefined;
  return violated(
    'removed-leader-leaves',
    node,
    `remained leader, although it is not a voter in the configuration at index ${index}`,
  );
}

/**
 * Checks that a leader notifies `peer` of its removal. `index` is the log index of the configuration that
 * removes `peer`.
 */
export function checkRemovedNodeNotified(
  node: NodeId,
  {
    peer,
    index,
    isNotified,
  }: { readonly peer: NodeId; readonly index: number; readonly isNotified: boolean },
): Violation | undefined {
  if (isNotified) return undefined;
  return violated(
    'farewell-said',
    node,
    `activated the configuration at index ${index}, which removes ${peer}, without notifying ${peer}`,
  );
}

export function checkTransferToVoter(node: NodeId, target: NodeId, isVoter: boolean): Violation | undefined {
  if (isVoter) return undefined;
  return violated('transfer-to-voter', node, `transferred leadership to ${target}, which is not a voter`);
}

export function checkTransferTargetCaughtUp(
  node: NodeId,
  {
    target,
    matchIndex,
    lastIndex,
  }: { readonly target: NodeId; readonly matchIndex: number; readonly lastIndex: number },
): Violation | undefined {
  if (matchIndex === lastIndex) return undefined;
  return violated(
    'transfer-to-whole-log',
    node,
    `transferred leadership to ${target}, which had acknowledged ${matchIndex} of ${lastIndex} entries`,
  );
}
