import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import type { Call } from '../../formats/history/rpc.ts';
import { writeMessage } from '../protocols/etcd/raftpb.ts';
import { openEtcdPeers } from './etcd-peers.ts';

const appResp = 4;

/**
 * Starts a stub of the etcd member n1, and returns a fake peer n2 that is connected to it. The stub accepts
 * every message, and responds only when the test calls `acknowledge`.
 */
async function openFakePeer() {
  const stream = Promise.withResolvers<ServerResponse>();
  const member = createServer((request, response) => {
    if (request.method === 'GET') stream.resolve(response);
    else request.resume().once('end', () => response.writeHead(204).end());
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
  return {
    call: (call: Call) => peers.call('n2', call),
    acknowledge(index: number) {
      const message = writeMessage({ type: appResp, from: '1', to: '2', term: 5, index });
      const length = Buffer.alloc(8);
      length.writeBigUInt64BE(BigInt(message.length));
      toPeer.write(Buffer.concat([length, message]));
    },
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
