/**
 * An etcd adapter that uses `serializable` reads, as many clients do. Any member serves them from local
 * state, without contacting a quorum.
 */
import { adapterFor, type Adapter } from 'raft-lab';

const etcd = await adapterFor('etcd');

export const adapter: Adapter = {
  ...etcd,
  async read(node, key) {
    const range = { key: btoa(key), serializable: true };
    const { status, body, json } = await node.http('POST', '/v3/kv/range', range);
    if (status !== 200) throw new Error(body);
    const [found] = (json as { readonly kvs?: readonly { readonly value?: string }[] }).kvs ?? [];
    return found === undefined ? null : atob(found.value ?? '');
  },
};
