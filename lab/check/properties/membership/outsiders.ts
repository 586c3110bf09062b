/** A node that was removed, or is not yet a member, leaves the members alone, and does not lead them. */
import { conclude } from '../../../support/check-outcome.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import type { SettledTime } from '../../facts/calm.ts';
import type { Facts } from '../../facts/facts.ts';
import type { Poll } from '../../facts/polls.ts';
import { delaysWithin } from '../../../formats/history/hold-ups.ts';
import { late, overloaded, type Check, type Evidence, type Finding } from '../../property.ts';
import { withoutChange } from '../skips.ts';
import { nsPerMs, seconds } from '../../words.ts';

/** The consequences of a fault or a change before are over by then. */
const settleNs = 1_000 * nsPerMs;
const watchNsMin = 1_000 * nsPerMs;
/** A busy machine causes an election now and then; a node that disturbs the others, one after another. */
const electionsMin = 3;

export function outsidersFaults(facts: Facts): Check {
  const findings = watched(facts).flatMap((calm) =>
    outsiders(calm).flatMap((node) => disturbance(node, calm, facts) ?? leadership(node, calm, facts) ?? []),
  );
  const observed = watched(facts).flatMap((calm) =>
    outsiders(calm).filter((node) => during(calm, facts.pollsByNode.get(node)).length > 1),
  );
  const noneObserved = withoutChange(facts, 'no removed node was observed while no fault was active');
  return { findings, ...conclude({ 'non-members': new Set(observed).size }, noneObserved) };
}

/** For how long a node outside the configuration ran while nothing else could disturb its members. */
export function watchedNs(facts: Facts): number {
  return watched(facts)
    .filter((calm) => outsiders(calm).length > 0)
    .reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0);
}

/** The settled times without their beginnings. */
function watched({ settled }: Facts): SettledTime[] {
  return settled
    .map((calm) => ({ ...calm, fromNs: calm.fromNs + settleNs }))
    .filter(({ fromNs, toNs }) => toNs - fromNs >= watchNsMin);
}

function outsiders({ nodes, configuration: { voters, learners } }: SettledTime): NodeId[] {
  return nodes.filter((node) => !voters.includes(node) && !learners.includes(node));
}

function during({ fromNs, toNs }: SettledTime, polls: readonly Poll[] = []): Poll[] {
  return polls.filter(({ askedNs, answeredNs }) => askedNs >= fromNs && answeredNs <= toNs);
}

/** The members' terms climb while the outsider campaigns. */
function disturbance(node: NodeId, calm: SettledTime, facts: Facts): Finding | undefined {
  const { polls, pollsByNode } = facts;
  const mine = during(calm, pollsByNode.get(node));
  const members = during(calm, polls).filter((poll) => calm.configuration.voters.includes(poll.node));
  const [first, last, begun, ended] = [members[0], members.at(-1), mine[0], mine.at(-1)];
  if (first === undefined || last === undefined || begun === undefined || ended === undefined)
    return undefined;
  const climbed = last.status.term - first.status.term;
  const campaigns = campaignsBetween(begun, ended);
  if (climbed < electionsMin || campaigns < electionsMin) return undefined;
  const evidence: Evidence = {
    summary:
      `Expected ${node}, which is outside the configuration, to disturb nobody, but from ${seconds(calm.fromNs)} to ${seconds(calm.toNs)}, without a fault ` +
      `in force, it began ${campaigns} elections and the term of the voters rose from ${first.status.term} to ${last.status.term}.`,
    rule: 'removed-ignored',
    events: [first, begun, ended, last].map(({ index }) => index).toSorted((a, b) => a - b),
  };
  // Each time that the machine was short of time explains one election.
  const holdUps = delaysWithin(facts, { fromNs: calm.fromNs - settleNs, toNs: calm.toNs });
  if (Math.min(climbed, campaigns) - holdUps >= electionsMin)
    return { verdict: 'fail', concern: 'liveness', evidence };
  const why = `Meanwhile the lab stood still or processes waited for a processor ${holdUps} times, which may have led to so many elections. Run again on a machine with less load.`;
  return overloaded('liveness', `${evidence.summary} ${why}`, evidence.events);
}

function campaignsBetween(begun: Poll, ended: Poll): number {
  const before = begun.status.electionsStarted;
  const after = ended.status.electionsStarted;
  // A node that does not count them is known by its term, which rises with each.
  return before === undefined || after === undefined ? ended.status.term - begun.status.term : after - before;
}

/** It still says that it leads, to the end. */
function leadership(node: NodeId, calm: SettledTime, facts: Facts): Finding | undefined {
  const [before, last] = during(calm, facts.pollsByNode.get(node)).slice(-2);
  if (before?.status.role !== 'leader' || last?.status.role !== 'leader') return undefined;
  const measured = { fromNs: calm.fromNs - settleNs, toNs: last.answeredNs };
  return late(facts, measured, settleNs, {
    summary:
      `Expected ${node}, which is outside the configuration, to step down, but at ${seconds(last.answeredNs)}, ` +
      `${seconds(measured.toNs - measured.fromNs)} after it was removed or healed, it still said that it leads.`,
    rule: 'removed-leader-leaves',
    events: [before.index, last.index],
  });
}
