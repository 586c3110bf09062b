import type { Raft } from '../raft.ts';

/** Returns the body of GET /status for the node named `me`. */
export function statusOf(raft: Raft, me: string): object {
  const status = { id: me, features: raft.FEATURES, ...raft.status() };
  if (!raft.FEATURES.includes('membership')) return status;
  const { voters, learners, joint, index } = raft.membership();
  let role: string = status.role;
  if (role === 'follower' && !voters.includes(me) && !joint?.outgoing.includes(me))
    role = learners.includes(me) ? 'learner' : 'idle';
  return { ...status, role, voters, learners, configIndex: index };
}
