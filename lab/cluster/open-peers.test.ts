/** The lab plays both ends, over real connections: one side calls as n2, the other one answers as n1. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { Answer, Call } from '../formats/history/rpc.ts';
import { reservePorts } from './process/ports.ts';
import type { PeerEvents } from './played-peers.ts';
import type { KnownWire } from './protocols/wire-for.ts';
import { openPeers } from './open-peers.ts';

const vote: Call = { type: 'RequestVote', term: 3, lastLogIndex: 2, lastLogTerm: 1, transfer: false };
const granted: Answer = { term: 3, voteGranted: true };

async function ask(wire: KnownWire, onCall: PeerEvents['onCall'], call: Call = vote) {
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
    return openPeers(wire, addresses, events, cluster);
  };
  await using _answering = await open('n1', 'n2');
  await using calling = await open('n2', 'n1');
  return await calling.call('n2', call);
}

test('a call is answered, also on a port whose connections begin with a byte for their protocol', async () => {
  expect(
    await ask({ library: 'hashicorp-raft', firstByte: 1 }, (_to, _call, answer) => answer(granted)),
  ).toEqual(granted);
});

test('a lost message ends its connection, since the next answer would be taken for its own', async () => {
  expect(await ask('hashicorp-raft', (_to, _call, _answer, lose) => lose?.())).toBeUndefined();
});

test('connections can be encrypted', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-lab-tls-'));
  const [cert, key] = [join(folder, 'cert'), join(folder, 'key')];
  const form = ['-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=n1'];
  execFileSync('openssl', ['req', ...form, '-keyout', key, '-out', cert], { stdio: 'ignore' });
  const tls = { cert: readFileSync(cert), key: readFileSync(key) };
  rmSync(folder, { recursive: true });
  expect(await ask({ library: 'hashicorp-raft', tls }, (_to, _call, answer) => answer(granted))).toEqual(
    granted,
  );
});

test('a service with an API of its own can speak the calls of docs/rpc.md', async () => {
  expect(await ask('rpc', (_to, _call, answer) => answer(granted))).toMatchObject(granted);
});

test('members of etcd ask each other for a stream, and answer on it', async () => {
  expect(await ask('etcd', (_to, _call, answer) => answer(granted))).toEqual(granted);
});

test.each(['etcd', 'hashicorp-raft'] as const)('a snapshot of %s comes whole', async (wire) => {
  const heard: Call[] = [];
  const snapshot = { type: 'InstallSnapshot', term: 3, lastIncludedIndex: 9, lastIncludedTerm: 2 } as const;
  const whole: Call = {
    ...snapshot,
    offset: 0,
    done: true,
    data: 'state\xff',
    confState: '\x08\x01',
    state: 'v2',
  };
  const answer = await ask(
    wire,
    (_to, call, give) => {
      heard.push(call);
      give({ term: 3 });
    },
    whole,
  );
  expect(answer).toEqual({ term: 3 });
  expect(heard).toMatchObject([{ ...snapshot, data: 'state\xff', done: true }]);
});
