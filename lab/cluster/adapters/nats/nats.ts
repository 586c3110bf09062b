/** NATS JetStream: a stream of which each subject keeps its last message is a map, and sequences are versions. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { Adapter, NodeHandle, OwnStatus } from '../adapter.ts';
import { NatsConnection, type NatsReply } from './connection.ts';

const stream = 'registers';
/** More copies of a stream it does not keep. */
const replicasMax = 5;
const statusMs = 300;
/** The errors of JetStream, as its `server/errors.json` numbers them. */
const noMessage = 10_037;
/** Another message came first: it is stored, or (from 2.11 on) still on its way. */
const wrongSequences: readonly unknown[] = [10_071, 10_164];

interface ApiAnswer {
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
  /** JetStream tells nobody its terms: a leadership is known by being another one than the last. */
  term: number;
  leader: NodeId | null;
  /**
   * The last leader that each node named, with the term that it got. A leader that was cut off goes on saying
   * the same.
   */
  readonly leaderships: Map<NodeId, Leadership>;
}

const clusters = new Map<string, Cluster>();
const connections = new Map<string, Promise<NatsConnection>>();

export const nats: Adapter = {
  // The times of NATS, which cannot be set.
  times: { heartbeatMs: 1_000, electionMs: [4_000, 9_000] },
  // It flushes every two minutes: https://docs.nats.io/reference/config/jetstream/sync_interval
  acknowledgesUnflushed: true,

  launch({ id, names, members, listenPeer, listenClient, data, token }) {
    // A node that starts again finds the terms that were counted: two leaders never get the same.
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
    const { error, cluster, state } = (info?.json ?? {}) as ApiAnswer;
    if (error?.code === 404) void create(node, connection).catch(() => undefined);
    return standing(node, cluster?.leader ?? null, state?.last_seq);
  },
};

function standing(node: NodeHandle, leader: NodeId | null, lastIndex: number | undefined): OwnStatus {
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
 * Writes the value that `next` makes of the latest one, and returns the latest one. A read writes the same value
 * again: NATS promises linearizable writes alone, and a leader that is cut off answers reads for seconds.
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
    // Somebody wrote in between: look again.
    if (await publish(node, key, next(value), headers)) return value;
  }
}

async function last(
  node: NodeHandle,
  key: string,
): Promise<{ readonly value: string | null; readonly sequence: number }> {
  const wanted = JSON.stringify({ last_by_subj: subjectOf(key) });
  const { error, message } = await ask(node, `$JS.API.STREAM.MSG.GET.${stream}`, wanted);
  // Other errors with the code 404 say nothing of the key: a new leader may not know the stream yet.
  if (error?.err_code === noMessage) return { value: null, sequence: 0 };
  if (message === undefined) throw new Error(error?.description ?? 'an answer without a message');
  const value = JSON.parse(Buffer.from(message.data, 'base64').toString()) as string | null;
  return { value, sequence: message.seq };
}

/** Returns whether the last message had the sequence that the headers name, if they do. */
async function publish(
  node: NodeHandle,
  key: string,
  value: string | null,
  headers?: Readonly<Record<string, string>>,
): Promise<boolean> {
  const { error } = await ask(node, subjectOf(key), JSON.stringify(value), headers);
  if (error === undefined) return true;
  if (wrongSequences.includes(error.err_code)) return false;
  throw new Error(error.description);
}

async function ask(
  node: NodeHandle,
  subject: string,
  payload: string,
  headers?: Readonly<Record<string, string>>,
): Promise<ApiAnswer> {
  const connection = await connected(node);
  const { status, json }: NatsReply = await connection.request(subject, payload, node.leftMs, headers);
  if (status === 503) node.refuse('no-leader', 'nobody serves the stream');
  return json as ApiAnswer;
}

async function create(node: NodeHandle, connection: NatsConnection): Promise<void> {
  const wanted = {
    ...{ name: stream, subjects: [subjectOf('*')], storage: 'file', retention: 'limits', discard: 'old' },
    ...{ max_msgs_per_subject: 1, num_replicas: clusters.get(node.token)?.replicas ?? 1 },
  };
  await connection.request(`$JS.API.STREAM.CREATE.${stream}`, JSON.stringify(wanted), 5_000);
}

/** Points divide subjects. */
function subjectOf(key: string): string {
  return `${stream}.${key.replaceAll('.', '%2E')}`;
}

/** Connections are kept: each takes some milliseconds. */
async function connected(node: NodeHandle): Promise<NatsConnection> {
  const { address } = node;
  const kept = await connections.get(address)?.catch(() => undefined);
  if (kept?.isOpen === true) return kept;
  const opening = NatsConnection.open(address, node.leftMs);
  connections.set(address, opening);
  return opening.catch(() => node.refuse('no-leader', `no connection to ${address}`));
}
