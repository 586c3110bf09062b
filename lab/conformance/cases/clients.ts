/** Responses to client writes, and exactly-once semantics (Raft §8, thesis §6.3). */
import type { ClientOutcome } from '../../run/client/outcome.ts';
import type { Call } from '../../formats/history/rpc.ts';
import { prematureWaitMs } from '../harness/actions.ts';
import { carriesEntries, isAppend } from '../harness/calls.ts';
import type { FakeLog } from '../harness/fake-log.ts';
import { allDelivered, onlyAppendsTo } from '../harness/delivery.ts';
import * as must from '../harness/must.ts';
import { completes, violation, Inconclusive } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import { describeOutcome } from '../harness/client.ts';
import type { Harness } from '../harness/harness.ts';

/**
 * Elects the node and starts a write that reaches only n2. The acknowledgement from n2 is held back. Returns
 * the unfinished write.
 */
async function loseLeadership(harness: Harness): Promise<{ readonly write: Promise<ClientOutcome> }> {
  await harness.electNodeAndCommit();
  harness.peers.deliveryFilter = (to, call) =>
    !carriesEntries(call) ? 'delivered' : to === 'n2' ? 'held' : 'lost';
  const write = harness.client.write('x', 'one');
  await harness.peers.waitForRpc(
    'n1 sends the write to n2',
    (call, to) => to === 'n2' && carriesEntries(call),
  );
  return { write };
}

/**
 * Lets the node replicate several writes to n3 alone. Then n2, which is elected without n3, overwrites them at
 * the node with an entry that it never commits. Returns the log of n3, whose commands the node itself created.
 * A replayed command would not do: a node may take it for its own, and no real peer could have it.
 */
async function leaveEntriesAtN3(harness: Harness): Promise<FakeLog> {
  await harness.electNodeAndCommit();
  const committed = harness.peers.latestLog.copy();
  harness.peers.deliveryFilter = onlyAppendsTo('n3');
  const values = ['one', 'two', 'three', 'four'];
  for (const value of values) void harness.client.write('x', value);
  await harness.time.until('n1 sends four writes to n3', () =>
    harness.peers.has('n3', committed.last.index + values.length),
  );
  const log = harness.peers.follower('n3').log.copy();
  const next = harness.lead('n2', committed);
  next.appendLocally(harness.replayed.replay(next.term, 'y', 'two'));
  await next.replicate();
  return log;
}

