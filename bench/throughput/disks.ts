/**
 * `make bench-disks`: compares the throughput of three reference nodes on recorded disks and on loop disks, as
 * processes and in containers. Loop disks need root. The arguments are the number of turns and the kinds of cluster.
 */
import { compare, printHeading, startCluster } from './throughput.ts';

const [turns = '12', kinds = 'process,docker'] = process.argv.slice(2);

printHeading('loop', 'recorder');
for (const kind of (['process', 'docker'] as const).filter((name) => kinds.includes(name))) {
  process.env.RAFT_LAB_DISKS = 'loop';
  await using loop = await startCluster(kind, 'loop', { powerCuts: true });
  process.env.RAFT_LAB_DISKS = 'recorder';
  await using recorder = await startCluster(kind, 'recorder', { powerCuts: true });
  await compare(loop, recorder, Number(turns));
  // A power cut throws if the record does not explain the directory.
  await Promise.all(recorder.nodes.map((node) => recorder.cutPower(node)));
}
