/** Tells Raft Lab how to start rqlite 10, and how to keep registers in one of its tables. */
import type { Adapter, NodeHandle } from 'raft-lab';

interface Result {
  readonly error?: string;
  readonly values?: readonly (readonly string[])[];
  readonly rows_affected?: number;
}

interface StoreStatus {
  readonly raft: {
    readonly state: keyof typeof roles;
    readonly term: number;
    readonly commit_index: number;
    readonly applied_index: number;
    readonly last_log_index: number;
    readonly last_snapshot_index: number;
  };
  readonly leader: { readonly node_id: string };
}

const roles = { Leader: 'leader', Follower: 'follower', Candidate: 'candidate' } as const;

async function post(node: NodeHandle, path: string, body?: object) {
  const response = await node.http('POST', path, body);
  // A node responds with 503 if it knows no leader to forward the request to.
  if (response.status === 503) node.refuse('no-leader', response.body);
  if (response.status >= 300) throw new Error(response.body);
  return response;
}

/** Returns the result of the last statement. rqlite reports errors in the body, with the status 200. */
async function sql(node: NodeHandle, path: string, ...statements: readonly unknown[]): Promise<Result> {
  const { json, body } = await post(node, path, statements);
  const last = (json as { readonly results?: readonly Result[] }).results?.at(-1);
  if (last === undefined || (last.error !== undefined && last.error !== 'no such table: kv'))
    throw new Error(body);
  return last;
}

/**
 * Every write creates the table if it is missing, because the fake leaders of the stage `conformance` send single
 * writes to a node with an empty disk.
 */
function execute(node: NodeHandle, ...statement: readonly string[]): Promise<Result> {
  return sql(node, '/db/execute?transaction', 'CREATE TABLE IF NOT EXISTS kv (k PRIMARY KEY, v)', statement);
}

export const adapter: Adapter = {
  // The byte 2 starts rqlite's own protocol, for joining a cluster and for forwarding requests.
  wire: { library: 'hashicorp-raft', firstByte: 1 },

  // Fake peers do not take part in rqlite's bootstrap, so the node reads its members from a file.
  prepareNode({ hasFakePeers, members, names }) {
    const servers = members.map((id) => ({ id, address: names.get(id) }));
    return hasFakePeers ? { 'raft/peers.json': JSON.stringify(servers) } : {};
  },

  launch({ id, data, listenClient, listenPeer, names, members, hasFakePeers, electionMs, snapshotEntries }) {
    const addresses = members.map((node) => names.get(node)).join(',');
    const [timeoutMs] = electionMs;
    return {
      arguments: [
        ...['-node-id', id, '-raft-addr', listenPeer, '-raft-adv-addr', `${names.get(id)}`],
        ...['-http-addr', listenClient, '-http-adv-addr', listenClient.replace('0.0.0.0', id)],
        ...(hasFakePeers ? [] : ['-bootstrap-expect', `${members.length}`, '-join', addresses]),
        ...['-raft-heartbeat-timeout', `${timeoutMs}ms`, '-raft-election-timeout', `${timeoutMs}ms`],
        ...['-raft-leader-lease-timeout', `${timeoutMs / 2}ms`],
        ...['-raft-snap', `${snapshotEntries}`, '-raft-snap-int', '500ms'],
        data,
      ],
    };
  },

  async read(node, key) {
    const { values } = await sql(node, '/db/query?level=linearizable', ['SELECT v FROM kv WHERE k=?', key]);
    return values?.[0]?.[0] ?? null;
  },

  async write(node, key, value) {
    await execute(node, 'REPLACE INTO kv VALUES (?,?)', key, value);
  },

  async compareAndSet(node, key, from, to) {
    const { rows_affected } = await (from === null
      ? execute(node, 'INSERT OR IGNORE INTO kv VALUES (?,?)', key, to)
      : execute(node, 'UPDATE kv SET v=? WHERE k=? AND v=?', to, key, from));
    return rows_affected === 1;
  },

  async status(node) {
    const { raft, leader } = (await node.http('GET', '/status?key=store')).json as StoreStatus;
    return {
      role: roles[raft.state],
      term: raft.term,
      leader: leader.node_id || null,
      commitIndex: raft.commit_index,
      appliedIndex: raft.applied_index,
      lastLogIndex: Math.max(raft.last_log_index, raft.last_snapshot_index),
      snapshotIndex: raft.last_snapshot_index,
    };
  },

  async transfer(node, to) {
    await post(node, '/leader?wait', { id: to });
    // rqlite reports success as soon as the old leader has stepped down, whichever node is elected.
    const { leader } = await adapter.status(node);
    if (leader !== to) throw new Error(`the leader is ${leader ?? 'not known yet'}`);
  },

  async snapshot(node) {
    await post(node, '/snapshot');
  },
};
