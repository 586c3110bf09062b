/** A membership change, expressed as new roles for some nodes. All other nodes keep their role. */
import type { Membership, NodeId } from '../../formats/history/history.ts';

export type Role = 'voter' | 'learner' | 'outside';
export type MembershipEdit = ReadonlyMap<NodeId, Role>;

export function edited({ voters, learners }: Membership, edit: MembershipEdit): Membership {
  const others = (nodes: readonly NodeId[]): NodeId[] => nodes.filter((node) => !edit.has(node));
  const withRole = (wanted: Role): NodeId[] =>
    [...edit].filter(([, role]) => role === wanted).map(([node]) => node);
  return {
    voters: [...others(voters), ...withRole('voter')].toSorted(),
    learners: [...others(learners), ...withRole('learner')].toSorted(),
  };
}

export function editOf(nodes: readonly NodeId[], role: Role): MembershipEdit {
  return new Map(nodes.map((node) => [node, role]));
}
