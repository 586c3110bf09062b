/** Tests the fake TCP peers against a stub node. */
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { afterEach, expect, test } from '@jest/globals';
import type { PeerEvents } from './peer-simulator.ts';
import { openTcpPeers } from './tcp-peers.ts';

const opened: (() => void)[] = [];
afterEach(() => opened.splice(0).forEach((close) => close()));

const callIn = (line: string) => JSON.parse(line) as { id: number; term: number };
const addressOf = (server: Server): string => `127.0.0.1:${(server.address() as AddressInfo).port}`;

/** Starts a server that calls `respond` for each line, and returns its address. */
async function listen(respond: (line: string, socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => {
    opened.push(() => socket.destroy());
    createInterface({ input: socket }).on('line', (line) => respond(line, socket));
  });
  opened.push(() => server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return addressOf(server);
}

async function freeAddress() {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = addressOf(server);
  await new Promise((resolve) => server.close(resolve));
  return address;
}

const events = { onCall: () => undefined, onBadLine: () => undefined };

test('matches responses to their RPCs in any order', async () => {
  const waiting: string[] = [];
  const node = await listen((line, socket) => {
    waiting.unshift(JSON.stringify({ re: callIn(line).id, term: callIn(line).term, voteGranted: true }));
    if (waiting.length === 2) socket.write(`${waiting.join('\n')}\n`);
  });
  await using peers = await openTcpPeers(
    { peers: new Map([['n2', await freeAddress()]]), name: 'n1', node },
    events,
  );
  const sendRpc = (term: number) =>
    peers.call('n2', { type: 'RequestVote', term, lastLogIndex: 0, lastLogTerm: 0 });
  const responses = await Promise.all([sendRpc(5), sendRpc(6)]);
  expect(responses.map((response) => response?.term)).toEqual([5, 6]);
});

test('resolves pending RPCs without a response when the connection closes, and reconnects for the next', async () => {
  let calls = 0;
  const node = await listen((line, socket) => {
    calls += 1;
    if (calls === 1) socket.destroy();
    else socket.write(`${JSON.stringify({ re: callIn(line).id, term: 1 })}\n`);
  });
  await using peers = await openTcpPeers(
    { peers: new Map([['n2', await freeAddress()]]), name: 'n1', node },
    events,
  );
  expect(await peers.call('n2', { type: 'TimeoutNow', term: 1 })).toBeUndefined();
  expect(await peers.call('n2', { type: 'TimeoutNow', term: 1 })).toMatchObject({ term: 1 });
});

test('responds to an RPC from the node, and reports an invalid line', async () => {
  const address = await freeAddress();
  const problem = Promise.withResolvers<string>();
  const listening: PeerEvents = {
    onCall: (to, call, respond) => {
      expect(to).toBe('n2');
      respond({ term: call.term, success: false });
    },
    onBadLine: (_to, text) => problem.resolve(text),
  };
  await using peers = await openTcpPeers(
    { peers: new Map([['n2', address]]), name: 'n1', node: address },
    listening,
  );
  expect(peers).toBeDefined();
  const [host, port] = address.split(':');
  const socket = connect({ host, port: Number(port) });
  opened.push(() => socket.destroy());
  const lines = createInterface({ input: socket })[Symbol.asyncIterator]();
  const append = {
    type: 'AppendEntries',
    id: 7,
    from: 'n1',
    term: 3,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
  };
  socket.write(`${JSON.stringify({ ...append, leaderCommit: 0 })}\n`);
  expect(JSON.parse(String((await lines.next()).value))).toEqual({ re: 7, term: 3, success: false });
  socket.write(`${JSON.stringify(append)}\n`);
  expect(await problem.promise).toContain('leaderCommit');
});
