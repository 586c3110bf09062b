/**
 * A lost message, or a transfer that is broken off, leaves nothing behind (Raft §5.1). Each question has one
 * trouble, and then the node must do all of its work again, while no other request helps it on. So these
 * questions also find mistakes that no rule of the paper forbids by name.
 */
import type { Call } from '../../formats/history/rpc.ts';
import { carriesEntries, isAppend } from '../harness/calls.ts';
import {
  allDelivered,
  lostTo,
  once,
  onlyAppendsTo,
  onlyVotesOf,
  votesRefused,
  type Delivery,
} from '../harness/delivery.ts';
import { changeMembers, four } from '../harness/members.ts';
import { callsElection, follow, getVote } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

/** A node that has not called an election within as many goes on as a leader, or is busy. */
const electionsAwaited = 4;

/** A client writes once. That must be enough, although the first messages about it have this fate. */
async function mustRepeat(harness: Harness, fate: Delivery, why: string): Promise<void> {
  await harness.letLeadAndCommit();
  const { index } = harness.peers.latestLog.last;
  const since = harness.peers.heard.length;
  harness.peers.fate = once(fate, carriesEntries);
  void harness.client.write('x', 'one');
  const commitsWrite = (call: Call): boolean => isAppend(call) && call.leaderCommit > index;
  await must.happen(harness, `a leaderCommit from ${index + 1} on, ${why}`, commitsWrite, since);
}

/** The node leads, and is to hand over to n3, which lacks an entry. */
async function beginTransfer(harness: Harness, request?: string): Promise<void> {
  await harness.letLeadAndCommit();
  harness.peers.fate = lostTo('n3');
  await harness.commit('x', 'one');
  const transfer = harness.client.requestTransfer('n3');
  await harness.time.wait(harness.heartbeatMs);
  if (request !== undefined) void harness.client.write('x', 'once', request);
  await harness.time.within(transfer, harness.settings.electionMs[0] / 2);
}

/**
 * The node leads, and nobody gets its next entries.
 * @returns where the logs of the others end
 */
async function leadUnheard(harness: Harness): Promise<number> {
  await harness.letLeadAndCommit();
  harness.peers.fate = onlyAppendsTo();
  return harness.peers.latestLog.last.index;
}

/** n2 leads in the place of the node, and its log ends at `end`. */
async function depose(harness: Harness, end = harness.peers.latestLog.last.index): Promise<void> {
  const next = harness.lead('n2', harness.peers.latestLog.copy(end)).write('y', 'two');
  await next.send(end);
  await next.send(next.lastIndex, next.lastIndex, next.lastIndex);
  next.knows(next.lastIndex);
}

