/** Connects two fake peers over real sockets: n2 sends an RPC, and n1 responds. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';
import { reservePorts } from '../../hosts/process/ports.ts';
import type { PeerEvents } from './peer-simulator.ts';
import { hashicorpRaft } from '../protocols/hashicorp-raft/hashicorp-raft.ts';
import type { KnownProtocol } from '../protocols/known-protocols.ts';
import { openPeers } from './open-peers.ts';

const vote: Call = { type: 'RequestVote', term: 3, lastLogIndex: 2, lastLogTerm: 1, transfer: false };
const granted: RpcResponse = { term: 3, voteGranted: true };

const tls = selfSignedCertificate();

function selfSignedCertificate() {
  const folder = mkdtempSync(join(tmpdir(), 'raft-lab-tls-'));
  const [cert, key] = [join(folder, 'cert'), join(folder, 'key')];
  const form = ['-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=n1'];
  execFileSync('openssl', ['req', ...form, '-keyout', key, '-out', cert], { stdio: 'ignore' });
  const certificate = { cert: readFileSync(cert), key: readFileSync(key) };
  rmSync(folder, { recursive: true });
  return certificate;
}

async function sendRpc(protocol: KnownProtocol, onCall: PeerEvents['onCall'], call: Call = vote) {
  using ports = await reservePorts(2, undefined, Math.random);
  const [first, second] = [`127.0.0.1:${ports.first}`, `127.0.0.1:${ports.first + 1}`];
  const events = { onCall, onBadLine: (_: string, problem: string) => expect(problem).toBe('') };
  const names = new Map([
    ['n1', first],
    ['n2', second],
  ]);
  const cluster = { voters: ['n1', 'n2'], names, token: 'secret' };
  const open = (peer: string, name: string) => {
    const addresses = { peers: new Map([[peer, names.get(peer) ?? '']]), name, node: names.get(name) ?? '' };
    return openPeers(protocol, addresses, events, cluster);
  };
  await using _responder = await open('n1', 'n2');
  await using calling = await open('n2', 'n1');
  return await calling.call('n2', call);
}

test('an RPC gets its response on a port whose connections start with a protocol byte', async () => {
  expect(
    await sendRpc({ library: 'hashicorp-raft', firstByte: 1 }, (_to, _call, respond) => respond(granted)),
  ).toEqual(granted);
});

test('a lost message closes the connection if responses are matched by order', async () => {
  expect(await sendRpc('hashicorp-raft', (_to, _call, _respond, lose) => lose?.())).toBeUndefined();
});

test.each([undefined, 3])(
  'connections can be encrypted, with the byte %s before TLS',
  async (byteBeforeTls) => {
    const protocol = { library: 'hashicorp-raft', tls, byteBeforeTls, firstByte: 1 } as const;
    expect(await sendRpc(protocol, (_to, _call, respond) => respond(granted))).toEqual(granted);
  },
);

/** Opens the fake peer n2 of a mock node n1, which passes its connections to `accept`. */
async function withMockNode(protocol: KnownProtocol, accept: (socket: Socket) => void = () => undefined) {
  await using resources = new AsyncDisposableStack();
  const { first: port } = resources.use(await reservePorts(2));
  await once(resources.use(createServer(accept)).listen(port, '127.0.0.1'), 'listening');
  const problems: string[] = [];
  const addresses = {
    peers: new Map([['n2', `127.0.0.1:${port + 1}`]]),
    name: 'n1',
    node: `127.0.0.1:${port}`,
  };
  const events = {
    onCall: () => undefined,
    onBadLine: (_: string, problem: string) => problems.push(problem),
  };
  const peers = resources.use(
    await openPeers(protocol, addresses, events, { voters: [], names: new Map(), token: '' }),
  );
  const opened = resources.move();
  return { peers, problems, peerPort: port + 1, [Symbol.asyncDispose]: () => opened.disposeAsync() };
}

test('the byte before TLS is not encrypted', async () => {
  let received = Buffer.of();
  await using mock = await withMockNode({ library: 'hashicorp-raft', tls, byteBeforeTls: 3 }, (socket) =>
    socket.on('data', (bytes: Buffer) => {
      received = Buffer.concat([received, bytes]);
      if (received.length > 1) socket.destroy();
    }),
  );
  await mock.peers.call('n2', vote);
  const tlsHandshake = 22;
  expect([...received.subarray(0, 2)]).toEqual([3, tlsHandshake]);
});

