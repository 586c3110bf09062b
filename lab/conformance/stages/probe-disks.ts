/**
 * Probes whether this machine can inject power cuts and disk faults. Only a trial can tell: the recorder
 * needs a C compiler and `ptrace`, and root in a container often cannot mount.
 */
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { CaseFixture } from '../fixture/case-fixture.ts';
import { NodeLauncher } from '../fixture/node-launcher.ts';
import type { Skip } from '../../support/check-outcome.ts';

/**
 * Creates a cluster with a disk, without starting a node. Returns why that failed, or undefined if the disk
 * was mounted.
 */
export async function probeDisks(node: BuiltNode): Promise<Skip | undefined> {
  await using nodes = await NodeLauncher.prepare(node);
  await using fixture = new CaseFixture(nodes);
  return await fixture.probeDisks();
}
