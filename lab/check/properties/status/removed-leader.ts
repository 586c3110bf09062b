/**
 * A leader leaves when its own removal is committed (Raft §6). A status names the new voters of a joint
 * configuration too, in which the leader still has its place. So only configurations count that the lab was
 * told to be in force.
 */
import { conclude } from '../../../support/check-outcome.ts';
import type { Facts } from '../../facts/facts.ts';
import { committedConfiguration, type Poll } from '../../facts/polls.ts';
import { violation, type Check, type Finding } from '../../property.ts';
import { withoutChange } from '../skips.ts';
import { nsPerMs, seconds } from '../../words.ts';

/** The time that it has to tell the others of the commit, and to hand over. */
const leaveWithinMs = 1_000;
const electionsToLeave = 3;
/** Answers further apart than this do not follow on each other: the node may have stood still between them. */
const togetherMs = 500;

/** One finding for each node that says on and on that it leads, and that a configuration without it is committed. */
export function leadsThoughRemoved(facts: Facts): Check {
  const { plan, pollsByNode, tries } = facts;
  const grantedIndices = new Set(
    tries.flatMap(({ completion }) => {
      const answer = completion?.type === 'ok' ? completion.value.answer : undefined;
      return answer?.joint === null ? [answer.index] : [];
    }),
  );
  const graceNs = Math.max(leaveWithinMs, electionsToLeave * plan.electionMs[1]) * nsPerMs;
  const findings = [...pollsByNode].flatMap(([node, answers]) => {
    let first: Poll | undefined;
    let previous: Poll | undefined;
    for (const answer of answers) {
      const follows =
        previous?.life !== undefined &&
        previous.life === answer.life &&
        previous.status.term === answer.status.term &&
        answer.answeredNs - previous.askedNs <= togetherMs * nsPerMs;
      previous = answer;
      if (answer.status.role !== 'leader' || !isRemoved(answer, grantedIndices)) first = undefined;
      else if (first === undefined || !follows) first = answer;
      else if (answer.askedNs - first.answeredNs > graceNs) return [leadsOn(node, first, answer)];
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

function leadsOn(node: string, first: Poll, last: Poll): Finding {
  return violation({
    summary:
      `Expected ${node} to leave once its removal is committed, but from ${seconds(first.answeredNs)} to ${seconds(last.answeredNs)} it said that it leads, ` +
      `and that the configuration at index ${last.status.configIndex ?? 0}, without it, is committed.`,
    rule: 'removed-leader-leaves',
    events: [first.index, last.index],
  });
}