export const recovery: CaseDefinitions = {
  'lost-entries-sent-again': {
    rule: 'retries-calls',
    says: 'Entries that are lost on their way are sent again, also if no others follow.',
    reports: ['etcd-io/etcd#13951, 2022'],
    ask: (harness) => mustRepeat(harness, 'lost', 'although its first append to each node was lost'),
  },
  'lost-acknowledgements-made-up-for': {
    rule: 'retries-calls',
    says: 'A write is committed although the first acknowledgements are lost.',
    reports: ['camunda/camunda#8324, 2021'],
    ask: (harness) => mustRepeat(harness, 'held', 'although the first answer of each node was lost'),
  },
  'row-of-refusals-led-back': {
    rule: 'goes-back-to-agreement',
    source: 'Raft §5.3, thesis §10.2.2',
    says: 'A follower that has missed one append, and refuses those behind it, gets all of them again.',
    reports: ['hashicorp/raft#612, 2024'],
    async ask(harness) {
      await harness.letLeadAndCommit();
      const first = once('lost', carriesEntries);
      harness.peers.fate = (to, call) =>
        to !== 'n5' ? 'answered' : first(to, call) === 'lost' ? 'lost' : 'held';
      for (const value of ['one', 'two', 'three']) await harness.commit('x', value);
      harness.peers.fate = allDelivered;
      harness.peers.release();
      await must.bringUpToDate(harness, 'n5', harness.peers.latestLog.last.index, (end) => [
        `the entries from ${end + 1} on, which n5 has refused`,
        `n1 has not sent them again for ${harness.time.patienceMs} ms`,
      ]);
    },
  },
  'works-after-lost-elections': {
    rule: 'leader-serves',
    source: 'Raft §5.2',
    says: 'A node that has lost elections, and has voted for a candidate that lost, does all its work again.',
    reports: ['butaneprotocol/oracles#18, 2024'],
    async ask(harness) {
      await follow(harness, 'one');
      await getVote(harness, 'n4');
      harness.peers.fate = votesRefused;
      await callsElection(harness);
      await harness.time.wait(harness.settings.electionMs[0]);
      await must.work(harness, 'after lost elections');
    },
  },
  'works-after-lost-leadership': {
    rule: 'leader-serves',
    source: 'Raft §5.3',
    says: 'A leader that was deposed in the midst of a write does all its work again.',
    reports: ['async-raft/async-raft#41, 2020'],
    async ask(harness) {
      const index = await leadUnheard(harness);
      void harness.client.write('x', 'one');
      await harness.peers.hear('an append with the write', carriesEntries);
      await depose(harness, index);
      await must.work(harness, 'after n2 has led in its place');
    },
  },
  'works-after-broken-off-transfer': {
    rule: 'leader-serves',
    source: 'thesis §3.10',
    says: 'A leader that was deposed while it handed over does all its work again.',
    reports: ['hashicorp/raft#696, 2026'],
    needs: ['transfer'],
    async ask(harness) {
      await beginTransfer(harness);
      await depose(harness);
      await must.work(harness, 'after n2 was elected while it handed over to n3');
    },
  },
  'works-after-failed-transfer': {
    rule: 'leader-serves',
    source: 'thesis §3.10',
    says: 'A leader whose successor did not take over does all its work again.',
    reports: ['hashicorp/raft#493, 2022', 'databendlabs/openraft#2088, 2026'],
    needs: ['transfer'],
    async ask(harness) {
      await beginTransfer(harness);
      await harness.client.read('x');
      await must.serve(harness, 'since n3 cannot take over');
      await must.work(harness, 'after n3 could not take over');
    },
  },
  'refused-request-may-come-again': {
    rule: 'leader-serves',
    source: 'thesis §6.3',
    says: 'A request that was refused while the leader handed over is served when it comes again.',
    reports: ['apache/ratis#1339, 2026'],
    needs: ['transfer', 'idempotency'],
    async ask(harness) {
      await beginTransfer(harness, 'c1/1');
      await must.serve(harness, 'since n3 cannot take over', 'c1/1');
    },
  },
  'works-after-broken-off-change': {
    rule: 'leader-serves',
    source: 'Raft §6',
    says: 'A leader that was deposed in the midst of a change does all its work again.',
    reports: ['cockroachdb/cockroach#105797, 2023'],
    needs: ['membership'],
    async ask(harness) {
      const index = await leadUnheard(harness);
      await changeMembers(harness, harness.settings.electionMs[0], four);
      await depose(harness, index);
      await must.work(harness, 'after n2 has led in the midst of a change');
    },
  },
  'begins-as-follower': {
    rule: 'elected-by-quorum',
    source: 'Raft §5.2',
    says: 'A leader that is started again leads nobody before it has won an election.',
    reports: ['databendlabs/openraft#1771, 2026'],
    cluster: { powerCuts: true },
    async ask(harness) {
      const term = await harness.letLeadAndCommit();
      harness.peers.fate = onlyVotesOf();
      await harness.restart();
      const [, electionMs] = harness.settings.electionMs;
      if (
        (await harness.time.within(callsElection(harness, term), electionsAwaited * electionMs)) !== undefined
      )
        return;
      // Messages from before it was killed may arrive late, and are here by now.
      const since = harness.peers.heard.length;
      await harness.time.wait(electionMs);
      if (harness.peers.callsSince(since).some(isAppend))
        throw new RuleBreach(
          'an election first',
          `n1 goes on as the leader of term ${term}, which it was before`,
        );
    },
  },
  'works-alone': {
    rule: 'leader-serves',
    source: 'Raft §5.2',
    says: 'The only voter of a cluster leads and serves, also when it is started again, and has lost nothing.',
    reports: [
      'async-raft/async-raft#29, 2019',
      'databendlabs/openraft#1246, 2024',
      'nats-io/nats-server#7642, 2025',
    ],
    // Other nodes take every peer for a voter.
    needs: ['membership'],
    cluster: { voters: 1, powerCuts: true },
    async ask(harness) {
      await must.serve(harness, 'since it is the only voter');
      await harness.restart();
      if (!(await harness.time.succeeds(async () => (await harness.client.read('x')).type === 'ok')))
        throw new RuleBreach('an answer of 200, since it is the only voter', 'n1 answers no read');
      await must.hold(harness, 'x', 'one', 'as it was before it was started again');
      await must.serve(harness, 'since it is the only voter, and was started again');
    },
  },
  'works-after-restart': {
    rule: 'leader-serves',
    source: 'Raft §5.5',
    says: 'A leader that is started again in the midst of a write does all its work again.',
    cluster: { powerCuts: true },
    async ask(harness) {
      await leadUnheard(harness);
      void harness.client.write('x', 'one').catch(() => undefined);
      await harness.peers.hear('an append with the write', carriesEntries);
      await harness.restart();
      // The disk of the node may lack what the others have committed.
      await harness.lead('n2', harness.peers.latestLog).replicateCommitted();
      await must.work(harness, 'after it was started again');
    },
  },
};
