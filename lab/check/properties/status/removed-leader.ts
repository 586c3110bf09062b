/**
 * Checks that a leader steps down once its own removal is committed (Raft §6).
 *
 * A status that omits the leader from the voters does not prove its removal. During joint consensus, a status
 * lists only the new voters, although the leader is still a member. So the check also needs a successful
 * response to a membership change, which confirms that the configuration is not joint.
 */
import { conclude } from '../../../support/check-outcome.ts';
import type { Facts } from '../../facts/facts.ts';
import { committedConfiguration, type Poll } from '../../facts/polls.ts';
import { violation, type PropertyFinding } from '../../finding.ts';
import type { Check } from '../../property.ts';
import { notBoundByContract, withoutChange, withoutChanges } from '../skips.ts';
import { nsPerMs, seconds } from '../../format.ts';

/** The minimum time that a removed leader gets to announce the commit and transfer leadership. */
const leaveWithinMs = 1_000;
/** With long timeouts it gets more, because a transfer alone may take an election timeout (thesis §3.10). */
const electionsToLeave = 3;
/**
 * Statuses further apart than this do not count as consecutive, because the node may have stalled in between.
 */
const pollGapMsMax = 500;

/** Finds the nodes that keep reporting both that they are the leader and that their removal is committed. */
export function removedLeaders(facts: Facts): Check {
  if (!facts.guarantees.reportsExactStatus)
    return { findings: [], skipped: withoutChanges(facts) ?? notBoundByContract };
  const { plan, pollsByNode, tries } = facts;
  const grantedIndices = new Set(
    tries.flatMap(({ completion }) => {
      const response = completion?.type === 'ok' ? completion.value.answer : undefined;
      return response?.joint === null ? [response.index] : [];
    }),
  );
  const graceNs = Math.max(leaveWithinMs, electionsToLeave * plan.electionMs[1]) * nsPerMs;
  const findings = [...pollsByNode].flatMap(([node, polls]) => {
    let first: Poll | undefined;
    let previous: Poll | undefined;
    for (const poll of polls) {
      const follows =
        previous?.life !== undefined &&
        previous.life === poll.life &&
        previous.status.term === poll.status.term &&
        poll.answeredNs - previous.askedNs <= pollGapMsMax * nsPerMs;
      previous = poll;
      if (poll.status.role !== 'leader' || !isRemoved(poll, grantedIndices)) first = undefined;
      else if (first === undefined || !follows) first = poll;
      else if (poll.askedNs - first.answeredNs > graceNs) return [stillLeaderViolation(node, first, poll)];
    }
    return [];
  });
  const removed = [...pollsByNode.values()].filter(
    (polls) =>
      polls.some(({ status }) => status.role === 'leader') &&
      polls.some((poll) => isRemoved(poll, grantedIndices)),
  );
  const noneRemoved = withoutChange(facts, 'no leader reported that its own removal is committed');
  return { findings, ...conclude({ 'removed leaders': removed.length }, noneRemoved) };
}

function isRemoved({ node, status }: Poll, grantedIndices: ReadonlySet<number>): boolean {
  const configuration = committedConfiguration(status);
  if (configuration === undefined) return false;
  return !configuration.voters.includes(node) && grantedIndices.has(configuration.index);
}

function stillLeaderViolation(node: string, first: Poll, last: Poll): PropertyFinding {
  return violation({
    summary:
      `Expected ${node} to step down once its removal is committed, but from ${seconds(first.answeredNs)} to ${seconds(last.answeredNs)} it reported being the leader, ` +
      `although it also reported the configuration at index ${last.status.configIndex ?? 0}, which excludes it, as committed.`,
    rule: 'removed-leader-leaves',
    events: [first.index, last.index],
    fields: ['commitIndex', 'configIndex', 'voters'],
  });
}
