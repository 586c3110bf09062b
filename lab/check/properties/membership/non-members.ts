/** Checks that a non-member (a removed node, or one not yet added) neither disrupts nor leads the cluster. */
import { conclude } from '../../../support/check-outcome.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import type { Evidence } from '../../evidence.ts';
import type { StableInterval } from '../../facts/fault-free.ts';
import type { Facts } from '../../facts/facts.ts';
import type { Poll } from '../../facts/polls.ts';
import { delaysWithin } from '../../../formats/history/delays.ts';
import { inconclusive, overloaded, type PropertyFinding } from '../../finding.ts';
import type { Check } from '../../property.ts';
import { late } from '../../time-limit.ts';
import { withoutChange } from '../skips.ts';
import { nsPerMs, seconds } from '../../format.ts';
import { deposedLeaders, wasInContact } from './deposed-leaders.ts';

/**
 * The time allowed for the effects of an earlier fault or membership change to wear off. It must exceed an
 * election.
 */
const settleNs = 1_000 * nsPerMs;
/** A shorter interval shows too little. This is over three default election timeouts. */
const watchNsMin = 1_000 * nsPerMs;
/** The number of elections that raises a suspicion. A failure also needs a witness. */
const electionsMin = 3;

export function nonMemberViolations(facts: Facts): Check {
  const findings = watched(facts).flatMap((interval) =>
    nonMembers(interval).flatMap(
      (node) => disruption(node, interval, facts) ?? leadership(node, interval, facts) ?? [],
    ),
  );
  const observed = watched(facts).flatMap((interval) =>
    nonMembers(interval).filter((node) => during(interval, facts.pollsByNode.get(node)).length > 1),
  );
  const noneObserved = withoutChange(facts, 'no removed node was observed while no fault was active');
  return { findings, ...conclude({ 'non-members': new Set(observed).size }, noneObserved) };
}

/** Returns the total time for which a non-member was running in an otherwise stable cluster. */
export function watchedNs(facts: Facts): number {
  return watched(facts)
    .filter((interval) => nonMembers(interval).length > 0)
    .reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0);
}

/**
 * Returns the intervals in which non-members are checked: those without faults or pending membership changes,
 * minus the first `settleNs` of each.
 */
function watched({ settled }: Facts): StableInterval[] {
  return settled
    .map((interval) => ({ ...interval, fromNs: interval.fromNs + settleNs }))
    .filter(({ fromNs, toNs }) => toNs - fromNs >= watchNsMin);
}

function nonMembers({ nodes, configuration: { voters, learners } }: StableInterval): NodeId[] {
  return nodes.filter((node) => !voters.includes(node) && !learners.includes(node));
}

function during({ fromNs, toNs }: StableInterval, polls: readonly Poll[] = []): Poll[] {
  return polls.filter(({ askedNs, answeredNs }) => askedNs >= fromNs && answeredNs <= toNs);
}

/** Returns a finding if the voters' term keeps rising while the non-member starts elections. */
function disruption(node: NodeId, interval: StableInterval, facts: Facts): PropertyFinding | undefined {
  const { polls, pollsByNode } = facts;
  const ownPolls = during(interval, pollsByNode.get(node));
  const members = during(interval, polls).filter((poll) => interval.configuration.voters.includes(poll.node));
  const [first, last, firstOwn, lastOwn] = [members[0], members.at(-1), ownPolls[0], ownPolls.at(-1)];
  if (first === undefined || last === undefined || firstOwn === undefined || lastOwn === undefined)
    return undefined;
  // The voters cannot have adopted the terms of a node that is far ahead of them.
  if (lastOwn.status.term - last.status.term >= electionsMin) return undefined;
  // A voter without PreVote that has fallen behind raises the term by itself.
  const climbed = last.status.term - first.status.term - reportedElections(members);
  const campaigns = campaignsBetween(firstOwn, lastOwn);
  if (climbed < electionsMin || campaigns < electionsMin) return undefined;
  const { voters, learners } = interval.configuration;
  // The leader that has removed the node may still contact it, and learn its term from a response.
  const removedInTerm = polls.findLast(
    ({ status, answeredNs }) => status.role === 'leader' && answeredNs <= interval.fromNs - settleNs,
  )?.status.term;
  const deposed = deposedLeaders(members).filter(({ led }) => led.status.term !== removedInTerm);
  // Nothing protects a cluster without a leader. The property `available` limits how long that may last.
  if (deposed.length === 0) return undefined;
  const seen =
    `Expected ${node}, which is not a member, not to disrupt the cluster, but from ${seconds(interval.fromNs)} to ${seconds(interval.toNs)}, with no fault ` +
    `active, it started ${campaigns} elections and the voters' term rose from ${first.status.term} to ${last.status.term}.`;
  const eventsOf = (...some: Poll[]): number[] =>
    [firstOwn, lastOwn, ...some].map(({ index }) => index).toSorted((a, b) => a - b);
  const witness = deposed.find(
    (each) => each.next.status.role === 'follower' && wasInContact(facts, [...voters, ...learners], each),
  );
  if (witness === undefined) {
    const why =
      'However, a member may have lost contact with the leader first. To tell, capture the messages (docs/reference/rpc.md) on an idle machine.';
    const finding = delaysWithin(facts, interval) > 0 ? overloaded : inconclusive;
    return finding('liveness', `${seen} ${why}`, eventsOf(first, last));
  }
  const { led, next } = witness;
  const evidence: Evidence = {
    summary: `${seen} ${next.node} had adopted term ${next.status.term} at ${seconds(next.answeredNs)}, although every member was in contact with the leader ${led.node}.`,
    rule: 'removed-ignored',
    events: eventsOf(led, next),
  };
  return { verdict: 'fail', concern: 'liveness', evidence };
}

function reportedElections(polls: readonly Poll[]): number {
  const countIn = (poll: Poll | undefined): number => poll?.status.electionsStarted ?? 0;
  const byNode = [...Map.groupBy(polls, ({ node }) => node).values()];
  return byNode.reduce((sum, own) => sum + countIn(own.at(-1)) - countIn(own[0]), 0);
}

function campaignsBetween(firstOwn: Poll, lastOwn: Poll): number {
  const before = firstOwn.status.electionsStarted;
  const after = lastOwn.status.electionsStarted;
  // If the node does not report electionsStarted, use its term, which rises with each election.
  return before === undefined || after === undefined
    ? lastOwn.status.term - firstOwn.status.term
    : after - before;
}

/**
 * Returns a finding if the non-member still reports being leader in its last two statuses of the interval.
 */
function leadership(node: NodeId, interval: StableInterval, facts: Facts): PropertyFinding | undefined {
  const [before, last] = during(interval, facts.pollsByNode.get(node)).slice(-2);
  if (before?.status.role !== 'leader' || last?.status.role !== 'leader') return undefined;
  const measured = { fromNs: interval.fromNs - settleNs, toNs: last.answeredNs };
  return late(facts, measured, settleNs, {
    summary:
      `Expected ${node}, which is not a member, to step down, but at ${seconds(last.answeredNs)}, ` +
      `${seconds(measured.toNs - measured.fromNs)} after it was removed or healed, it still reported being the leader.`,
    rule: 'removed-leader-leaves',
    events: [before.index, last.index],
  });
}
