/** New voters catch up: before they vote, and after it. */
import { conclude } from '../../../support/check-outcome.ts';
import type { HistoryEvent, NodeId } from '../../../formats/history/history.ts';
import { graceNs } from '../../facts/calm.ts';
import type { Facts } from '../../facts/facts.ts';
import { strikes } from '../../facts/steps.ts';
import { late, violation, type Check } from '../../property.ts';
import { withoutChange } from '../skips.ts';
import { seconds } from '../../words.ts';

/**
 * Changes that were granted although no other node had ever been able to reach the new voter, which first has to
 * catch up as a learner (thesis §4.2.1).
 */
export function votersNeverReached(facts: Facts): Check {
  const { history, lives, committed, steps, tries } = facts;
  const cuts = strikes(steps).filter(({ fault }) => fault.kind === 'partition' && fault.shape === 'isolate');
  const findings = committed.flatMap(({ come, toNs }) =>
    come.flatMap((node) => {
      const request = history.find((event) => asksFor(event, node));
      // A cut is between those that were started by then: a node that came later might reach the new voter.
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
        `Expected ${node} to catch up before it becomes a voter, but the change was granted at ${seconds(toNs)}, and no other node could reach ${node} ` +
        `from ${seconds(cut.fromNs)}, before it was first asked for, to ${seconds(cut.toNs)}.`;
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

function asksFor(event: HistoryEvent, node: NodeId): boolean {
  if (event.f !== 'change-membership') return false;
  const { voters, learners } = event.value.to;
  return voters.includes(node) || learners.includes(node);
}

/** A new voter applies the earlier commits as soon as nothing has disturbed it for long enough. */
export function idleJoiners(facts: Facts): Check {
  const joins = facts.committed.flatMap(({ come, toNs }) => come.map((node) => ({ node, atNs: toNs })));
  const committedAt = (atNs: number): number =>
    facts.polls.reduce(
      (highest, { answeredNs, status }) =>
        answeredNs <= atNs ? Math.max(highest, status.commitIndex ?? 0) : highest,
      0,
    );
  const findings = joins.flatMap(({ node, atNs }) => {
    const calm = facts.settled.find(
      ({ configuration, nodes, fromNs, toNs }) =>
        configuration.voters.includes(node) &&
        nodes.includes(node) &&
        toNs - Math.max(fromNs, atNs) >= graceNs(facts),
    );
    if (calm === undefined) return [];
    const committed = committedAt(atNs);
    const polls =
      facts.pollsByNode
        .get(node)
        ?.filter(({ askedNs, answeredNs }) => askedNs >= atNs && answeredNs <= calm.toNs) ?? [];
    const last = polls.at(-1);
    if (last?.status.appliedIndex === undefined) return [];
    if (polls.some(({ status }) => (status.appliedIndex ?? 0) >= committed)) return [];
    const fromNs = Math.max(calm.fromNs, atNs);
    const summary =
      `Expected ${node}, a voter since ${seconds(atNs)}, to apply what was committed then (index ${committed}), but at ${seconds(last.answeredNs)}, ` +
      `after ${seconds(calm.toNs - fromNs)} in which nothing stood in its way, it had applied ${last.status.appliedIndex}.`;
    const measured = { fromNs, toNs: calm.toNs };
    return [late(facts, measured, graceNs(facts), { summary, events: [last.index] })];
  });
  const caughtUp = joins.filter(({ node, atNs }) => {
    const committed = Math.max(1, committedAt(atNs));
    const polls = facts.pollsByNode.get(node) ?? [];
    return polls.some(({ askedNs, status }) => askedNs >= atNs && (status.appliedIndex ?? 0) >= committed);
  });
  const noneSeen = withoutChange(facts, 'no new voter was seen to catch up');
  return { findings, ...conclude({ 'new voters': caughtUp.length }, noneSeen) };
}
