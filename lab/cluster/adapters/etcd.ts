/** etcd, from 3.4 on: by its HTTP gateway, in which keys, values and numbers are texts. */
import type { Membership, NodeId } from '../../formats/history/history.ts';
import type { Adapter, NodeHandle, OwnStatus } from './adapter.ts';

interface Member {
  readonly ID: string;
  readonly peerURLs: readonly string[];
  readonly isLearner?: boolean;
}

interface Range {
  readonly kvs?: readonly { readonly value?: string }[];
}

interface RaftStatus {
  readonly term: number;
  readonly commit: number;
  readonly applied: number;
  /** In hexadecimal digits. */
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
 * Answers after which the request is certainly in no log. "database space exceeded" is none of them: etcd gives it
 * after it has applied the write that found the space exceeded (`quotaApplierV3` in `server/etcdserver/apply.go`).
 */
const refusals = /too many requests|request is too large/;
const changeRefusals = /can only promote|unhealthy cluster|re-configuration failed|too many learner/;
/** Before it has a leader etcd serves no clients, and holds their requests. */
const statusMs = 300;

export const etcd: Adapter = {
  wire: 'etcd',
  // The advice of its documentation for nodes that are this close to each other.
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
        // Else it refuses all changes until five seconds after each fault.
        '--strict-reconfig-check=false',
      ],
    };
  },

  async read(node, key) {
    return valueIn(await ask<Range>(node, 'kv/range', { key: packed(key) }));
  },

  async write(node, key, value) {
    await ask(node, 'kv/put', { key: packed(key), value: packed(value) });
  },

  async compareAndSet(node, key, from, to) {
    const compare =
      from === null
        ? { key: packed(key), target: 'CREATE', create_revision: '0' }
        : { key: packed(key), target: 'VALUE', value: packed(from) };
    const put = { request_put: { key: packed(key), value: packed(to) } };
    const get = { request_range: { key: packed(key) } };
    const { succeeded, responses } = await ask<{
      readonly succeeded?: boolean;
      readonly responses?: readonly [{ readonly response_range?: Range }];
    }>(node, 'kv/txn', { compare: [compare], success: [put], failure: [get] });
    return succeeded === true || { found: valueIn(responses?.[0].response_range) };
  },

  async status(node) {
    const { json } = await node.http('GET', '/debug/vars', undefined, { withinMs: statusMs }).catch(() => {
      // If the peer port answers, the member runs and knows of no leader.
      return node.http('GET', '/version', undefined, { port: 'peer' }).then(() => ({ json: undefined }));
    });
    const raft = (json as { 'raft.status'?: RaftStatus } | undefined)?.['raft.status'];
    if (raft === undefined) return { role: 'follower', leader: null };
    const { term, commit: commitIndex, applied: appliedIndex, lead, raftState } = raft;
    // A learner does not tell who the members are, and it serves all the same.
    const memberList = lead === '0' ? [] : await members(node).catch(() => []);
    const leader = memberList.find(({ ID }) => BigInt(ID) === BigInt(`0x${lead}`));
    return {
      ...{ role: roles[raftState], term, commitIndex, appliedIndex },
      leader: leader === undefined ? null : nameOf(leader),
    } satisfies OwnStatus;
  },

  async transfer(node, to) {
    await ask(node, 'maintenance/transfer-leadership', { targetID: await idOf(node, to) });
  },

  /** etcd takes its snapshots by itself. */
  snapshot: () => Promise.resolve(),

  members: {
    async list(node) {
      const all = await members(node);
      const named = (isLearner: boolean): NodeId[] =>
        all.filter((member) => (member.isLearner === true) === isLearner).map(nameOf);
      return { voters: named(false).toSorted(), learners: named(true).toSorted() } satisfies Membership;
    },
    async add(node, _newcomer, address) {
      await ask(node, 'cluster/member/add', { peerURLs: [`http://${address}`], isLearner: true });
    },
    async promote(node, learner) {
      await ask(node, 'cluster/member/promote', { ID: await idOf(node, learner) });
    },
    async remove(node, member) {
      await ask(node, 'cluster/member/remove', { ID: await idOf(node, member) });
    },
  },
};

async function ask<Answer = unknown>(node: NodeHandle, call: string, body: object): Promise<Answer> {
  const { status, json } = await node.http('POST', `/v3/${call}`, body);
  if (status === 200) return json as Answer;
  // Up to 3.5 the gateway repeats the message as `error`.
  const { message = '' } = (json ?? {}) as { readonly message?: string };
  if (refusals.test(message)) node.refuse('out-of-space', message);
  if (changeRefusals.test(message)) node.refuse('change-in-progress', message);
  throw new Error(`${status} ${message}`);
}

async function members(node: NodeHandle): Promise<readonly Member[]> {
  return (await ask<{ members: readonly Member[] }>(node, 'cluster/member/list', {})).members;
}

/** A member that has not started yet has no name of its own, but its address has. */
function nameOf({ peerURLs: [url = ''] }: Member): NodeId {
  return new URL(url).hostname;
}

async function idOf(node: NodeHandle, name: NodeId): Promise<string> {
  const found = (await members(node)).find((member) => nameOf(member) === name);
  return found?.ID ?? node.refuse('bad-request', `${name} is no member`);
}

function valueIn({ kvs }: Range = {}): string | null {
  return kvs?.[0] === undefined ? null : Buffer.from(kvs[0].value ?? '', 'base64').toString();
}

const packed = (text: string): string => Buffer.from(text).toString('base64');
