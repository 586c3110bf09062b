/** A new voter first catches up as a learner (thesis §4.2.1), which takes a node that can reach it. */
import type { HistoryEvent, NodeId } from '../../history/history.ts';
import type { Facts } from '../facts/facts.ts';
import { strikes } from '../facts/steps.ts';
import { violation, type Finding } from '../property.ts';
import { seconds } from '../words.ts';

/** Changes that were granted although no other node had ever been able to reach the new voter. */
export function votersNeverReached({ history, lives, committed, steps }: Facts): Finding[] {
  const cuts = strikes(steps).filter(({ fault }) => fault.kind === 'partition' && fault.shape === 'isolate');
  return committed.flatMap(({ come, toNs }) =>
    come.flatMap((node) => {
      const named = history.find((event) => asksFor(event, node));
      // A cut is between those that were started by then: a node that came later might reach the new voter.
      const othersByNs = Math.max(
        ...[...lives].flatMap(([other, [life]]) =>
          other === node || life === undefined || life.fromNs > toNs ? [] : [life.fromNs],
        ),
      );
      const cut = cuts.find(
        ({ nodes, fromNs, toNs: untilNs }) =>
          nodes.join() === node && othersByNs <= fromNs && fromNs <= (named?.time ?? 0) && toNs <= untilNs,
      );
      if (named === undefined || cut === undefined) return [];
      const summary =
        `Expected ${node} to catch up before it becomes a voter, but the change was granted at ${seconds(toNs)}, and no other node could reach ${node} ` +
        `from ${seconds(cut.fromNs)}, before it was first asked for, to ${seconds(cut.toNs)}.`;
      return [violation({ summary, rule: 'promotes-caught-up', events: [named.index] })];
    }),
  );
}

function asksFor(event: HistoryEvent, node: NodeId): boolean {
  if (event.f !== 'change-membership') return false;
  const { voters, learners } = event.value.to;
  return voters.includes(node) || learners.includes(node);
}
