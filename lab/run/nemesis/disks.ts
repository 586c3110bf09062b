/**
 * Disk faults: power cuts, stalls and write errors. `FaultInjector` skips these faults if the cluster's disks
 * do not support them.
 */
import { restartsNodes, type Fault } from '../../formats/plan/plan.ts';
import { killedBy, kill } from './kill.ts';
import type { Nemesis } from './nemesis.ts';
import { nodeFault } from './node-fault.ts';

/** Kills the target nodes and discards all their unflushed disk writes. */
export const powerCut = killedBy((node, { control }) => control.cutPower(node));

/**
 * Stalls the disks of the target nodes. If a power cut follows, this exposes any vote or acknowledgement that
 * a node sent before flushing it to disk.
 */
export const stalledDisk = nodeFault<Extract<Fault, { kind: 'stalled-disk' }>>(
  (node, { control }) => control.stallDisk(node),
  (node, { control }) => control.resumeDisk(node),
);

/**
 * Makes the disks of the target nodes reject writes, to check that a node does not acknowledge data that it
 * failed to store. Healing the fault restarts each node, which then has only its flushed data.
 */
export const failingDisk: Nemesis<Extract<Fault, { kind: 'failing-disk' }>> = {
  ...nodeFault((node, { control }, { fault }) => control.failDisk(node, fault.how)),
  async end(resolved, context) {
    const restart = { ...resolved, fault: { kind: 'kill', target: resolved.fault.target } } as const;
    await kill.begin(restart, context);
    await kill.end(restart, context);
  },
};

/**
 * Returns the fault to inject instead of a disk fault that the cluster does not support. Disk faults that end
 * with a restart become a plain kill. A stalled disk has no substitute.
 */
export function fallbackFor(fault: Fault): Fault | undefined {
  return restartsNodes(fault) ? { kind: 'kill', target: fault.target } : undefined;
}

/** Returns the step id under which the history records a kill that replaced an unsupported disk fault. */
export function fallbackId(step: string): string {
  return `${step}, as kill`;
}
