import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, test } from '@jest/globals';
import type { Call } from '../../formats/history/rpc.ts';
import { frameOf } from '../protocols/etcd/framings.ts';
import { types } from '../protocols/etcd/messages.ts';
import { readMessage, writeMessage, type RaftpbMessage } from '../protocols/etcd/raftpb.ts';
import { openEtcdPeers } from './etcd-peers.ts';

/**
 * Starts a stub of the etcd member n1, and returns a fake peer n2 that is connected to it. The stub accepts
 * every message, and responds only when the test calls `acknowledge`.
 */
async function openFakePeer() {
  const stream = Promise.withResolvers<ServerResponse>();
  const posted = Promise.withResolvers<RaftpbMessage>();
  const member = createServer((request, response) => {
    if (request.method === 'GET') stream.resolve(response);
    else
      void buffer(request).then(
        (body) => {
          posted.resolve(readMessage(body));
          response.writeHead(204).end();
        },
        () => undefined,
      );
  });
  await once(member.listen(0, '127.0.0.1'), 'listening');
  const node = `127.0.0.1:${(member.address() as AddressInfo).port}`;
  const voters = ['n1', 'n2'];
  const peers = await openEtcdPeers(
    { name: 'n1', node, peers: new Map([['n2', '127.0.0.1:0']]) },
    { onCall: () => undefined, onBadLine: () => undefined },
    { voters, names: new Map(voters.map((name) => [name, `${name}:7000`])), token: 't' },
  );
  const toPeer = await stream.promise;
  const send = (message: Partial<RaftpbMessage>) =>
    toPeer.write(frameOf(writeMessage({ from: '1', to: '2', ...message })));
  return {
    call: (call: Call) => peers.call('n2', call),
    send,
    acknowledge: (index: number) => send({ type: types.appResp, term: 5, index }),
    firstReceived: posted.promise,
    async [Symbol.asyncDispose]() {
      await peers[Symbol.asyncDispose]();
      member.closeAllConnections();
      member.close();
    },
  };
}

test('one response resolves both an RPC and its retransmission', async () => {
  await using peer = await openFakePeer();
  const position = { term: 5, prevLogIndex: 3, prevLogTerm: 5, leaderCommit: 0 };
  const append = (): Call => ({ type: 'AppendEntries', ...position, entries: [{ term: 5, command: null }] });
  const first = peer.call(append());
  const repeated = peer.call(append());
  peer.acknowledge(4);
  expect(await first).toEqual({ term: 5, success: true, matchIndex: 4 });
  expect(await Promise.race([repeated, new Promise(setImmediate)])).toEqual(await first);
});

test('TimeoutNow resolves without a response, because etcd sends none', async () => {
  await using peer = await openFakePeer();
  expect(await peer.call({ type: 'TimeoutNow', term: 5 })).toBeUndefined();
});

test('a member that becomes leader gets back the proposal with its client URL, but no write', async () => {
  await using peer = await openFakePeer();
  const entriesWith = (text: string) => [{ type: 0, term: 0, index: 0, data: Buffer.from(text) }];
  const publication = { type: types.prop, entries: entriesWith('{"clientURLs":["http://n1:2379"]}') };
  peer.send(publication);
  peer.send({ type: types.prop, entries: entriesWith('x one') });
  peer.send({ type: types.app, term: 6 });
  expect(await peer.firstReceived).toMatchObject(publication);
});

test('an RPC that the member has dropped does not take the response to a later one', async () => {
  await using peer = await openFakePeer();
  const entry = { term: 5, command: null };
  const append = {
    type: 'AppendEntries',
    term: 5,
    prevLogIndex: 3,
    prevLogTerm: 5,
    leaderCommit: 0,
  } as const;
  const dropped = peer.call({ ...append, entries: [entry] }).then(() => 'dropped');
  const later = peer.call({ ...append, entries: [entry, entry] });
  peer.acknowledge(5);
  expect(await Promise.race([dropped, later])).toEqual({ term: 5, success: true, matchIndex: 5 });
});
