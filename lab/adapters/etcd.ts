/**
 * The adapter for etcd 3.4 and later. It uses the HTTP gateway, which encodes keys, values and numbers as
 * strings.
 */
import { createHash } from 'node:crypto';
import type { Membership, NodeId } from '../formats/history/history.ts';
import type { Adapter, NodeHandle, AdapterStatus } from './adapter.ts';
import type { ProblemType } from './problem-types.ts';

interface Member {
  readonly ID: string;
  readonly peerURLs: readonly string[];
  readonly isLearner?: boolean;
}

interface Range {
  readonly kvs?: readonly { readonly value?: string }[];
}

interface Indexes {
  /** The commit index. */
  readonly raftIndex: string;
  readonly raftAppliedIndex: string;
}

interface KeyPage {
  readonly header: { readonly revision: string };
  readonly kvs?: readonly Readonly<Record<'key' | 'mod_revision' | 'version', string>>[];
  readonly more?: boolean;
}

interface RaftStatus {
  readonly term: number;
  readonly commit: number;
  readonly applied: number;
  /** The leader's member ID in hexadecimal. */
  readonly lead: string;
  readonly raftState: keyof typeof roles;
}

const roles = {
  StateLeader: 'leader',
  StateFollower: 'follower',
  StateCandidate: 'candidate',
  StatePreCandidate: 'candidate',
} as const;

/**
 * etcd errors which guarantee that the request was not appended to any log. "database space exceeded" is not
 * one of them: etcd returns it after applying the write that exceeded the quota (`quotaApplierV3` in
 * `server/etcdserver/apply.go`). It has the same `code` as "too many requests", so only the whole `message`
 * identifies an error.
 */
const refusals = new Map<string, ProblemType>([
  ['etcdserver: too many requests', 'out-of-space'],
  ['etcdserver: request is too large', 'out-of-space'],
  ['etcdserver: can only promote a learner member', 'change-in-progress'],
  ['etcdserver: can only promote a learner member which is in sync with leader', 'change-in-progress'],
  ['etcdserver: unhealthy cluster', 'change-in-progress'],
  ['etcdserver: re-configuration failed due to not enough started members', 'change-in-progress'],
  ['etcdserver: too many learner members in cluster', 'change-in-progress'],
]);
/**
 * The timeout for a status request. Until the first leader is elected, etcd does not respond on its client
 * port, so a longer wait would be wasted.
 */
const statusMs = 300;
const keysPerPage = 2_000;

