/** Whether a fault means anything in a cluster of a certain size, which the schema of a plan cannot tell. */
import type { Fault } from './plan.ts';

/** @returns why the fault means nothing among `size` nodes, or undefined where it does */
export function whyUnfit(fault: Fault, size: number): string | undefined {
  switch (fault.kind) {
    case 'partition':
      return whyNoPartition(fault, size);
    case 'latency':
    case 'bandwidth':
    case 'slicer':
    case 'reset':
      return size < 2 ? `${fault.kind} concerns links between nodes, and one node has none` : undefined;
    case 'fall-behind':
      return size < 3 ? 'a node falls behind a majority of others, which needs three' : undefined;
    case 'membership':
      return whyNoChange(fault, size);
    case 'transfer':
      return size < 2 ? 'a lone node has nobody to hand over to' : undefined;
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
    return `${shape} needs at least five nodes; with ${size} it is another shape or none`;
  const choosesItself = shape !== 'isolate' && shape !== 'one-way';
  if (choosesItself && target !== 'all') return `${shape} draws its own sides; leave the target out`;
  if (choosesItself && others !== undefined) return `${shape} draws its own sides; leave others out`;
  if (!choosesItself && target === 'all')
    return `${shape} needs a target that leaves somebody on the other side, not "all"`;
  if (shape === 'one-way' && direction === undefined) return 'one-way needs a direction: inbound or outbound';
  if (shape !== 'one-way' && direction !== undefined)
    return `${shape} cuts both ways; leave the direction out`;
  return undefined;
}

function whyNoMessage(
  { of, answer, entries, how }: Extract<Fault, { kind: 'message' }>,
  size: number,
): string | undefined {
  if (size < 2) return 'one node has nobody to talk to';
  if (answer === true && how === 'repeat')
    return 'an answer cannot come twice over TCP; repeat the request, and its second answer is lost';
  if (entries !== undefined && of !== 'AppendEntries') return `${of} has no entries; leave entries out`;
  return undefined;
}

function whyNoChange(
  { change, target, stays }: Extract<Fault, { kind: 'membership' }>,
  size: number,
): string | undefined {
  if ((change === 'add') !== (target === 'spare'))
    return change === 'add' ? 'add takes the target spare' : `${change} needs a voter as its target`;
  if (change === 'demote' && stays === true) return 'a demoted node is promoted again; leave stays out';
  return change !== 'add' && size < 2 ? `a lone voter cannot be part of a ${change}` : undefined;
}
