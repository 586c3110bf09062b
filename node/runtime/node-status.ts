/** The response bodies of `GET /status` and `GET /membership`. */
import type { RaftStatus } from '../core/status.ts';
import type { Core, StateMachine } from './driver.ts';

const features = ['idempotency', 'membership', 'joint', 'snapshot', 'transfer', 'trace', 'rpc'] as const;

export type Feature = (typeof features)[number];

export interface NodeStatus extends Omit<RaftStatus, 'outgoing'> {
  readonly features: readonly Feature[];
  readonly appliedIndex: number;
  readonly appliedHash: string;
}

export function nodeStatus(raft: Core, registers: StateMachine, omitted?: readonly Feature[]): NodeStatus {
  const { appliedIndex, appliedHash } = registers;
  const { outgoing: _outgoing, ...status } = raft.status;
  const listed = omitted === undefined ? features : features.filter((feature) => !omitted.includes(feature));
  return { ...status, features: listed, appliedIndex, appliedHash };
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
