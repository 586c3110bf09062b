/** Checks that a fault is meaningful for a given cluster size, which the plan schema cannot express. */
import type { Fault } from './plan.ts';

/** Returns why the fault is invalid in a cluster of `size` nodes, or undefined if it is valid. */
export function whyUnfit(fault: Fault, size: number): string | undefined {
  switch (fault.kind) {
    case 'partition':
      return whyNoPartition(fault, size);
    case 'latency':
    case 'bandwidth':
    case 'slicer':
    case 'reset':
      return size < 2
        ? `${fault.kind} affects links between nodes, so it needs at least two nodes`
        : undefined;
    case 'fall-behind':
      return size < 3
        ? 'fall-behind needs at least three nodes, so that the others still form a majority'
        : undefined;
    case 'membership':
      return whyNoChange(fault, size);
    case 'transfer':
      return size < 2 ? 'a leadership transfer needs at least two nodes' : undefined;
    case 'message':
      return whyNoMessage(fault, size);
    case 'lost-requests':
    case 'lost-answers':
    case 'kill':
    case 'power-cut':
    case 'stalled-disk':
    case 'failing-disk':
    case 'pause':
    case 'snapshot':
    case 'burst':
    case 'quiet':
    case 'rest':
      return undefined;
  }
}

function whyNoPartition(
  { shape, target, direction, others }: Extract<Fault, { kind: 'partition' }>,
  size: number,
): string | undefined {
  if (size < 2) return 'a partition needs at least two nodes';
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

function whyNoMessage(
  { of, answer, entries, how }: Extract<Fault, { kind: 'message' }>,
  size: number,
): string | undefined {
  if (size < 2) return 'a message fault needs at least two nodes';
  if (answer === true && how === 'repeat')
    return 'a response cannot be duplicated over TCP; repeat the request instead (its second response is dropped)';
  if (entries !== undefined && of !== 'AppendEntries')
    return `${of} has no entries; remove the field entries`;
  return undefined;
}

function whyNoChange(
  { change, target, stays }: Extract<Fault, { kind: 'membership' }>,
  size: number,
): string | undefined {
  if ((change === 'add') !== (target === 'spare'))
    return change === 'add' ? 'add needs spare as its target' : `${change} needs a voter as its target`;
  if (change === 'demote' && stays === true) return 'a demotion is always reverted; remove the field stays';
  return change !== 'add' && size < 2 ? `${change} needs at least two nodes` : undefined;
}
