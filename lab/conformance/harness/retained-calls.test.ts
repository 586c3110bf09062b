import { expect, test } from '@jest/globals';
import type { PeerEvents } from '../../adapters/peers/peer-simulator.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { AppendEntries, Call } from '../../formats/history/rpc.ts';
import { runCasesInVirtualTime } from '../../sim/conformance.ts';
import { RetainedCalls, tooMuchTraffic } from './retained-calls.ts';
import type { TestCase } from './test-case.ts';

const mebibyte = 'x'.repeat(2 ** 20);
const append = (command: string): AppendEntries => ({
  type: 'AppendEntries',
  term: 1,
  prevLogIndex: 0,
  prevLogTerm: 0,
  leaderCommit: 0,
  entries: [{ term: 1, command }],
});
const chunk = (data: string): Call => ({
  type: 'InstallSnapshot',
  term: 1,
  lastIncludedIndex: 9,
  lastIncludedTerm: 1,
  offset: 0,
  done: true,
  data,
});

test('a resent entry is kept once, and a changed one stays changed', () => {
  const retained = new RetainedCalls();
  const [first, second, third] = ['a', 'a', 'b'].map(
    (command) => retained.add(append(command)) as AppendEntries,
  );
  expect(second?.entries[0]).toBe(first?.entries[0]);
  expect(third).toEqual(append('b'));
});

test.each([append, chunk])('only new payloads count towards the limit: %p', (callWith) => {
  const countKept = (payload: (at: number) => string): number => {
    const retained = new RetainedCalls();
    return Array.from({ length: 200 }).filter((_, at) => retained.add(callWith(payload(at)))).length;
  };
  expect(countKept(() => mebibyte)).toBe(200);
  expect(countKept((at) => mebibyte.slice(at))).toBe(128);
});

test('a test case is skipped, with the reason, if the node exceeds the limit', async () => {
  let send: ((call: Call) => void) | undefined;
  const wrapCluster = (cluster: Cluster): Cluster => {
    const playPeers = cluster.playPeers?.bind(cluster);
    return Object.assign(cluster, {
      playPeers(node: string, events: PeerEvents) {
        send = (call) => events.onCall('n2', call, () => undefined);
        return playPeers?.(node, events);
      },
    });
  };
  const run: TestCase['run'] = async ({ time }) => {
    for (let sent = 0; sent < 200; sent += 1) send?.({ type: 'ReadIndex', term: 1, padding: mebibyte });
    await time.wait(1);
  };
  const cases = [{ name: 'scripted', rule: 'takes-entries', source: 'Raft §5', says: '', run } as const];
  expect(await runCasesInVirtualTime({ seed: 1, cases, wrapCluster })).toMatchObject([
    { outcome: 'skipped', ...tooMuchTraffic },
  ]);
});