test.each([{ firstByte: 1 }, { tls, byteBeforeTls: 3 }])(
  'a fake peer closes a connection for another protocol, and reports no problem (%#)',
  async (options) => {
    await using mock = await withMockNode({ library: 'hashicorp-raft', ...options });
    const socket = connect(mock.peerPort, '127.0.0.1').on('error', () => undefined);
    socket.write(Buffer.of(2, 9, 0, 0));
    await new Promise((resolve) => socket.once('close', resolve));
    expect(mock.problems).toEqual([]);
  },
);

test('the RPCs after a compressed snapshot use a new connection, and stay in order', async () => {
  const library = { library: 'hashicorp-raft' } as const;
  const connections: string[][] = [];
  await using mock = await withMockNode(library, (socket) => {
    const codec = hashicorpRaft(new Map(), library).open({ from: 'n2', to: 'n1' });
    const types: string[] = [];
    connections.push(types);
    socket.on('error', () => undefined);
    socket.on('data', (bytes: Buffer) => {
      for (const { id, call } of codec.readCalls(bytes)) {
        types.push(call.type);
        socket.write(codec.writeResponse(id, granted));
      }
    });
  });
  const snapshot: Call = {
    type: 'InstallSnapshot',
    term: 3,
    lastIncludedIndex: 9,
    lastIncludedTerm: 2,
    offset: 0,
    done: true,
    data: gzipSync(Buffer.alloc(999)).toString('latin1'),
    uncompressedSize: 999,
  };
  const calls: Call[] = [snapshot, vote, { type: 'TimeoutNow', term: 3 }];
  await Promise.all(calls.map((call) => mock.peers.call('n2', call)));
  expect(connections).toEqual([['InstallSnapshot'], ['RequestVote', 'TimeoutNow']]);
});

test('a system with its own client API can use the protocol of docs/reference/rpc.md', async () => {
  expect(await sendRpc('rpc', (_to, _call, respond) => respond(granted))).toMatchObject(granted);
});

test('etcd peers request a stream from each other and respond on it', async () => {
  expect(await sendRpc('etcd', (_to, _call, respond) => respond(granted))).toEqual(granted);
});

test.each(['etcd', 'hashicorp-raft'] as const)('a snapshot arrives intact with %s', async (protocol) => {
  const received: Call[] = [];
  const snapshot = { type: 'InstallSnapshot', term: 3, lastIncludedIndex: 9, lastIncludedTerm: 2 } as const;
  const whole: Call = {
    ...snapshot,
    offset: 0,
    done: true,
    data: 'state\xff',
    confState: '\x08\x01',
    state: 'v2',
  };
  const response = await sendRpc(
    protocol,
    (_to, call, give) => {
      received.push(call);
      give({ term: 3 });
    },
    whole,
  );
  expect(response).toEqual({ term: 3 });
  expect(received).toMatchObject([{ ...snapshot, data: 'state\xff', done: true }]);
});

test.each([
  ['the same snapshot', {}, ['ab']],
  ['another snapshot', { lastIncludedIndex: 8 }, []],
  ['another term', { term: 4 }, []],
])('a last chunk of %s completes only its own transfer', async (_, changes, expected) => {
  const library = { library: 'hashicorp-raft' } as const;
  const snapshots: string[] = [];
  await using mock = await withMockNode(library, (socket) => {
    const codec = hashicorpRaft(new Map(), library).open({ from: 'n2', to: 'n1' });
    socket.on('error', () => undefined);
    socket.on('data', (bytes: Buffer) => {
      for (const { id, call } of codec.readCalls(bytes)) {
        if (call.type === 'InstallSnapshot') snapshots.push(call.data);
        socket.write(codec.writeResponse(id, { term: call.term }));
      }
    });
  });
  const snapshot = { type: 'InstallSnapshot', term: 3, lastIncludedIndex: 9, lastIncludedTerm: 2 } as const;
  await mock.peers.call('n2', { ...snapshot, offset: 0, data: 'a', done: false });
  await mock.peers.call('n2', { ...snapshot, offset: 1, data: 'b', done: true, ...changes });
  expect(snapshots).toEqual(expected);
});
