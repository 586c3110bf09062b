/** The response bodies of `GET /status` and `GET /membership`. */
import type { RaftStatus } from '../core/status.ts';
import type { Core, StateMachine } from './driver.ts';

export const features = [
  'idempotency',
  'membership',
  'joint',
  'snapshot',
  'transfer',
  'trace',
  'rpc',
] as const;

export type Feature = (typeof features)[number];

export interface NodeStatus extends Omit<RaftStatus, 'outgoing'> {
  readonly features: readonly Feature[];
  readonly appliedIndex: number;
  readonly appliedHash: string;
}

export function nodeStatus(raft: Core, registers: StateMachine, omitted?: readonly Feature[]): NodeStatus {
  const { status } = raft;
  return {
    id: status.id,
    role: status.role,
    term: status.term,
    leader: status.leader,
    commitIndex: status.commitIndex,
    lastLogIndex: status.lastLogIndex,
    snapshotIndex: status.snapshotIndex,
    voters: status.voters,
    learners: status.learners,
    configIndex: status.configIndex,
    electionsStarted: status.electionsStarted,
    snapshotsInstalled: status.snapshotsInstalled,
    features: omitted === undefined ? features : features.filter((feature) => !omitted.includes(feature)),
    appliedIndex: registers.appliedIndex,
    appliedHash: registers.appliedHash,
  };
}

/** The response body of `GET /membership`. */
export interface NodeMembership {
  readonly index: number;
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  /** The old voters of a joint configuration, or null if the configuration is not joint. */
  readonly joint: { readonly outgoing: readonly string[] } | null;
}

export function membershipOf(raft: Core): NodeMembership {
  const { configIndex: index, voters, learners, outgoing } = raft.status;
  return { index, voters, learners, joint: outgoing.length > 0 ? { outgoing } : null };
}
