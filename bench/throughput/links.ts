/**
 * `make bench-links`: compares the throughput of three reference nodes on transparent and on assigned links, as
 * processes and in containers. The arguments are the number of turns and the kinds of cluster.
 */
import type { Adapter, AdapterStatus, NodeHandle } from '../../lab/adapters/adapter.ts';
import { launchByContract } from '../../lab/adapters/contract.ts';
import { compare, printHeading, startCluster } from './throughput.ts';

const [turns = '12', kinds = 'process,docker'] = process.argv.slice(2);
const ratioMin = 0.9;

async function call(node: NodeHandle, ...request: Parameters<NodeHandle['http']>): Promise<unknown> {
  const { status, body, json } = await node.http(...request);
  if (status !== 200) throw new Error(body);
  return json;
}

const adapter: Adapter = {
  launch: launchByContract,
  read: async (node, key) =>
    ((await call(node, 'GET', `/registers/${key}`)) as { value: string | null }).value,
  async write(node, key, value) {
    await call(node, 'PUT', `/registers/${key}`, { value });
  },
  status: async (node) => (await call(node, 'GET', '/status')) as AdapterStatus,
};
// As for most stores, no messages are captured.
const env = { RAFT_RPC: 'off', RAFT_TRACE: 'off' };

printHeading('assigned', 'transparent');
for (const kind of (['process', 'docker'] as const).filter((name) => kinds.includes(name))) {
  await using assigned = await startCluster(kind, 'assigned', {
    env,
    adapter: { ...adapter, links: 'assigned' },
  });
  await using transparent = await startCluster(kind, 'transparent', {
    env,
    adapter: { ...adapter, links: 'transparent' },
  });
  if ((await compare(assigned, transparent, Number(turns))) < ratioMin) process.exitCode = 1;
}
