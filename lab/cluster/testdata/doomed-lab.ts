// A lab that is about to be killed: starts a cluster of echo nodes, a daemon that leaves its node's process
// group among them, prints a line, and waits.
import { fileURLToPath } from 'node:url';
import { createProcessCluster } from '../process/process-cluster.ts';
import { optionsOf } from './options.ts';

const [runId = '', logDirectory = ''] = process.argv.slice(2);
const node = fileURLToPath(new URL('./echo-node.mjs', import.meta.url));
// RAFT_DATA is left for the test to find the daemon by; the lab does not look at it.
const daemon = '(env -i RAFT_DATA="$RAFT_DATA" setsid sleep 600 &)';
const cluster = await createProcessCluster({
  runId,
  source: { kind: 'command', argv: ['/bin/sh', '-c', `${daemon}; exec "${process.execPath}" "${node}"`] },
  ...optionsOf('n1', 'n2'),
  logDirectory,
  powerCuts: true,
});
await Promise.all(cluster.nodes.map((name) => cluster.start(name)));
await cluster.pause('n2');
process.stdout.write('up\n');
setInterval(() => undefined, 60_000);
