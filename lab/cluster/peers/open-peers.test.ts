/** Connects two fake peers over real sockets: n2 sends an RPC, and n1 responds. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';
import { reservePorts } from '../process/ports.ts';
import type { PeerEvents } from './peer-simulator.ts';
import type { KnownProtocol } from '../protocols/known-protocols.ts';
import { openPeers } from './open-peers.ts';

const vote: Call = { type: 'RequestVote', term: 3, lastLogIndex: 2, lastLogTerm: 1, transfer: false };
const granted: RpcResponse = { term: 3, voteGranted: true };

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

test('connections can be encrypted', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-lab-tls-'));
  const [cert, key] = [join(folder, 'cert'), join(folder, 'key')];
  const form = ['-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=n1'];
  execFileSync('openssl', ['req', ...form, '-keyout', key, '-out', cert], { stdio: 'ignore' });
  const tls = { cert: readFileSync(cert), key: readFileSync(key) };
  rmSync(folder, { recursive: true });
  expect(
    await sendRpc({ library: 'hashicorp-raft', tls }, (_to, _call, respond) => respond(granted)),
  ).toEqual(granted);
});

test('a system with its own client API can use the protocol of docs/rpc.md', async () => {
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
