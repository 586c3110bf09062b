/** The nodes that take part, as an immutable value. One is in force; entries and snapshots hold others. */
import type { LogIndex, NodeId } from './ids.ts';

export interface Configuration {
  /** The entry that it comes from, the same at every node; 0 for the first one, and until it is in force. */
  readonly index: LogIndex;
  /** Those whose majority elects and commits. Empty on a node that waits to be added. */
  readonly voters: readonly NodeId[];
  /** The voters that are being left, while two configurations are in force at once (Raft §6); else empty. */
  readonly outgoing: readonly NodeId[];
  /** Nodes that receive the log and decide nothing. */
  readonly learners: readonly NodeId[];
  /** Outgoing voters that become learners when the joint configuration is left. */
  readonly learnersNext: readonly NodeId[];
  /** Nodes that were removed, and may not know it. A node that is added again is not among them. */
  readonly removed: readonly NodeId[];
}

/** A configuration of voters alone. */
export function votersOnly(voters: readonly NodeId[]): Configuration {
  return { index: 0, voters: [...voters].sort(), outgoing: [], learners: [], learnersNext: [], removed: [] };
}

/** The voter sets of which each needs a majority of its own: one, or two in a joint configuration. */
export function halves(configuration: Configuration): readonly (readonly NodeId[])[] {
  return configuration.outgoing.length > 0
    ? [configuration.voters, configuration.outgoing]
    : [configuration.voters];
}

/** The nodes that take part, as configurations and statuses tell them. */
export type Participants = Pick<Configuration, 'voters' | 'outgoing' | 'learners'>;

/** Whether a node's vote counts in any half. */
export function isVoter(configuration: Omit<Participants, 'learners'>, node: NodeId): boolean {
  return configuration.voters.includes(node) || configuration.outgoing.includes(node);
}

/** Every node that receives the log, each once. */
export function members(configuration: Participants): readonly NodeId[] {
  return [...new Set([...configuration.voters, ...configuration.outgoing, ...configuration.learners])];
}

export function isJoint(configuration: Configuration): boolean {
  return configuration.outgoing.length > 0;
}

export function isMember(configuration: Participants, node: NodeId): boolean {
  return isVoter(configuration, node) || configuration.learners.includes(node);
}

/** Voters and learners as someone asks for them. */
export interface Membership {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
}

/** Whether a configuration is settled, and has exactly these voters and learners. */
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
 * The next configuration on the way from one that is settled to `target`: the target itself if one voter at
 * most is added or removed, and otherwise a joint one (Raft §6), which `left` then turns into the target.
 */
export function towards(current: Configuration, target: Membership): Configuration {
  const added = target.voters.filter((node) => !current.voters.includes(node));
  const gone = current.voters.filter((node) => !target.voters.includes(node));
  const joint = added.length + gone.length > 1;
  const outgoing = joint ? current.voters : [];
  // No node is voter and learner at once: a voter that is to become a learner waits until it votes no more.
  const learnersNext = target.learners.filter((node) => outgoing.includes(node));
  return withRemoved(current, {
    voters: [...target.voters].sort(),
    outgoing,
    learners: target.learners.filter((node) => !learnersNext.includes(node)).sort(),
    learnersNext: learnersNext.sort(),
  });
}

/** The configuration after a joint one. */
export function left(joint: Configuration): Configuration {
  return withRemoved(joint, {
    voters: joint.voters,
    outgoing: [],
    learners: [...joint.learners, ...joint.learnersNext].sort(),
    learnersNext: [],
  });
}

function withRemoved(previous: Configuration, next: Omit<Configuration, 'index' | 'removed'>): Configuration {
  // The configuration gets its index when it comes into force.
  const configuration = { ...next, index: 0, removed: [] };
  const removed = [...new Set([...previous.removed, ...members(previous)])]
    .filter((node) => !isMember(configuration, node))
    .sort();
  return { ...configuration, removed };
}

/** Whether all quorums of the two have a voter in common, and no node is voter and learner at once. */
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
