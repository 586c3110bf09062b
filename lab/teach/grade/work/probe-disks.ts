import type { Skip } from '../../../support/check-outcome.ts';
import { LabError } from '../../../support/lab-error.ts';
import { probeDisks } from '../../../conformance/stages/probe-disks.ts';
import { gradedNode } from './node-under-test.ts';
import type { GradingCluster } from './task.ts';

/**
 * Probes for disk faults with the reference node. Returns why they are unavailable, or undefined if they
 * work. Also returns undefined if no cluster can be created at all, since the grading jobs report that error
 * later.
 */
export async function probeMachine(cluster: GradingCluster): Promise<Skip | undefined> {
  try {
    return await probeDisks(await gradedNode(cluster));
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return undefined;
  }
}
