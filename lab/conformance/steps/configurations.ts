/**
 * Computes the configuration entries that a correct leader appends for a membership change (Raft §6, thesis
 * §4.1).
 */
import type { Configuration } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { VoterConfig } from '../../check/invariants/quorums.ts';

export interface MemberLists {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
}

export function voterConfigOf({ voters, joint }: Configuration): VoterConfig {
  return { voters, outgoing: joint?.outgoing ?? [] };
}

export function isVoterIn({ voters, outgoing }: VoterConfig, node: NodeId): boolean {
  return voters.includes(node) || outgoing.includes(node);
}

/**
 * Returns the configuration entries that change the membership to `to`. A change of several voters goes
 * through a joint configuration if `supportsJoint` is true. Without that support, each entry changes one
 * voter.
 */
export function changesTo(
  { voters, joint, learners: others }: Configuration,
  to: MemberLists,
  supportsJoint: boolean,
): readonly Configuration[] {
  // If an earlier leader stopped in a joint configuration, that change must be completed first.
  if ((joint ?? null) !== null) {
    const left = { voters, learners: others };
    return [left, ...changesTo(left, to, supportsJoint)];
  }
  const target = { voters: [...to.voters], learners: [...to.learners] };
  const added = target.voters.filter((node) => !voters.includes(node));
  const gone = voters.filter((node) => !target.voters.includes(node));
  const isSame = String(others.toSorted()) === String(target.learners.toSorted());
  if (added.length + gone.length === 0 && isSame) return [];
  if (added.length + gone.length <= 1) return [target];
  // A node cannot be a voter and a learner at the same time.
  const learners = target.learners.filter((node) => !voters.includes(node));
  if (supportsJoint) return [{ voters: target.voters, learners, joint: { outgoing: voters } }, target];
  const [first = ''] = [...added, ...gone];
  const next = added.length > 0 ? [...voters, first] : voters.filter((node) => node !== first);
  const between = { voters: next, learners: others.filter((node) => node !== first) };
  return [between, ...changesTo(between, to, supportsJoint)];
}
