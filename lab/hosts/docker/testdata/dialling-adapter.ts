/** Drives `dialling-node.mjs`. */
import type { Adapter } from '../../../adapters/adapter.ts';
import type { Cluster } from '../../../cluster/cluster.ts';

export const diallingAdapter: Adapter = {
  launch: ({ id, data, listenClient, listenPeer }) => ({ arguments: [id, data, listenClient, listenPeer] }),
  read: async (node, route) => (await node.http('GET', `/${route}`)).body,
  write: (node) => node.refuse('unsupported', 'no writes'),
  status: (node) => node.http('GET', '/status').then(() => ({ role: 'follower', leader: null })),
};

export async function callRoute(cluster: Cluster, node: string, route: string): Promise<unknown> {
  const path = `/registers/${encodeURIComponent(route)}`;
  const { body } = await cluster.endpoint(node, 'observer').send({ method: 'GET', path, timeoutMs: 30_000 });
  return (JSON.parse(body) as { readonly value?: unknown }).value;
}
