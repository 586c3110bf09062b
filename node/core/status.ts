/** A node's role, term, indexes and membership, as reported to the rest of the program. */
import { isVoter, type Participants } from './configuration.ts';
import type { LogIndex, NodeId, Term } from './ids.ts';
import type { State } from './state.ts';

/**
 * `idle` means that the node is not a member of its configuration. A pre-candidate is reported as
 * `candidate`.
 */
export type RoleName = 'leader' | 'follower' | 'candidate' | 'learner' | 'idle';

export interface RaftStatus extends Participants {
  readonly id: NodeId;
  readonly role: RoleName;
  /** The persisted term. `role` and `leader` refer to this term. */
  readonly term: Term;
  readonly leader: NodeId | null;
  readonly commitIndex: LogIndex;
  readonly lastLogIndex: LogIndex;
  /** Index of the snapshot that a restart would recover from. A restart therefore never lowers this index. */
  readonly snapshotIndex: LogIndex;
  readonly configIndex: LogIndex;
  readonly electionsStarted: number;
  readonly snapshotsInstalled: number;
}

export function statusOf(state: State): RaftStatus {
  const { configuration, durability } = state;
  // The status keeps reporting the old term until the new term is persisted. Hide the new leader during that
  // time, or the status would show it as the leader of the old term.
  const settled = durability.term === state.term;
  return {
    id: state.id,
    role: settled || state.role.kind !== 'leader' ? roleName(state) : 'follower',
    term: durability.term,
    leader: settled ? state.leader : null,
    commitIndex: state.commit,
    lastLogIndex: state.log.lastIndex,
    snapshotIndex: durability.snapshotIndex,
    voters: configuration.voters,
    outgoing: configuration.outgoing,
    learners: configuration.learners,
    configIndex: configuration.index,
    electionsStarted: state.electionsStarted,
    snapshotsInstalled: state.snapshotsInstalled,
  };
}

function roleName(state: State): RoleName {
  const { configuration, id, role } = state;
  if (role.kind === 'leader') return 'leader';
  if (!isVoter(configuration, id)) return configuration.learners.includes(id) ? 'learner' : 'idle';
  return role.kind === 'follower' ? 'follower' : 'candidate';
}
