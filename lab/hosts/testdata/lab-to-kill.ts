// Starts a cluster of echo nodes, prints a line, and waits to be killed by the test. Each node also starts a
// daemon that leaves its process group, unless the third argument is `no-daemon`. With `transparent`, the
// cluster has such links, and with `pooled` it is also pooled. With `pool-ends`, the lab removes that
// cluster when its input ends.
import { fileURLToPath } from 'node:url';
import type { Adapter } from '../../adapters/adapter.ts';
import { launchByContract } from '../../adapters/contract.ts';
import { createProcessCluster } from '../process/process-cluster.ts';
import { optionsOf } from './options.ts';

const [runId = '', logDirectory = '', mode] = process.argv.slice(2);
const node = fileURLToPath(new URL('./echo-node.mjs', import.meta.url));
// The daemon keeps RAFT_DATA in its environment only so that the test can find the process. The lab's cleanup
// does not use that variable.
const daemon = mode === 'no-daemon' ? ':' : '(env -i RAFT_DATA="$RAFT_DATA" setsid sleep 600 &)';
const adapter: Adapter = {
  links: 'transparent',
  launch: launchByContract,
  read: (handle) => handle.refuse('unsupported', 'no reads'),
  write: (handle) => handle.refuse('unsupported', 'no writes'),
};
const isPooled = mode === 'pooled' || mode === 'pool-ends';
const cluster = await createProcessCluster({
  runId,
  source: { kind: 'command', argv: ['/bin/sh', '-c', `${daemon}; exec "${process.execPath}" "${node}"`] },
  ...optionsOf('n1', 'n2'),
  logDirectory,
  adapter: mode === 'transparent' || isPooled ? adapter : undefined,
  isPooled,
  powerCuts: true,
});
await Promise.all(cluster.nodes.map((name) => cluster.start(name)));
await cluster.pause('n2');
process.stdout.write('up\n');
if (mode === 'pool-ends') process.stdin.resume().on('end', () => void cluster[Symbol.asyncDispose]());
else setInterval(() => undefined, 60_000);
