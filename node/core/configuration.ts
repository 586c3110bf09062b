/**
 * A configuration is the cluster's membership as an immutable value. A node has one active configuration. Log
 * entries and snapshots also contain configurations.
 */
import type { LogIndex, NodeId } from './ids.ts';

export interface Configuration {
  /**
   * Log index of the configuration entry, which is the same on every node. The index is 0 for the initial
   * configuration, and for a proposed configuration that has not taken effect yet.
   */
  readonly index: LogIndex;
  /** The nodes that form quorums. Empty on a node that is waiting to be added. */
  readonly voters: readonly NodeId[];
  /** The old voters (C_old) of a joint configuration (Raft §6). Empty if the configuration is not joint. */
  readonly outgoing: readonly NodeId[];
  /** Nodes that receive the log but do not vote. */
  readonly learners: readonly NodeId[];
  /** Outgoing voters that become learners when the cluster leaves the joint configuration. */
  readonly learnersNext: readonly NodeId[];
  /** Nodes that were removed and may not know it. A node that is added again leaves this list. */
  readonly removed: readonly NodeId[];
}

/** Returns an initial configuration with these voters and no learners. */
export function votersOnly(voters: readonly NodeId[]): Configuration {
  return { index: 0, voters: [...voters].sort(), outgoing: [], learners: [], learnersNext: [], removed: [] };
}

/** Returns the voter sets that each need a majority: one set, or two in a joint configuration. */
export function halves(configuration: Configuration): readonly (readonly NodeId[])[] {
  return configuration.outgoing.length > 0
    ? [configuration.voters, configuration.outgoing]
    : [configuration.voters];
}

/** The member lists that `Configuration` and `RaftStatus` have in common. */
export type Participants = Pick<Configuration, 'voters' | 'outgoing' | 'learners'>;

/** Whether the node is a voter. In a joint configuration, both the old and the new voters count. */
export function isVoter(configuration: Omit<Participants, 'learners'>, node: NodeId): boolean {
  return configuration.voters.includes(node) || configuration.outgoing.includes(node);
}

/** Returns all voters and learners, without duplicates. */
export function members(configuration: Participants): readonly NodeId[] {
  return [...new Set([...configuration.voters, ...configuration.outgoing, ...configuration.learners])];
}

export function isJoint(configuration: Configuration): boolean {
  return configuration.outgoing.length > 0;
}

export function isMember(configuration: Participants, node: NodeId): boolean {
  return isVoter(configuration, node) || configuration.learners.includes(node);
}

/** The desired voters and learners, as given in a request for a membership change. */
export interface Membership {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
}

/** Whether the configuration is not joint and has exactly these voters and learners. */
export function isSettledAs(configuration: Configuration, { voters, learners }: Membership): boolean {
  return (
    !isJoint(configuration) &&
    sameNodes(configuration.voters, voters) &&
    sameNodes(configuration.learners, learners)
  );
}

function sameNodes(some: readonly NodeId[], others: readonly NodeId[]): boolean {
  return some.length === others.length && some.every((node) => others.includes(node));
}

/**
 * Returns the next configuration on the way from `current` to `target`. If at most one voter is added or
 * removed, the result is `target` itself. Otherwise the result is a joint configuration (Raft §6), which
 * `leaveJoint` later turns into `target`. `current` must not be a joint configuration.
 */
export function towards(current: Configuration, target: Membership): Configuration {
  const added = target.voters.filter((node) => !current.voters.includes(node));
  const dropped = current.voters.filter((node) => !target.voters.includes(node));
  const joint = added.length + dropped.length > 1;
  const outgoing = joint ? current.voters : [];
  // A node cannot be both voter and learner. A demoted voter still votes in the joint configuration, so it is
  // listed in `learnersNext` until that configuration ends.
  const learnersNext = target.learners.filter((node) => outgoing.includes(node));
  return withRemoved(current, {
    voters: [...target.voters].sort(),
    outgoing,
    learners: target.learners.filter((node) => !learnersNext.includes(node)).sort(),
    learnersNext: learnersNext.sort(),
  });
}

/** Returns the configuration that follows a joint configuration. */
export function leaveJoint(joint: Configuration): Configuration {
  return withRemoved(joint, {
    voters: joint.voters,
    outgoing: [],
    learners: [...joint.learners, ...joint.learnersNext].sort(),
    learnersNext: [],
  });
}

function withRemoved(previous: Configuration, next: Omit<Configuration, 'index' | 'removed'>): Configuration {
  // The index is assigned when the configuration takes effect.
  const configuration = { ...next, index: 0, removed: [] };
  const removed = [...new Set([...previous.removed, ...members(previous)])]
    .filter((node) => !isMember(configuration, node))
    .sort();
  return { ...configuration, removed };
}

/**
 * Whether `next` is a safe successor of `previous`: their quorums always overlap, and no node is both voter
 * and learner.
 */
export function mayFollow(previous: Configuration, next: Configuration): boolean {
  const disjoint = !next.learners.some((node) => isVoter(next, node));
  if (next.voters.length === 0 || !disjoint) return false;
  if (isJoint(previous)) return !isJoint(next) && sameNodes(previous.voters, next.voters);
  if (isJoint(next)) return sameNodes(previous.voters, next.outgoing);
  const changed =
    next.voters.filter((node) => !previous.voters.includes(node)).length +
    previous.voters.filter((node) => !next.voters.includes(node)).length;
  return changed <= 1;
}
