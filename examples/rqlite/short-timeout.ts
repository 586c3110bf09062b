/** The rqlite adapter, with writes that a follower forwards with a timeout of 200 ms instead of 30 s. */
import type { Adapter, NodeHandle } from 'raft-lab';
import { adapter as rqlite } from './adapter.ts';

const impatient = (node: NodeHandle): NodeHandle => ({
  ...node,
  http: (method, path, body) => node.http(method, `${path}&timeout=200ms`, body),
});

export const adapter: Adapter = {
  ...rqlite,
  write: (node, key, value) => rqlite.write(impatient(node), key, value),
  compareAndSet: (node, key, from, to) => rqlite.compareAndSet(impatient(node), key, from, to),
};
