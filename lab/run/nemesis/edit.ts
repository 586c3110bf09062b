/** A membership change, expressed as new roles for some nodes. All other nodes keep their role. */
import type { Membership, NodeId } from '../../formats/history/history.ts';

export type Role = 'voter' | 'learner' | 'outside';
export type Edit = ReadonlyMap<NodeId, Role>;

export function edited({ voters, learners }: Membership, edit: Edit): Membership {
  const others = (nodes: readonly NodeId[]): NodeId[] => nodes.filter((node) => !edit.has(node));
  const placed = (wanted: Role): NodeId[] =>
    [...edit].filter(([, place]) => place === wanted).map(([node]) => node);
  return {
    voters: [...others(voters), ...placed('voter')].toSorted(),
    learners: [...others(learners), ...placed('learner')].toSorted(),
  };
}

export function editOf(nodes: readonly NodeId[], place: Role): Edit {
  return new Map(nodes.map((node) => [node, place]));
}
