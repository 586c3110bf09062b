/**
 * Proves that the members adopted a higher term while all of them were in contact with their leader. Only then must
 * they ignore a vote request (thesis §4.2.3). A single member without contact may adopt its term and pass it on.
 */
import type { NodeId } from '../../../formats/history/history.ts';
import type { Facts } from '../../facts/facts.ts';
import { successivePolls, type Poll } from '../../facts/polls.ts';
import { nsPerMs } from '../../format.ts';
import { MessageIndex, type RpcExchange } from '../../invariants/messages/message-index.ts';

export interface DeposedLeader {
  /** The leader's last status in its term. */
  readonly led: Poll;
  /** The first status of any member with a higher term. */
  readonly next: Poll;
}

/** @param polls statuses of the members */
export function deposedLeaders(polls: readonly Poll[]): DeposedLeader[] {
  const leading = polls.filter(({ status }) => status.role === 'leader');
  return [...new Map(leading.map((poll) => [poll.status.term, poll]))].flatMap(([term, led]) => {
    const next = polls.find(({ status }) => status.term > term);
    return next === undefined ? [] : [{ led, next }];
  });
}

/** Returns whether no member's election timeout can have passed by the time of `next`. */
export function wasInContact(
  facts: Facts,
  members: readonly NodeId[],
  { led, next }: DeposedLeader,
): boolean {
  const { plan, pollsByNode, messages = [] } = facts;
  const { term } = led.status;
  // A node that counts ticks can time out one tick early.
  const sinceNs = next.answeredNs - (plan.electionMs[0] - plan.heartbeatMs) * nsPerMs;
  const lines = messages.filter((line) => ('call' in line ? line.call.term <= term : 'answer' in line));
  const { exchanges } = MessageIndex.of(lines);
  // Stickiness does not apply to responses, and a leader may still replicate to a removed node. That node may
  // also respond late to a request of an earlier term.
  const hasCalledOutsider = exchanges.some(
    ({ from, to, responses }) =>
      members.includes(from) &&
      !members.includes(to) &&
      responses.some(({ response }) => response.term > term),
  );
  if (hasCalledOutsider) return false;
  const accepted = exchanges.filter(
    (exchange) => exchange.request.term === term && exchange.timeNs > sinceNs && isAccepted(exchange),
  );
  const hasCommitted = ([before, after]: readonly [Poll, Poll]): boolean =>
    before.askedNs > sinceNs &&
    [before, after].every(({ status }) => status.term === term && status.leader === led.node) &&
    (after.status.commitIndex ?? 0) > (before.status.commitIndex ?? Infinity);
  return members.every(
    (node) =>
      accepted.some(({ from, to }) => from === node || to === node) ||
      successivePolls(pollsByNode.get(node) ?? []).some(hasCommitted),
  );
}

function isAccepted({ request, responses }: RpcExchange): boolean {
  return (
    request.type === 'AppendEntries' &&
    responses.some(({ response }) => response.success === true && response.term === request.term)
  );
}
