/** Disks that lose their power, stall or fail. The runner skips these faults if the cluster has no such disks. */
import type { Fault } from '../../formats/plan/plan.ts';
import { endedBy, kill } from './kill.ts';
import type { Nemesis } from './nemesis.ts';
import { nodeFault } from './node-fault.ts';

/** A kill, after which the disks have lost all unflushed writes. */
export const powerCut = endedBy((node, { control }) => control.cutPower(node));

/** A power cut during the stall shows promises that a node made before its disk had the data. */
export const stalledDisk = nodeFault<Extract<Fault, { kind: 'stalled-disk' }>>(
  (node, { control }) => control.stallDisk(node),
  (node, { control }) => control.resumeDisk(node),
);

/** A node must not acknowledge data that its disk refused. In the end it starts again with the flushed data. */
export const failingDisk: Nemesis<Extract<Fault, { kind: 'failing-disk' }>> = {
  ...nodeFault((node, { control }, { fault }) => control.failDisk(node, fault.how)),
  async end(resolved, context) {
    const restart = { ...resolved, fault: { kind: 'kill', target: resolved.fault.target } } as const;
    await kill.begin(restart, context);
    await kill.end(restart, context);
  },
};

/** The part of a disk fault that needs no special disk: a kill, if the fault ends its nodes. */
export function fallbackFor({ kind, target }: Fault): Fault | undefined {
  return kind === 'stalled-disk' ? undefined : { kind: 'kill', target };
}

/** The id under which the history records the fallback of a step. */
export function fallbackId(step: string): string {
  return `${step}, as kill`;
}
