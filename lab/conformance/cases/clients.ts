/** The answers to clients that write (Raft §8, thesis §6.3). */
import type { Outcome } from '../../run/client/outcome.ts';
import { carriesEntries } from '../harness/calls.ts';
import { allDelivered, onlyAppendsTo } from '../harness/delivery.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence, NotSetUp } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import { describeOutcome } from '../harness/client.ts';
import type { Harness } from '../harness/harness.ts';

/** The node leads, and a write is in its log and in that of n2, which was elected since. */
async function loseLeadership(
  harness: Harness,
): Promise<{ readonly write: Promise<Outcome>; readonly at: number }> {
  await harness.letLeadAndCommit();
  const at = harness.peers.latestLog.last.index;
  harness.peers.fate = (to, call) => (!carriesEntries(call) ? 'answered' : to === 'n2' ? 'held' : 'lost');
  const write = harness.client.write('x', 'one');
  await harness.peers.hear('n1 sends the write to n2', (call, to) => to === 'n2' && carriesEntries(call));
  return { write, at };
}

export const clients: CaseDefinitions = {
  'no-is-never': {
    rule: 'no-means-never',
    source: 'contract, outcomes',
    says: 'A write that another node has in its log is not answered with "no".',
    reports: ['RedisLabs/redisraft#23, 2020', 'databendlabs/openraft#2095, 2026'],
    async ask(harness) {
      const { write } = await loseLeadership(harness);
      // n2 has the write, and commits it with the others.
      const next = harness.lead('n2', harness.peers.latestLog);
      await next.send(next.lastIndex);
      const outcome = await write;
      if (outcome.type === 'fail')
        throw new RuleBreach(
          '"maybe", since n2 has the write in its log and now leads',
          `n1 answers ${outcome.error}, which says that the write never happens`,
        );
    },
  },
  'replaced-write-not-acknowledged': {
    rule: 'answered-when-committed',
    source: 'Raft §5.3, §8',
    says: 'A write whose entry was replaced by another is not acknowledged.',
    reports: ['kurrent-io/KurrentDB#3472, 2022'],
    async ask(harness) {
      const { write, at } = await loseLeadership(harness);
      const next = harness.lead('n3', harness.peers.latestLog.copy(at)).write('x', 'two');
      const responses = [
        await next.send(at, next.lastIndex, next.lastIndex),
        await next.send(next.lastIndex, next.lastIndex, next.lastIndex),
      ];
      must.notAcknowledge(await write, 'although another entry was committed in its place');
      if (!responses.some((response) => response?.success === true))
        throw noEvidence('n1 did not accept the entry that replaces the write');
    },
  },
  'repeated-request-once': {
    rule: 'retries-once',
    source: 'Raft §8, thesis §6.3',
    says: 'A request that a client sends again takes effect once.',
    reports: ['rabbitmq/khepri#250, 2024'],
    needs: ['idempotency'],
    async ask(harness) {
      await harness.letLeadAndCommit();
      await harness.commit('x', 'once', 'c1/1');
      await harness.commit('x', 'two');
      await harness.commit('y', 'other', 'c2/1');
      await harness.commit('x', 'once', 'c1/1');
      await must.hold(
        harness,
        'x',
        'two',
        'since the write of "once" came again and had taken effect before',
      );
    },
  },
  'late-request-without-effect': {
    rule: 'retries-once',
    source: 'contract, exactly once',
    says: 'A request that comes again after a later one of the same client has no effect.',
    reports: ['atomix/atomix#1044, 2019'],
    needs: ['idempotency'],
    async ask(harness) {
      await harness.letLeadAndCommit();
      await harness.commit('x', 'once', 'c1/1');
      await harness.commit('x', 'two', 'c1/2');
      await harness.client.write('x', 'once', 'c1/1');
      await must.hold(harness, 'x', 'two', 'since the request c1/1 came late, after c1/2');
      await harness.commit('x', 'three');
      await harness.commit('x', 'two', 'c1/2');
      await must.hold(harness, 'x', 'three', 'since the request c1/2 had taken effect before');
    },
  },
  'repeated-request-same-answer': {
    rule: 'retries-once',
    source: 'contract, exactly once',
    says: 'A compare-and-set that comes again gets its first answer.',
    needs: ['idempotency'],
    async ask(harness) {
      await harness.letLeadAndCommit();
      const swap = async (from: string | null, request: string): Promise<boolean> => {
        const outcome = await harness.client.swap('x', from, 'one', request);
        if (outcome.type !== 'ok' || outcome.answer.f !== 'cas')
          throw new NotSetUp('n1 answers a compare-and-set', describeOutcome(outcome));
        return outcome.answer.value.swapped;
      };
      for (const [from, request, next] of [
        [null, 'c1/1', 'two'],
        ['three', 'c2/1', 'three'],
      ] as const) {
        const first = await swap(from, request);
        await harness.commit('x', next);
        const again = await swap(from, request);
        if (again !== first)
          throw new RuleBreach(`"swapped": ${first}, as the first time`, `n1 answers "swapped": ${again}`);
      }
    },
  },
  'sessions-are-replicated': {
    rule: 'retries-once',
    says: 'A request that another leader has served is not served again.',
    reports: ['CurvineIO/curvine#676, 2026'],
    needs: ['idempotency'],
    async ask(harness) {
      await harness.lead('n2').writeOnce().write('x', 'two').replicateCommitted();
      await harness.letLeadAndCommit();
      await harness.commit('x', 'once', 'c1/1');
      await must.hold(harness, 'x', 'two', 'since n2 had served the write of "once" when it led');
    },
  },
  'repeated-request-answered-by-next-leader': {
    rule: 'leader-serves',
    source: 'thesis §6.3',
    says: 'A new leader answers a request that comes again while its first entry is not committed yet.',
    reports: ['atomix/atomix#466, 2018'],
    needs: ['idempotency'],
    async ask(harness) {
      await harness.lead('n2').writeOnce().replicate();
      harness.peers.fate = onlyAppendsTo();
      await harness.letLead();
      const firstWrite = harness.client.write('x', 'once', 'c1/1');
      await harness.time.wait(harness.heartbeatMs);
      harness.peers.fate = allDelivered;
      await firstWrite;
      await must.serve(harness, 'since it leads, and n2 did before it', 'c1/1');
    },
  },
  'repeated-entry-applied-once': {
    rule: 'retries-once',
    says: 'A request that stands in the log twice takes effect once.',
    reports: ['CurvineIO/curvine#676, 2026'],
    needs: ['idempotency'],
    async ask(harness) {
      await harness.lead('n2').writeOnce().write('x', 'two').writeOnce().replicateCommitted();
      await harness.letLeadAndCommit();
      await must.hold(harness, 'x', 'two', 'since the second entry of the same request changes nothing');
    },
  },
};
