/** Checks that a fault is meaningful for a given cluster size, which the plan schema cannot express. */
import { faultTraits } from './fault-traits.ts';
import { namedNodes, type CorruptFault, type Fault, type FaultKind } from './fault.ts';

/** Returns why the fault is invalid in a cluster of `size` nodes, or undefined if it is valid. */
export function whyUnfit(fault: Fault, size: number): string | undefined {
  const { nodesMin } = faultTraits[fault.kind];
  if (size < nodesMin) return `${fault.kind} needs at least ${nodesMin} nodes, but the cluster has ${size}`;
  if (fault.kind === 'partition') return whyNoPartition(fault, size);
  if (fault.kind === 'membership') return whyNoChange(fault, size);
  if (fault.kind === 'corrupt') return whyNoDamage(fault, size);
  return fault.kind === 'message' ? whyNoMessage(fault) : undefined;
}

/** Returns why one run cannot have all these kinds, or undefined if it can. */
export function whyIncompatible(kinds: readonly FaultKind[]): string | undefined {
  return kinds.includes('corrupt') && kinds.includes('membership')
    ? 'corrupt and membership cannot be in one run, because a damaged node may return to an old configuration, which fails a correct Raft; remove one of them'
    : undefined;
}

function whyNoDamage({ target, how, file, at }: CorruptFault, size: number): string | undefined {
  const count = Number(/^(?:followers|voters):(\d+)$/.exec(target)?.[1] ?? namedNodes(target).length);
  if (['all', 'majority', 'spare'].includes(target) || 2 * count >= size)
    return `corrupt may only target a minority of the voters, such as followers:1, not ${target}`;
  return how === 'wipe' && (file ?? at) !== undefined
    ? 'wipe removes all files; remove the fields file and at'
    : undefined;
}

function whyNoPartition(
  { shape, target, direction, others }: Extract<Fault, { kind: 'partition' }>,
  size: number,
): string | undefined {
  if ((shape === 'bridge' || shape === 'majorities-ring') && size < 5)
    return `${shape} needs at least five nodes, but the cluster has ${size}`;
  const choosesItself = shape !== 'isolate' && shape !== 'one-way';
  if (choosesItself && target !== 'all') return `${shape} chooses its sides itself; remove the field target`;
  if (choosesItself && others !== undefined)
    return `${shape} chooses its sides itself; remove the field others`;
  if (!choosesItself && target === 'all')
    return `${shape} needs a target that leaves at least one node on the other side, not "all"`;
  if (shape === 'one-way' && direction === undefined) return 'one-way needs a direction: inbound or outbound';
  if (shape !== 'one-way' && direction !== undefined)
    return `${shape} cuts both directions; remove the field direction`;
  return undefined;
}

function whyNoMessage({ of, answer, entries, how }: Extract<Fault, { kind: 'message' }>): string | undefined {
  if (answer === true && how === 'repeat')
    return 'a response cannot be duplicated over TCP; repeat the request instead (its second response is dropped)';
  if (entries !== undefined && of !== 'AppendEntries')
    return `${of} has no entries; remove the field entries`;
  return undefined;
}

function whyNoChange(
  { change, target, stays, learner }: Extract<Fault, { kind: 'membership' }>,
  size: number,
): string | undefined {
  if ((change === 'add') !== (target === 'spare'))
    return change === 'add' ? 'add needs spare as its target' : `${change} needs a voter as its target`;
  if (learner === true && change !== 'add') return 'only add takes the field learner; remove it';
  if (change === 'demote' && stays === true) return 'a demotion is always reverted; remove the field stays';
  return change !== 'add' && size < 2 ? `${change} needs at least two nodes` : undefined;
}
