/** Checks that a new node catches up before it becomes a voter, and applies committed entries afterwards. */
import { conclude } from '../../../support/check-outcome.ts';
import type { HistoryEvent, NodeId } from '../../../formats/history/history.ts';
import type { Facts } from '../../facts/facts.ts';
import { injectedSteps } from '../../facts/steps.ts';
import { violation } from '../../finding.ts';
import type { Check } from '../../property.ts';
import { withoutChange } from '../skips.ts';
import { seconds } from '../../format.ts';

/**
 * Finds membership changes that succeeded although the new voter had been unreachable the whole time. That is
 * a violation, because a new node must first catch up as a learner (thesis §4.2.1).
 */
export function votersNeverReached(facts: Facts): Check {
  const { history, lives, committed, steps, tries } = facts;
  const cuts = injectedSteps(steps).filter(
    ({ fault }) => fault.kind === 'partition' && fault.shape === 'isolate' && fault.others === undefined,
  );
  const findings = committed.flatMap(({ come: newVoters, toNs }) =>
    newVoters.flatMap((node) => {
      const request = history.find((event) => requestsNode(event, node));
      // Only a partition that was injected after all other nodes had started counts as isolating the new
      // voter. A partition does not cut the links of a node that starts later, so that node could still reach
      // the new voter.
      const othersByNs = Math.max(
        ...[...lives].flatMap(([other, [life]]) =>
          other === node || life === undefined || life.fromNs > toNs ? [] : [life.fromNs],
        ),
      );
      const cut = cuts.find(
        ({ nodes, fromNs, toNs: untilNs }) =>
          nodes.join() === node && othersByNs <= fromNs && fromNs <= (request?.time ?? 0) && toNs <= untilNs,
      );
      if (request === undefined || cut === undefined) return [];
      const summary =
        `Expected ${node} to catch up before it becomes a voter, but the change succeeded at ${seconds(toNs)}, although ${node} was isolated ` +
        `from ${seconds(cut.fromNs)} (before the first request to add it) to ${seconds(cut.toNs)}.`;
      return [violation({ summary, rule: 'promotes-caught-up', events: [request.index] })];
    }),
  );
  const isolated = cuts.filter(({ nodes, fromNs, toNs }) =>
    tries.some(({ invoke: { time, value } }) => {
      const added = value.to.voters.filter((node) => !value.from.voters.includes(node));
      return fromNs <= time && time <= toNs && added.includes(nodes.join());
    }),
  );
  const noneIsolated = withoutChange(facts, 'no node was added while it was isolated');
  return { findings, ...conclude({ 'isolated joiners': isolated.length }, noneIsolated) };
}

function requestsNode(event: HistoryEvent, node: NodeId): boolean {
  if (event.f !== 'change-membership') return false;
  const { voters, learners } = event.value.to;
  return voters.includes(node) || learners.includes(node);
}

/** Returns when each new voter joined, and the highest commit index that had been reported by then. */
function joinsIn({ committed, polls }: Facts): { node: NodeId; atNs: number; committed: number }[] {
  const committedAt = (atNs: number): number =>
    polls.reduce(
      (highest, { answeredNs, status }) =>
        answeredNs <= atNs ? Math.max(highest, status.commitIndex ?? 0) : highest,
      0,
    );
  return committed.flatMap(({ come, toNs }) =>
    come.map((node) => ({ node, atNs: toNs, committed: committedAt(toNs) })),
  );
}

/** Counts the new voters that applied the earlier entries. One that never does fails a progress check. */
export function caughtUpJoiners(facts: Facts): Check {
  const caughtUp = joinsIn(facts).filter(({ node, atNs, committed }) => {
    const polls = facts.pollsByNode.get(node) ?? [];
    return polls.some(
      ({ askedNs, status }) => askedNs >= atNs && (status.appliedIndex ?? 0) >= Math.max(1, committed),
    );
  });
  const noneSeen = withoutChange(
    facts,
    'no new voter was seen to catch up',
    'That needs appliedIndex in the status.',
  );
  return { findings: [], ...conclude({ 'new voters': caughtUp.length }, noneSeen) };
}
