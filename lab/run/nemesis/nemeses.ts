import type { Fault, FaultKind } from '../../formats/plan/plan.ts';
import { lostResponses, lostRequests } from './client-links.ts';
import { failingDisk, powerCut, stalledDisk } from './disks.ts';
import { fallBehind } from './fall-behind.ts';
import { heldConnection } from './held-connection.ts';
import { kill } from './kill.ts';
import { membership } from './membership.ts';
import { message } from './message.ts';
import type { Nemesis } from './nemesis.ts';
import { snapshot, transfer } from './operations.ts';
import { partition } from './partition.ts';
import { burst, pause, rest } from './node-fault.ts';
import { slowLinks } from './slow-links.ts';
import { corrupt, maintenanceKill } from './storage.ts';

/** The nemesis for each fault kind. */
const nemeses: { readonly [Kind in Exclude<FaultKind, 'quiet'>]: Nemesis<Extract<Fault, { kind: Kind }>> } = {
  partition,
  latency: slowLinks,
  bandwidth: slowLinks,
  slicer: slowLinks,
  reset: slowLinks,
  'lost-requests': lostRequests,
  'lost-answers': lostResponses,
  kill,
  'power-cut': powerCut,
  'stalled-disk': stalledDisk,
  'failing-disk': failingDisk,
  pause,
  'fall-behind': fallBehind,
  membership,
  snapshot,
  transfer,
  burst,
  rest,
  message,
  corrupt,
  'maintenance-kill': maintenanceKill,
  'held-connection': heldConnection,
};

export function nemesisFor(fault: Fault): Nemesis {
  if (fault.kind === 'quiet') throw new RangeError('a quiet phase has no nemesis; see quiet-phase.ts');
  // The type of `nemeses` guarantees that this nemesis handles the fault's kind, although the return type
  // here does not show it.
  return nemeses[fault.kind];
}
