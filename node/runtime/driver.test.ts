import { expect, test } from '@jest/globals';
import { InvariantViolation } from '../core/assert.ts';
import { votersOnly } from '../core/configuration.ts';
import { Raft } from '../core/raft.ts';
import { raftRules } from '../core/rules.ts';
import type { Message } from '../core/messages.ts';
import { Registers } from '../registers/registers.ts';
import { Driver } from './driver.ts';
import { Requests } from './requests.ts';

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/**
 * Returns a follower that records its actions. Its disk writes stay pending until the test calls their
 * callbacks in `writes`.
 */
function follower() {
  const actions: string[] = [];
  const failures: unknown[] = [];
  const writes: (() => void)[] = [];
  const raft = new Raft({
    id: 'n1',
    incarnation: 1,
    timing: { heartbeatTicks: 1, electionTicksMin: 10, electionTicksMax: 20, catchUpTicks: 100 },
    keptEntries: 100,
    recovered: {
      hardState: { term: 0, votedFor: null, commit: 0 },
      base: { index: 0, term: 0 },
      entries: [],
      configuration: votersOnly(['n1', 'n2', 'n3']),
      snapshot: null,
    },
    rules: raftRules,
    random: () => 0,
  });
  const requests = new Requests({
    incarnation: 1,
    acknowledgeAt: 'applied',
    atDeadline: 'maybe',
    nowMs: () => 0,
    propose: (request, command) => driver.step({ kind: 'propose', request, command }),
    read: (request) => driver.step({ kind: 'read', request }),
    role: () => 'alone',
  });
  const driver = new Driver({
    raft,
    registers: new Registers(),
    log: {
      append: (_write, done) => {
        actions.push('writes');
        writes.push(done);
      },
      saveSnapshot: () => Promise.resolve(),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    },
    requests,
    transport: {
      send: (to, messages) => {
        actions.push(...messages.map(({ kind }) => `${kind} to ${to}`));
        return true;
      },
    },
    nowMs: () => 0,
    nextTurn: setImmediate,
    snapshotEntries: 100,
    onChange: () => undefined,
    onSnapshotFailure: () => undefined,
    onFailure: (error) => failures.push(error),
  });
  const receive = (from: string, message: Message): void => driver.step({ kind: 'message', from, message });
  return { driver, receive, actions, failures, writes };
}

const append = (commit: number): Message => ({
  kind: 'append',
  term: 1,
  previous: { index: 0, term: 0 },
  entries: [{ index: 1, term: 1, payload: { kind: 'no-op' } }],
  commit,
});

test('stops all work after an invariant violation, including messages that were waiting for a write', async () => {
  const healthy = follower();
  const broken = follower();
  for (const { receive, actions, writes } of [healthy, broken]) {
    receive('n2', append(0));
    await turn();
    expect(actions).toEqual(['writes']);
    expect(writes).toHaveLength(1);
  }
  // n3 claims to be a second leader of the same term, which violates election safety.
  broken.receive('n3', append(0));
  expect(broken.failures).toEqual([expect.any(InvariantViolation)]);
  for (const { driver, receive, writes } of [healthy, broken]) {
    for (const done of writes.splice(0)) done();
    receive('n2', append(1));
    driver.step({ kind: 'tick', missed: 0 });
    driver.askForSnapshot();
    await turn();
  }
  expect(healthy.actions).toEqual(expect.arrayContaining(['writes', 'append-ack to n2']));
  expect(healthy.failures).toEqual([]);
  expect(broken.actions).toEqual(['writes']);
  expect(broken.failures).toHaveLength(1);
});
