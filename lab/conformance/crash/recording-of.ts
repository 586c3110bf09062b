import type { Cluster } from '../../cluster/cluster.ts';
import type { DiskRecording } from '../../disks/recording.ts';
import { Skipped } from '../harness/outcome.ts';
import { realNode } from '../harness/settings.ts';

/** @throws Skipped if the cluster does not record the node's file operations */
export function recordingOf(cluster: Cluster): DiskRecording {
  const recording = cluster.recording?.(realNode);
  if (recording !== undefined) return recording;
  const skip = cluster.recordingSkipped ?? cluster.diskFaultsSkipped;
  if (skip !== undefined) throw new Skipped('disk-faults', skip);
  const where = { sim: 'in the simulator', docker: 'in these containers', process: 'on loop devices' }[
    cluster.kind
  ];
  throw new Skipped('disk-faults', {
    reason: `the lab cannot record the node’s file operations ${where}`,
    remedy:
      'Run the node as a process on Linux (--cluster process), with a C compiler and without RAFT_LAB_DISKS=loop.',
  });
}