export const etcd: Adapter = {
  wire: 'etcd',
  // Short timeouts, as etcd's documentation recommends for nodes with a low round-trip time.
  times: { heartbeatMs: 50, electionMs: [300, 600] },

  launch({ id, names, members, joins, listenPeer, listenClient, data, token, ...times }) {
    const urlOf = (node: NodeId): string => `http://${names.get(node)}`;
    return {
      arguments: [
        `--name=${id}`,
        `--data-dir=${data}/etcd`,
        `--listen-peer-urls=http://${listenPeer}`,
        `--initial-advertise-peer-urls=${urlOf(id)}`,
        `--listen-client-urls=http://${listenClient}`,
        `--advertise-client-urls=http://${id}:${listenClient.split(':').at(-1)}`,
        `--initial-cluster=${members.map((node) => `${node}=${urlOf(node)}`).join(',')}`,
        `--initial-cluster-state=${joins ? 'existing' : 'new'}`,
        `--initial-cluster-token=${token}`,
        `--heartbeat-interval=${times.heartbeatMs}`,
        `--election-timeout=${times.electionMs[0]}`,
        `--snapshot-count=${times.snapshotEntries}`,
        // With the strict check, etcd rejects all membership changes for five seconds after each fault.
        '--strict-reconfig-check=false',
      ],
    };
  },

  async read(node, key) {
    return valueIn(await request<Range>(node, 'kv/range', { key: base64(key) }));
  },

  async write(node, key, value) {
    await request(node, 'kv/put', { key: base64(key), value: base64(value) });
  },

  async compareAndSet(node, key, from, to) {
    const compare =
      from === null
        ? { key: base64(key), target: 'CREATE', create_revision: '0' }
        : { key: base64(key), target: 'VALUE', value: base64(from) };
    const put = { request_put: { key: base64(key), value: base64(to) } };
    const get = { request_range: { key: base64(key) } };
    const { succeeded, responses } = await request<{
      readonly succeeded?: boolean;
      readonly responses?: readonly [{ readonly response_range?: Range }];
    }>(node, 'kv/txn', { compare: [compare], success: [put], failure: [get] });
    return succeeded === true || { found: valueIn(responses?.[0].response_range) };
  },

  async status(node) {
    const { json } = await node.http('GET', '/debug/vars', undefined, { withinMs: statusMs }).catch(() => {
      // The client port did not respond. If the peer port does, the member is running but has no leader yet.
      return node.http('GET', '/version', undefined, { port: 'peer' }).then(() => ({ json: undefined }));
    });
    const raft = (json as { 'raft.status'?: RaftStatus } | undefined)?.['raft.status'];
    if (raft === undefined) return { role: 'follower', leader: null };
    const { term, commit: commitIndex, applied: appliedIndex, lead, raftState } = raft;
    // A learner refuses to list the members. Ignore that error, because the rest of its status is valid.
    const memberList = lead === '0' ? [] : await members(node).catch(() => []);
    const leader = memberList.find(({ ID }) => BigInt(ID) === BigInt(`0x${lead}`));
    return {
      role: roles[raftState],
      term,
      commitIndex,
      appliedIndex,
      leader: leader === undefined ? null : nameOf(leader),
    } satisfies AdapterStatus;
  },

  async transfer(node, to) {
    await request(node, 'maintenance/transfer-leadership', { targetID: await idOf(node, to) });
  },

  /** etcd takes snapshots automatically, so there is nothing to trigger. */
  snapshot: () => Promise.resolve(),

  async maintain(node) {
    await request(node, 'maintenance/defragment', {});
  },

  async digest(node) {
    // After a restart, the database may be ahead of the reported indexes. A linearizable read waits for them.
    await request(node, 'kv/range', { key: base64('digest') });
    const { raftAppliedIndex } = await request<Indexes>(node, 'maintenance/status', {});
    const appliedHash = await hashOfKeys(node);
    const { raftIndex } = await request<Indexes>(node, 'maintenance/status', {});
    if (raftIndex !== raftAppliedIndex) throw new Error('the member applied entries during the digest');
    return { appliedIndex: Number(raftIndex), appliedHash };
  },

  members: {
    async list(node) {
      const all = await members(node);
      const named = (isLearner: boolean): NodeId[] =>
        all.filter((member) => (member.isLearner === true) === isLearner).map(nameOf);
      return { voters: named(false).toSorted(), learners: named(true).toSorted() } satisfies Membership;
    },
    async add(node, _newNode, address) {
      await request(node, 'cluster/member/add', { peerURLs: [`http://${address}`], isLearner: true });
    },
    async promote(node, learner) {
      await request(node, 'cluster/member/promote', { ID: await idOf(node, learner) });
    },
    async remove(node, member) {
      await request(node, 'cluster/member/remove', { ID: await idOf(node, member) });
    },
  },
};

async function request<Body = unknown>(node: NodeHandle, call: string, body: object): Promise<Body> {
  const { status, json } = await node.http('POST', `/v3/${call}`, body);
  if (status === 200) return json as Body;
  // Read the error text from `message`. The field `error` exists only up to etcd 3.5.
  const { message = '' } = (json ?? {}) as { readonly message?: string };
  const refusal = refusals.get(message);
  if (refusal !== undefined) node.refuse(refusal, message);
  throw new Error(`${status} ${message}`);
}

/**
 * Hashes the revision and version of every key. Before 3.6, the gateway does not serve etcd's own `HashKV`. The
 * values are left to the final reads.
 */
async function hashOfKeys(node: NodeHandle): Promise<string> {
  const hash = createHash('sha256');
  const page = { range_end: base64('\0'), keys_only: true, limit: keysPerPage };
  for (let from = '\0'; ;) {
    const { header, kvs = [], more } = await request<KeyPage>(node, 'kv/range', { ...page, key: btoa(from) });
    for (const { key, mod_revision, version } of kvs) hash.update(`${key} ${mod_revision} ${version}\n`);
    if (more !== true) return `revision ${header.revision} with hash ${hash.digest('hex').slice(0, 12)}`;
    from = `${atob(kvs.at(-1)?.key ?? '')}\0`;
  }
}

async function members(node: NodeHandle): Promise<readonly Member[]> {
  return (await request<{ members: readonly Member[] }>(node, 'cluster/member/list', {})).members;
}

/**
 * Returns the member's node name, taken from its peer URL. etcd leaves `name` empty until the member starts.
 */
function nameOf({ peerURLs: [url = ''] }: Member): NodeId {
  return new URL(url).hostname;
}

async function idOf(node: NodeHandle, name: NodeId): Promise<string> {
  const found = (await members(node)).find((member) => nameOf(member) === name);
  return found?.ID ?? node.refuse('bad-request', `${name} is not a member`);
}

function valueIn({ kvs }: Range = {}): string | null {
  return kvs?.[0] === undefined ? null : Buffer.from(kvs[0].value ?? '', 'base64').toString();
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');
