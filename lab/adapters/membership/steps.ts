/** Splits a membership change into the steps that an adapter can request. */
import { isSameMembership } from '../../formats/history/configurations.ts';
import type { Membership, NodeId } from '../../formats/history/history.ts';
import type { MemberChange, Members, NodeHandle } from '../adapter.ts';

export interface ChangeStep {
  readonly kind: 'add' | 'promote' | 'remove';
  readonly subject: NodeId;
  readonly from: Membership;
  readonly to: Membership;
}

/** Whether any change can be requested and reverted, as in etcd. Other stores get only a few planned changes. */
export function allowsAnyChange(members: Members): boolean {
  const hasAll = (['list', 'add', 'promote', 'remove'] as const).every((name) => members[name] !== undefined);
  const needsNode = Object.keys(members.needs ?? {}).length > 0;
  return hasAll && members.rejoin === undefined && members.startsFirst !== true && !needsNode;
}

export function hasLearners(members: Members): boolean {
  return members.promote !== undefined || (members.add !== undefined && members.set !== undefined);
}

export function startsFirst(members: Members): boolean {
  return members.startsFirst === true || members.add === undefined;
}

/** Whether a node's start requests its addition. */
export function addsItself(members: Members): boolean {
  return members.add === undefined && (members.set === undefined || hasLearners(members));
}

export function isIn({ voters, learners }: Membership, node: NodeId): boolean {
  return voters.includes(node) || learners.includes(node);
}

/** A demoted voter is removed and added again. Promotions precede additions, since etcd allows only one learner. */
export function nextStep(members: Members, from: Membership, goal: Membership): ChangeStep | undefined {
  const step = (kind: ChangeStep['kind'], subject: NodeId, role?: keyof Membership): ChangeStep => {
    const listOf = (name: keyof Membership): NodeId[] =>
      [...from[name].filter((id) => id !== subject), ...(name === role ? [subject] : [])].toSorted();
    return { kind, subject, from, to: { voters: listOf('voters'), learners: listOf('learners') } };
  };
  const leaving =
    from.learners.find((id) => !isIn(goal, id)) ?? from.voters.find((id) => !goal.voters.includes(id));
  if (leaving !== undefined) return step('remove', leaving);
  const learner = from.learners.find((id) => goal.voters.includes(id));
  if (learner !== undefined) return step('promote', learner, 'voters');
  const joiner = [...goal.voters, ...goal.learners].find((id) => !isIn(from, id));
  return joiner === undefined ? undefined : step('add', joiner, hasLearners(members) ? 'learners' : 'voters');
}

export async function requestStep(
  members: Members,
  node: NodeHandle,
  { kind, subject }: ChangeStep,
  change: MemberChange,
): Promise<void> {
  if (kind !== 'add') await (members[kind]?.(node, subject, change) ?? members.set?.(node, change));
  else if (members.add !== undefined)
    await members.add(node, subject, change.settings.names.get(subject) ?? '', change);
  else if (!addsItself(members)) await members.set?.(node, change);
}

/** Whether a member list shows the step's effect. A store may omit its learners, or promote them by itself. */
export function isShownBy(listed: Membership, { subject, from, to }: ChangeStep): boolean {
  if (to.learners.includes(subject)) return isIn(listed, subject);
  if (from.learners.includes(subject) && !isIn(to, subject)) return !isIn(listed, subject);
  return isSameMembership({ ...listed, learners: to.learners }, to);
}
