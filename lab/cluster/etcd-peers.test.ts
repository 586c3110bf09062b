import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import type { Call } from '../formats/history/rpc.ts';
import { writeMessage } from './protocols/etcd/raftpb.ts';
import { openEtcdPeers } from './etcd-peers.ts';

const appResp = 4;

/** The peer n2 of a member that takes every message, and says only what the test makes it say. */
async function played() {
  const stream = Promise.withResolvers<ServerResponse>();
  const member = createServer((asked, answer) => {
    if (asked.method === 'GET') stream.resolve(answer);
    else asked.resume().once('end', () => answer.writeHead(204).end());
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

test('a call that is repeated gets the answer, also if the member has left the first one without', async () => {
  await using peer = await played();
  const place = { term: 5, prevLogIndex: 3, prevLogTerm: 5, leaderCommit: 0 };
  const append = (): Call => ({ type: 'AppendEntries', ...place, entries: [{ term: 5, command: null }] });
  const first = peer.call(append());
  const repeated = peer.call(append());
  peer.acknowledge(4);
  expect(await first).toEqual({ term: 5, success: true, matchIndex: 4 });
  expect(await Promise.race([repeated, new Promise(setImmediate)])).toEqual(await first);
});

test('the order to lead has no answer, since the member gives none', async () => {
  await using peer = await played();
  expect(await peer.call({ type: 'TimeoutNow', term: 5 })).toBeUndefined();
});
