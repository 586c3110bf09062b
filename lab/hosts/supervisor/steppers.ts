/** Gives each node of a cluster its stepper, if the cluster's options ask for that. */
import { chmod, chown, copyFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeAddresses } from '../../adapters/addressing.ts';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import { Stepper } from '../../disks/stepper.ts';
import { workingRecorder } from '../../disks/working-recorder.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { runDirectoryOf } from '../../os/run-directory.ts';
import type { SandboxUser } from '../../os/sandbox-user.ts';

/**
 * The caller removes the run's directory.
 * @param user the user that the nodes run as, if that is not the lab's
 */
export async function createSteppers(
  { stepping, nodes, runId }: ClusterOptions,
  addressesOf: (node: NodeId) => Omit<NodeAddresses, 'data'>,
  resources: AsyncDisposableStack,
  user?: SandboxUser,
): Promise<ReadonlyMap<NodeId, Stepper>> {
  const steppers = new Map<NodeId, Stepper>();
  if (stepping === undefined) return steppers;
  const folder = join(runDirectoryOf(runId), '.steps');
  await mkdir(folder, { recursive: true });
  await chmod(folder, 0o700);
  let program = await workingRecorder();
  if (user !== undefined) {
    // A sandbox user has no access to the lab's cache.
    await copyFile(program, (program = join(folder, 'recorder')));
    await Promise.all([chmod(program, 0o755), chown(folder, user.uid, user.gid)]);
  }
  for (const node of nodes) {
    const { ips, peers: assigned, listenPeer, listenClient } = addressesOf(node);
    const all = ips === undefined ? assigned : ips.entries().map(([peer, ip]) => [peer, `${ip}:0`] as const);
    const peers = new Map([...all].filter(([peer]) => peer !== node));
    const options = { stepping, program, socketPath: join(folder, node), peers, listenPeer, listenClient };
    steppers.set(node, resources.use(await Stepper.create(options)));
  }
  return steppers;
}
