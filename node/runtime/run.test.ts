/**
 * Provokes an invariant violation in a real node: two fake peers both claim to be leader in the same term.
 */
import { expect, test } from '@jest/globals';
import type { Heartbeat } from '../core/messages.ts';
import { clusterToken, waitForExit, TestCluster, until } from '../testing/processes.ts';
import { openTcpPeers } from '../transport/tcp-peers.ts';

const term = 99;

const heartbeat: Heartbeat = { kind: 'heartbeat', term, round: 1, commit: 0, sent: { index: 0, term: 0 } };

test('exits with a status dump on an invariant violation, and keeps its term after a restart', async () => {
  await using cluster = await TestCluster.start(3, { voters: ['n1'] });
  await cluster.write('n1', 'x', 'before');
  const child = cluster.process('n1');
  const fakeLeader = async (id: string, incarnation: number) => {
    const peer = await openTcpPeers({
      id,
      incarnation,
      token: clusterToken,
      listen: cluster.peerAddress(id),
      peers: new Map([['n1', cluster.peerAddress('n1')]]),
      events: { onMessages: () => undefined, onPeerRestarted: () => undefined },
      note: () => undefined,
    });
    return {
      claim: () => peer.send('n1', [heartbeat]),
      [Symbol.asyncDispose]: () => peer[Symbol.asyncDispose](),
    };
  };
  await using n2 = await fakeLeader('n2', 2);
  await using n3 = await fakeLeader('n3', 3);

  // The node accepts the first leader and keeps running.
  await until('n1 follows n2', async () => {
    n2.claim();
    return (await cluster.status('n1'))?.leader === 'n2';
  });
  expect(child.exitCode).toBeNull();

  await until('n1 exits', () => {
    n3.claim();
    return Promise.resolve(child.exitCode !== null);
  });
  expect(await waitForExit(child)).toBe(1);
  const dump = cluster
    .output('n1')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Readonly<Record<string, unknown>>)
    .at(-1);
  expect(dump).toMatchObject({
    msg: expect.stringMatching(new RegExp(`${term}.*n2.*n3`)) as unknown,
    err: { type: 'InvariantViolation', property: 'election-safety' },
    status: { id: 'n1', role: 'follower', term, leader: 'n2', commitIndex: expect.any(Number) as unknown },
  });
  expect((await cluster.try('n1', 'GET', '/status')).status).toBe(0);

  await n2[Symbol.asyncDispose]();
  await n3[Symbol.asyncDispose]();
  await cluster.start('n1');
  expect((await cluster.status('n1'))?.term).toBeGreaterThanOrEqual(term);
  expect(await cluster.read('n1', 'x')).toBe('before');
});
