import { expect, test } from '@jest/globals';
import type { Adapter, LaunchSettings } from '../../adapters/adapter.ts';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import { hostsOf, launchOf, settingsOf } from './launch.ts';

const options: ClusterOptions = {
  runId: 'r',
  source: { kind: 'command', argv: ['./node'] },
  nodes: ['n1', 'n2', 'n3'],
  voters: ['n1', 'n2'],
  logDirectory: '/tmp',
  env: { EXTRA: 'given', RAFT_ID: 'overridden' },
  heartbeatMs: 50,
  electionMs: [150, 300],
  snapshotEntries: 100,
  readyTimeoutMs: 10_000,
};

const addresses = {
  peers: new Map([
    ['n1', '127.0.0.1:20001'],
    ['n2', '127.0.1.2:20009'],
  ]),
  names: new Map([
    ['n1', 'n1:20008'],
    ['n2', 'n2:20009'],
  ]),
  members: ['n1', 'n2'],
  joins: false,
  listenPeer: '127.0.0.1:20001',
  listenClient: '127.0.0.1:20004',
  data: '/data/n1',
};
const settings = settingsOf('n1', options, 'a'.repeat(32), addresses);

test('a node gets the contract’s variables and the user’s, but not the lab’s internal ones', () => {
  const inherited = { PATH: '/bin', NODE_OPTIONS: '--inspect', JEST_WORKER_ID: '1', RAFT_LAB_X: 'y' };
  const { arguments: more, environment } = launchOf(options, settings, inherited);
  expect(more).toEqual([]);
  expect(environment).toEqual({
    PATH: '/bin',
    EXTRA: 'given',
    RAFT_ID: 'n1',
    RAFT_PEERS: 'n1=127.0.0.1:20001,n2=127.0.1.2:20009',
    RAFT_VOTERS: 'n1,n2',
    RAFT_LISTEN_PEER: '127.0.0.1:20001',
    RAFT_LISTEN_CLIENT: '127.0.0.1:20004',
    RAFT_DATA: '/data/n1',
    RAFT_HEARTBEAT_MS: '50',
    RAFT_ELECTION_MS: '150-300',
    RAFT_SNAPSHOT_ENTRIES: '100',
    RAFT_CLUSTER_TOKEN: 'a'.repeat(32),
    RAFT_TRACE: 'on',
  });
});

test('a node with an adapter gets the adapter’s arguments, and finds its peers by host name', () => {
  const launch = ({ id, names, joins }: LaunchSettings) => ({
    arguments: [id, names.get('n2') ?? '', String(joins)],
  });
  const adapter = { launch } as unknown as Adapter;
  const { arguments: more, environment } = launchOf({ ...options, adapter }, settings);
  expect(more).toEqual(['n1', 'n2:20009', 'false']);
  expect(environment).not.toHaveProperty('RAFT_PEERS');
  expect(hostsOf(addresses.peers)).toEqual([
    ['n1', '127.0.0.1'],
    ['n2', '127.0.1.2'],
  ]);
});

const environmentOf = (given: ClusterOptions) => launchOf(given, settings).environment;

test('sets RAFT_RPC only for fake peers, for message capture, or at the user’s request', () => {
  expect(environmentOf(options)).not.toHaveProperty('RAFT_RPC');
  expect(environmentOf({ ...options, alone: 'n1' }).RAFT_RPC).toBe('on');
  expect(environmentOf({ ...options, strikesMessages: true }).RAFT_RPC).toBe('on');
  expect(environmentOf({ ...options, env: { RAFT_RPC: 'on' } }).RAFT_RPC).toBe('on');
});

test('the user can turn tracing off', () => {
  const quiet = { ...options, env: { RAFT_TRACE: 'off' } };
  expect(environmentOf(quiet).RAFT_TRACE).toBe('off');
});
