/**
 * The adapter for NATS JetStream. The key-value store is a stream with one subject per key. The stream
 * retains only the last message of each subject. That message's sequence number serves as the key's version.
 */
import type { NodeId } from '../../formats/history/history.ts';
import { parseJson } from '../../support/parse-json.ts';
import type { FullAdapter, NodeHandle, StatusWithRole } from '../adapter.ts';
import { NatsConnection, type NatsReply } from './connection.ts';
import { SyntheticTerms } from './synthetic-terms.ts';

const stream = 'registers';
/** JetStream's maximum number of replicas of a stream. */
const replicasMax = 5;
/** A stream without a leader may not respond, which must not hold up the status. */
const statusMs = 300;
/** JetStream's error code for "no message found". All codes are in `server/errors.json` of nats-server. */
const noMessage = 10_037;
const badRequest = 10_003;
/**
 * The error codes for a conditional write that lost a race with another write. 10071: the other write is
 * already stored. 10164 (since NATS 2.11): the other write is still in flight.
 */
const wrongSequences: readonly unknown[] = [10_071, 10_164];

interface ApiResponse {
  readonly error?: { readonly code: number; readonly err_code?: number; readonly description?: string };
  /** `data` is in base64. */
  readonly message?: { readonly seq: number; readonly data: string };
  readonly cluster?: { readonly leader?: NodeId };
  readonly state?: { readonly last_seq: number };
}

interface Cluster {
  readonly replicas: number;
  readonly terms: SyntheticTerms;
}

const clusters = new Map<string, Cluster>();
const connections = new Map<string, Promise<NatsConnection>>();

export const nats: FullAdapter = {
  // The timeouts of NATS are fixed.
  times: { heartbeatMs: 1_000, electionMs: [4_000, 9_000] },
  // NATS flushes only every two minutes: https://docs.nats.io/reference/config/jetstream/sync_interval
  acknowledgesUnflushed: true,

  launch({ id, names, members, listenPeer, listenClient, data, token }) {
    // Keep the synthetic term counter when a node restarts, so that two leaders never get the same term.
    if (!clusters.has(token)) {
      const replicas = Math.min(replicasMax, members.length);
      clusters.set(token, { replicas, terms: new SyntheticTerms() });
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

  /** Before NATS 2.11, the leader rejects a request that names its successor, and chooses one itself. */
  async transfer(node, to) {
    if (to === node.id) return;
    const wanted = JSON.stringify({ placement: { preferred: to } });
    const subject = `$JS.API.STREAM.LEADER.STEPDOWN.${stream}`;
    const named = await request(node, subject, wanted);
    const { error } = named.error?.err_code === badRequest ? await request(node, subject, '') : named;
    if (error !== undefined) throw new Error(error.description);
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

function statusOf(node: NodeHandle, leader: NodeId | null, lastIndex: number | undefined): StatusWithRole {
  const cluster = clusters.get(node.token);
  if (cluster === undefined || leader === null) return { role: 'follower', leader: null };
  const term = cluster.terms.termOf(node.id, leader);
  const role = leader === node.id ? 'leader' : 'follower';
  return { role, leader, term, ...(lastIndex !== undefined && { lastLogIndex: lastIndex }) };
}

/**
 * Atomically replaces the key's value with `next(value)` and returns the old value. Reads also use this
 * function, and write the same value back. A plain read could be stale: NATS guarantees linearizability only
 * for writes, and a partitioned leader keeps serving reads for seconds.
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
  // Only this error code means that the key is absent. Other 404 errors can come from a new leader that does
  // not know the stream yet.
  if (error?.err_code === noMessage) return { value: null, sequence: 0 };
  if (message === undefined) throw new Error(error?.description ?? 'the response contains no message');
  const text = Buffer.from(message.data, 'base64').toString();
  const value = parseJson(text);
  // A damaged message is a wrong value, not an unknown outcome.
  return { value: typeof value === 'string' || value === null ? value : text, sequence: message.seq };
}

/**
 * Writes the value. Returns false if `headers` make the write conditional and the key has changed meanwhile.
 */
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
    name: stream,
    subjects: [subjectOf('*')],
    storage: 'file',
    retention: 'limits',
    discard: 'old',
    max_msgs_per_subject: 1,
    num_replicas: clusters.get(node.token)?.replicas ?? 1,
  };
  await connection.request(`$JS.API.STREAM.CREATE.${stream}`, JSON.stringify(wanted), 5_000);
}

/** Escapes dots in the key, because NATS uses them to separate the tokens of a subject. */
function subjectOf(key: string): string {
  return `${stream}.${key.replaceAll('.', '%2E')}`;
}

/** Returns an open connection to the node. Connections are reused, because opening one takes milliseconds. */
async function connected(node: NodeHandle): Promise<NatsConnection> {
  const { address } = node;
  const kept = await connections.get(address)?.catch(() => undefined);
  if (kept?.isOpen === true) return kept;
  const opening = NatsConnection.open(address, node.leftMs);
  connections.set(address, opening);
  return opening.catch(() => node.refuse('no-leader', `no connection to ${address}`));
}
