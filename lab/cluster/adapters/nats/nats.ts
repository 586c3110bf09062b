/**
 * The adapter for NATS JetStream. A stream that retains the last message of each subject serves as the
 * key-value store, and sequence numbers serve as versions.
 */
import type { NodeId } from '../../../formats/history/history.ts';
import type { Adapter, NodeHandle, AdapterStatus } from '../adapter.ts';
import { NatsConnection, type NatsReply } from './connection.ts';

const stream = 'registers';
/** JetStream's maximum number of replicas of a stream. */
const replicasMax = 5;
const statusMs = 300;
/** JetStream's error codes are listed in `server/errors.json` of nats-server. */
const noMessage = 10_037;
/**
 * Errors for a conditional write that lost a race: the other message is stored, or (since 2.11) still in
 * flight.
 */
const wrongSequences: readonly unknown[] = [10_071, 10_164];

interface ApiResponse {
  readonly error?: { readonly code: number; readonly err_code?: number; readonly description?: string };
  /** `data` is in base64. */
  readonly message?: { readonly seq: number; readonly data: string };
  readonly cluster?: { readonly leader?: NodeId };
  readonly state?: { readonly last_seq: number };
}

interface Leadership {
  readonly leader: NodeId | null;
  readonly term: number;
}

interface Cluster {
  readonly replicas: number;
  /** A synthetic term, incremented at each change of leader, because JetStream does not report terms. */
  term: number;
  leader: NodeId | null;
  /**
   * The last leader that each node reported, with the term assigned to it. A partitioned leader keeps
   * reporting itself, and so keeps its old term.
   */
  readonly leaderships: Map<NodeId, Leadership>;
}

const clusters = new Map<string, Cluster>();
const connections = new Map<string, Promise<NatsConnection>>();

export const nats: Adapter = {
  // The timeouts of NATS are fixed.
  times: { heartbeatMs: 1_000, electionMs: [4_000, 9_000] },
  // NATS flushes only every two minutes: https://docs.nats.io/reference/config/jetstream/sync_interval
  acknowledgesUnflushed: true,

  launch({ id, names, members, listenPeer, listenClient, data, token }) {
    // The term counter survives restarts, so that two leaders never get the same term.
    if (!clusters.has(token)) {
      const replicas = Math.min(replicasMax, members.length);
      clusters.set(token, { replicas, term: 0, leader: null, leaderships: new Map() });
    }
    const [host, port] = listenClient.split(':');
    const others = members.filter((node) => node !== id);
    return {
      arguments: [
        ...['--name', id, '--addr', host ?? '', '--port', port ?? ''],
        ...['--cluster_name', 'raft-lab', '--cluster', `nats://${listenPeer}`],
        ...['--cluster_advertise', names.get(id) ?? ''],
        ...['--routes', others.map((node) => `nats://${names.get(node)}`).join(',')],
        ...['--jetstream', '--store_dir', data],
      ],
    };
  },

  read: (node, key) => exchange(node, key, (value) => value),

  async write(node, key, value) {
    await publish(node, key, value);
  },

  async compareAndSet(node, key, from, to) {
    const found = await exchange(node, key, (value) => (value === from ? to : value));
    return found === from || { found };
  },

  async status(node) {
    const connection = await connected(node);
    const info = await connection
      .request(`$JS.API.STREAM.INFO.${stream}`, '', statusMs)
      .catch(() => undefined);
    const { error, cluster, state } = (info?.json ?? {}) as ApiResponse;
    if (error?.code === 404) void create(node, connection).catch(() => undefined);
    return statusOf(node, cluster?.leader ?? null, state?.last_seq);
  },
};

function statusOf(node: NodeHandle, leader: NodeId | null, lastIndex: number | undefined): AdapterStatus {
  const cluster = clusters.get(node.token);
  if (cluster === undefined || leader === null) return { role: 'follower', leader: null };
  const before = cluster.leaderships.get(node.id);
  if (before?.leader !== leader && cluster.leader !== leader) {
    cluster.term += 1;
    cluster.leader = leader;
  }
  const term = before?.leader === leader ? before.term : cluster.term;
  cluster.leaderships.set(node.id, { leader, term });
  const role = leader === node.id ? 'leader' : 'follower';
  return { role, leader, term, ...(lastIndex !== undefined && { lastLogIndex: lastIndex }) };
}

/**
 * Atomically replaces the value with `next(value)` and returns the old value. Even a read writes the value
 * back, because NATS guarantees linearizability only for writes, and a partitioned leader serves reads for
 * seconds.
 * https://docs.nats.io/nats-concepts/jetstream#persistent-and-consistent-distributed-storage
 */
async function exchange(
  node: NodeHandle,
  key: string,
  next: (value: string | null) => string | null,
): Promise<string | null> {
  for (;;) {
    const { value, sequence } = await last(node, key);
    const headers = { 'Nats-Expected-Last-Subject-Sequence': String(sequence) };
    // If another client wrote in between, the write fails and the loop retries.
    if (await publish(node, key, next(value), headers)) return value;
  }
}

async function last(
  node: NodeHandle,
  key: string,
): Promise<{ readonly value: string | null; readonly sequence: number }> {
  const wanted = JSON.stringify({ last_by_subj: subjectOf(key) });
  const { error, message } = await request(node, `$JS.API.STREAM.MSG.GET.${stream}`, wanted);
  // Other 404 errors do not mean that the key is absent: a new leader may not know the stream yet.
  if (error?.err_code === noMessage) return { value: null, sequence: 0 };
  if (message === undefined) throw new Error(error?.description ?? 'the response contains no message');
  const value = JSON.parse(Buffer.from(message.data, 'base64').toString()) as string | null;
  return { value, sequence: message.seq };
}

/** Returns false if the headers require a last sequence number and it does not match. */
async function publish(
  node: NodeHandle,
  key: string,
  value: string | null,
  headers?: Readonly<Record<string, string>>,
): Promise<boolean> {
  const { error } = await request(node, subjectOf(key), JSON.stringify(value), headers);
  if (error === undefined) return true;
  if (wrongSequences.includes(error.err_code)) return false;
  throw new Error(error.description);
}

async function request(
  node: NodeHandle,
  subject: string,
  payload: string,
  headers?: Readonly<Record<string, string>>,
): Promise<ApiResponse> {
  const connection = await connected(node);
  const { status, json }: NatsReply = await connection.request(subject, payload, node.leftMs, headers);
  if (status === 503) node.refuse('no-leader', 'no server hosts the stream');
  return json as ApiResponse;
}

async function create(node: NodeHandle, connection: NatsConnection): Promise<void> {
  const wanted = {
    ...{ name: stream, subjects: [subjectOf('*')], storage: 'file', retention: 'limits', discard: 'old' },
    ...{ max_msgs_per_subject: 1, num_replicas: clusters.get(node.token)?.replicas ?? 1 },
  };
  await connection.request(`$JS.API.STREAM.CREATE.${stream}`, JSON.stringify(wanted), 5_000);
}

/** Escapes dots in the key, because NATS uses them to separate the tokens of a subject. */
function subjectOf(key: string): string {
  return `${stream}.${key.replaceAll('.', '%2E')}`;
}

/** Returns a cached connection, because opening one takes several milliseconds. */
async function connected(node: NodeHandle): Promise<NatsConnection> {
  const { address } = node;
  const kept = await connections.get(address)?.catch(() => undefined);
  if (kept?.isOpen === true) return kept;
  const opening = NatsConnection.open(address, node.leftMs);
  connections.set(address, opening);
  return opening.catch(() => node.refuse('no-leader', `no connection to ${address}`));
}
