/** The two benchmarked systems: how to start a member of each, and the requests that clients send. */
import { join } from 'node:path';
import { home } from '../support/session.ts';

/** etcd's defaults, used for both systems. The election timeout is between `electionMs` and twice that. */
export const timing = { heartbeatMs: 100, electionMs: 1_000 } as const;
/** The number of log entries between snapshots, for both systems. It is etcd's default. */
export const snapshotEntries = 100_000;

/** A member's name, data directory and addresses (`host:port`). */
export interface Member {
  readonly id: string;
  readonly directory: string;
  readonly peer: string;
  readonly client: string;
}

/** An HTTP/1.1 request with a JSON body. */
export interface Request {
  readonly method: string;
  readonly path: string;
  readonly body?: object;
}

export interface System {
  readonly name: 'ours' | 'etcd';
  readonly command: (member: Member, all: readonly Member[]) => readonly string[];
  readonly environment: (member: Member, all: readonly Member[]) => Readonly<Record<string, string>>;
  readonly status: Request;
  readonly isLeader: (status: string) => boolean;
  readonly put: (key: string, value: string) => Request;
  /** A linearizable read. */
  readonly get: (key: string) => Request;
}

/** The reference node with its normal configuration. @param execArgv Node options, such as profiler flags. */
export const referenceNode = (execArgv: readonly string[]): System => ({
  name: 'ours',
  command: () => [
    process.execPath,
    '--conditions=raft-lab:source',
    ...execArgv,
    join(home, 'node', 'main.ts'),
  ],
  environment: ({ id, directory, peer, client }, all) => ({
    RAFT_ID: id,
    RAFT_PEERS: all.map((each) => `${each.id}=${each.peer}`).join(','),
    RAFT_VOTERS: all.map((each) => each.id).join(','),
    RAFT_LISTEN_PEER: peer,
    RAFT_LISTEN_CLIENT: client,
    RAFT_DATA: directory,
    RAFT_HEARTBEAT_MS: String(timing.heartbeatMs),
    RAFT_ELECTION_MS: `${timing.electionMs}-${2 * timing.electionMs}`,
    RAFT_SNAPSHOT_ENTRIES: String(snapshotEntries),
    RAFT_CLUSTER_TOKEN: 'bench',
    RAFT_RPC: process.env.RAFT_RPC ?? 'off',
  }),
  status: { method: 'GET', path: '/status' },
  isLeader: (status) => status.includes('"role":"leader"'),
  put: (key, value) => ({ method: 'PUT', path: `/registers/${key}`, body: { value } }),
  get: (key) => ({ method: 'GET', path: `/registers/${key}` }),
});

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** etcd as packaged by Debian. Clients use its JSON gateway instead of gRPC. */
export const etcd: System = {
  name: 'etcd',
  command: ({ id, directory, peer, client }, all) => [
    'etcd',
    ...Object.entries({
      name: id,
      'data-dir': directory,
      'listen-client-urls': `http://${client}`,
      'advertise-client-urls': `http://${client}`,
      'listen-peer-urls': `http://${peer}`,
      'initial-advertise-peer-urls': `http://${peer}`,
      'initial-cluster': all.map((each) => `${each.id}=http://${each.peer}`).join(','),
      'heartbeat-interval': timing.heartbeatMs,
      'election-timeout': timing.electionMs,
      'snapshot-count': snapshotEntries,
      logger: 'zap',
      'log-level': 'warn',
    }).map(([option, value]) => `--${option}=${value}`),
  ],
  environment: () => ({}),
  status: { method: 'POST', path: '/v3/maintenance/status', body: {} },
  isLeader: (status) => {
    const { header, leader } = JSON.parse(status) as { header: { member_id: string }; leader?: string };
    return header.member_id === leader;
  },
  put: (key, value) => ({
    method: 'POST',
    path: '/v3/kv/put',
    body: { key: base64(key), value: base64(value) },
  }),
  get: (key) => ({ method: 'POST', path: '/v3/kv/range', body: { key: base64(key) } }),
};
