/** A node that was cut off while the others compacted entries is brought back by a snapshot. */
import type { NodeId } from '../history/history.ts';
import { graceNs } from './facts/calm.ts';
import { votersAt, type Facts } from './facts/facts.ts';
import type { Poll } from './facts/polls.ts';
import { late, type Finding } from './property.ts';
import { seconds } from './words.ts';

/** A node that lacked compacted entries when it was healed. */
interface LeftBehind {
  readonly node: NodeId;
  readonly healedNs: number;
  readonly index: number;
  /** The end of its log then, and the index up to which every other voter had compacted its own. */
  readonly lastLogIndex: number;
  readonly compacted: number;
}

/** Finds them by the statuses before the lab lifted the cut. A node that tells no indices proves nothing. */
export function leftBehind(facts: Facts): LeftBehind[] {
  return facts.history.flatMap((event) => {
    if (event.f !== 'fall-behind' || event.value.stage !== 'ends') return [];
    const { index, time: healedNs } = event;
    const voters = votersAt(facts, healedNs);
    const before = (node: NodeId): Poll | undefined =>
      facts.pollsByNode.get(node)?.findLast(({ answeredNs }) => answeredNs <= healedNs);
    return event.value.nodes.flatMap((node) => {
      const lastLogIndex = before(node)?.status.lastLogIndex;
      const others = voters.filter((voter) => voter !== node);
      const compacted = Math.min(...others.map((voter) => before(voter)?.status.snapshotIndex ?? 0));
      if (lastLogIndex === undefined || others.length === 0 || compacted <= lastLogIndex) return [];
      return [{ node, healedNs, index, lastLogIndex, compacted }];
    });
  });
}

export function isBack(facts: Facts, { node, healedNs, compacted }: LeftBehind): boolean {
  const polls = pollsSince(facts, node, healedNs);
  return polls.some(({ status }) => (status.appliedIndex ?? 0) >= compacted);
}

function pollsSince({ pollsByNode }: Facts, node: NodeId, sinceNs: number): readonly Poll[] {
  return pollsByNode.get(node)?.filter(({ askedNs }) => askedNs >= sinceNs) ?? [];
}

export function notBroughtBack(facts: Facts, behind: readonly LeftBehind[]): Finding[] {
  return behind.flatMap((one) => {
    const { node, healedNs, index, lastLogIndex, compacted } = one;
    if (isBack(facts, one)) return [];
    // It is owed while the node is a member, and only once nothing stood in the way for long enough.
    const calm = facts.settled.find(
      ({ configuration, fromNs, toNs }) =>
        configuration.voters.includes(node) && toNs - Math.max(fromNs, healedNs) >= graceNs(facts),
    );
    const last = pollsSince(facts, node, healedNs).at(-1);
    if (calm === undefined || last?.status.appliedIndex === undefined) return [];
    const summary =
      `Expected ${node}, whose log ended at ${lastLogIndex} when the others had compacted up to ${compacted}, to be brought back by a snapshot after it was healed ` +
      `at ${seconds(healedNs)}, but at ${seconds(last.answeredNs)} it had applied ${last.status.appliedIndex}.`;
    const measured = { fromNs: Math.max(calm.fromNs, healedNs), toNs: calm.toNs };
    return [late(facts, measured, graceNs(facts), { summary, events: [index, last.index] })];
  });
}