export const clients: CaseDefinitions = {
  'no-is-never': {
    part: 'replication',
    rule: 'no-means-never',
    source: 'contract, outcomes',
    says: 'A leader does not report a write as failed if another node has its entry and could still commit it.',
    reports: ['RedisLabs/redisraft#23, 2020', 'databendlabs/openraft#2095, 2026'],
    async run(harness) {
      const { write } = await loseLeadership(harness);
      // n2 has the write, so as leader it will commit it.
      const next = harness.lead('n2', harness.peers.latestLog);
      await next.send(next.lastIndex);
      const outcome = await write;
      if (outcome.type === 'fail')
        throw violation(
          { outcome },
          '"maybe", because the new leader n2 has the write in its log',
          `n1 responded with ${outcome.error}, which guarantees that the write never takes effect`,
          { proves: 'no-means-never' },
        );
    },
  },
  'replaced-write-not-acknowledged': {
    part: 'replication',
    rule: 'answered-when-committed',
    source: 'Raft §5.3, §8',
    says: 'A write is not acknowledged if a new leader overwrote its entry.',
    reports: ['kurrent-io/KurrentDB#3472, 2022'],
    async run(harness) {
      const log = await leaveEntriesAtN3(harness);
      harness.peers.deliveryFilter = onlyAppendsTo();
      await harness.electNode();
      const since = harness.peers.received.length;
      const end = harness.peers.latestLog.last.index;
      const write = harness.client.write('x', 'replaced');
      const isNew = (call: Call): boolean =>
        isAppend(call) &&
        call.entries.some(({ command = null }, at) => command !== null && call.prevLogIndex + at >= end);
      // A leader that waits for an earlier acknowledgement has appended the write without sending it.
      await completes(
        harness.peers.waitForRpc('n1 sends the write', isNew, { since, withinMs: prematureWaitMs }),
      );
      // The entry with which n3 commits its log in its own term has not reached the node yet.
      await harness.lead('n3', log).commit();
      must.notAcknowledge(await write, 'although a different entry was committed at its index');
    },
  },
  'repeated-request-once': {
    part: 'exactly-once',
    rule: 'retries-once',
    source: 'Raft §8, thesis §6.3',
    says: 'A request that a client retries takes effect only once.',
    reports: ['rabbitmq/khepri#250, 2024'],
    needs: ['idempotency'],
    async run(harness) {
      await harness.electNodeAndCommit();
      await harness.commit('x', 'once', 'c1/1');
      await harness.commit('x', 'two');
      await harness.commit('y', 'other', 'c2/1');
      await harness.commit('x', 'once', 'c1/1');
      await must.readValue(
        harness,
        'x',
        'two',
        'because the retried write of "once" had already taken effect',
        { retried: 'once' },
      );
    },
  },
  'late-request-without-effect': {
    part: 'exactly-once',
    rule: 'retries-once',
    source: 'contract, exactly once',
    says: 'A duplicate request has no effect, even if it arrives after a later request of the same client.',
    reports: ['atomix/atomix#1044, 2019'],
    needs: ['idempotency'],
    async run(harness) {
      await harness.electNodeAndCommit();
      await harness.commit('x', 'once', 'c1/1');
      await harness.commit('x', 'two', 'c1/2');
      await harness.client.write('x', 'once', 'c1/1');
      await must.readValue(harness, 'x', 'two', 'because the duplicate of request c1/1 arrived after c1/2', {
        retried: 'once',
      });
      await harness.commit('x', 'three');
      await harness.commit('x', 'two', 'c1/2');
      await must.readValue(harness, 'x', 'three', 'because request c1/2 had already taken effect', {
        retried: 'two',
      });
    },
  },
  'repeated-request-same-answer': {
    part: 'exactly-once',
    rule: 'retries-once',
    source: 'contract, exactly once',
    says: 'A retried compare-and-set returns its original result.',
    needs: ['idempotency'],
    async run(harness) {
      await harness.electNodeAndCommit();
      const swap = async (from: string | null, request: string) => {
        const outcome = await harness.client.swap('x', from, 'one', request);
        if (outcome.type !== 'ok' || outcome.answer.f !== 'cas')
          throw new Inconclusive('n1 serves a compare-and-set', describeOutcome(outcome));
        return { outcome, swapped: outcome.answer.value.swapped };
      };
      for (const [from, request, next] of [
        [null, 'c1/1', 'two'],
        ['three', 'c2/1', 'three'],
      ] as const) {
        const { outcome: firstOutcome, swapped: first } = await swap(from, request);
        await harness.commit('x', next);
        const { outcome, swapped: again } = await swap(from, request);
        if (again !== first)
          throw violation(
            { outcome },
            `"swapped": ${first}, as in the first response`,
            `n1 returned "swapped": ${again}`,
            { proves: 'retries-once', because: [firstOutcome] },
          );
      }
    },
  },
  'sessions-are-replicated': {
    part: 'exactly-once',
    rule: 'retries-once',
    says: 'If a client retries a request that the previous leader committed, the new leader does not execute the request again.',
    reports: ['CurvineIO/curvine#676, 2026'],
    needs: ['idempotency'],
    async run(harness) {
      await harness.lead('n2').writeOnce().write('x', 'two').replicateCommitted();
      await harness.electNodeAndCommit();
      await harness.commit('x', 'once', 'c1/1');
      await must.readValue(
        harness,
        'x',
        'two',
        'because the previous leader n2 had committed the write of "once"',
        { retried: 'once' },
      );
    },
  },
  'repeated-request-answered-by-next-leader': {
    part: 'exactly-once',
    rule: 'leader-serves',
    source: 'thesis §6.3',
    says: 'A new leader responds to a retried request whose first attempt is still uncommitted in the leader’s log.',
    reports: ['atomix/atomix#466, 2018'],
    needs: ['idempotency'],
    async run(harness) {
      await harness.lead('n2').writeOnce().replicate();
      harness.peers.deliveryFilter = onlyAppendsTo();
      await harness.electNode();
      const firstWrite = harness.client.write('x', 'once', 'c1/1');
      await harness.time.wait(harness.heartbeatMs);
      harness.peers.deliveryFilter = allDelivered;
      await firstWrite;
      await must.acknowledgeWrite(harness, 'because it has replaced n2 as the leader', 'c1/1');
    },
  },
  'repeated-entry-applied-once': {
    part: 'exactly-once',
    rule: 'retries-once',
    says: 'A request that appears twice in the log is applied only once.',
    reports: ['CurvineIO/curvine#676, 2026'],
    needs: ['idempotency'],
    async run(harness) {
      await harness.lead('n2').writeOnce().write('x', 'two').writeOnce().replicateCommitted();
      await harness.electNodeAndCommit();
      await must.readValue(harness, 'x', 'two', 'because the duplicate entry of a request has no effect', {
        retried: 'once',
      });
    },
  },
};
