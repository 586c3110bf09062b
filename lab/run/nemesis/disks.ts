/**
 * Disk faults: power cuts, stalls and write errors. The runner skips them if the cluster cannot inject them.
 */
import type { Fault } from '../../formats/plan/plan.ts';
import { killedBy, kill } from './kill.ts';
import type { Nemesis } from './nemesis.ts';
import { nodeFault } from './node-fault.ts';

/** A kill that also discards all unflushed writes. */
export const powerCut = killedBy((node, { control }) => control.cutPower(node));

/** Combined with a power cut, a stall exposes votes and acknowledgements that a node sent before flushing. */
export const stalledDisk = nodeFault<Extract<Fault, { kind: 'stalled-disk' }>>(
  (node, { control }) => control.stallDisk(node),
  (node, { control }) => control.resumeDisk(node),
);

/**
 * A node must not acknowledge data that its disk rejected. When the step ends, it restarts with the flushed
 * data.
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
 * Returns the substitute for a disk fault that cannot be injected: a kill, if the fault would have killed its
 * nodes.
 */
export function fallbackFor({ kind, target }: Fault): Fault | undefined {
  return kind === 'stalled-disk' ? undefined : { kind: 'kill', target };
}

/** Returns the id under which the history records the fallback of a step. */
export function fallbackId(step: string): string {
  return `${step}, as kill`;
}
