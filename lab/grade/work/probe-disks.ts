/**
 * Probes whether this machine can inject power cuts and disk faults. Only a trial can tell: the recorder
 * needs a C compiler and `ptrace`, and root in a container often cannot mount.
 */
import type { BuiltNode } from '../../cluster/choose-cluster.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { LabError } from '../../support/lab-error.ts';
import { TestRunner } from '../../conformance/runner/test-runner.ts';
import { NodeLauncher } from '../../conformance/runner/node-launcher.ts';
import { gradedNode } from './node-under-test.ts';
import type { GradingCluster } from './task.ts';

/**
 * Creates a cluster with a disk, without starting a node. Returns why that failed, or undefined if the disk
 * was mounted.
 */
export async function probeDisks(node: BuiltNode): Promise<Skip | undefined> {
  await using nodes = await NodeLauncher.prepare(node);
  await using runner = new TestRunner(nodes);
  return await runner.probeDisks();
}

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
