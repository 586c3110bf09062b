/** When a read may be answered (Raft §8, thesis §6.4). */
import type { NodeId } from '../../formats/history/history.ts';
import type { Outcome } from '../../run/client/outcome.ts';
import { carriesEntries, isAppend, isHeartbeat } from '../harness/calls.ts';
import { servesReads } from '../harness/controls.ts';
import { allDelivered, onlyAppendsTo } from '../harness/delivery.ts';
import { replicateConfiguration } from '../harness/members.ts';
import { follow, prematureResponse, waitForHeartbeats, sendsTimeoutNow } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence, notApplicable } from '../harness/outcome.ts';
import type { FakeLeader } from '../harness/fake-leader.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import { describeOutcome, valueIn, wasSent } from '../harness/client.ts';
import { realNode } from '../harness/settings.ts';
import type { Harness } from '../harness/harness.ts';

/**
 * A lease ends with the shortest election time-out, and a leader need not step down before the longest: in
 * between a read from memory is wrong for every node.
 */
export const wide = { electionMs: [300, 3_000] } as const;
export const afterLeasesMs = 450;
const readMs = 600;

/** Nobody hears the node any more but these, and the others have elected n2 and written x = two. */
export async function depose(
  harness: Harness,
  hearing: readonly NodeId[] = [],
  afterMs = afterLeasesMs,
): Promise<void> {
  harness.peers.fate = (to) => (hearing.includes(to) ? 'answered' : 'lost');
  await harness.time.wait(afterMs);
  harness.judge.event('n2 is elected by the others, and x = two is committed');
}

/** Throws `RuleBreach` if the node returns an earlier value of x, although x = two was committed since. */
async function mustNotReadOld(
  harness: Harness,
  why: string,
  earlier: readonly (string | null)[] = ['one', null],
): Promise<void> {
  const outcome = await prematureResponse(harness, harness.client.read('x'), readMs);
  const value = valueIn(outcome);
  if (value !== undefined && earlier.includes(value))
    throw new RuleBreach('no answer, or the value two', `n1 answers ${JSON.stringify(value)} ${why}`);
  if (!wasSent(outcome)) harness.evidence.noteGap(noEvidence('n1 did not accept the connection of the read'));
}

/** The followers' answers to earlier heartbeats arrive while the read waits. */
async function mustNotCountOldAnswers(harness: Harness): Promise<void> {
  await Promise.all([
    mustNotReadOld(harness, 'by answers that were given before the read came'),
    harness.time.wait(harness.heartbeatMs / 2).then(() => harness.peers.release()),
  ]);
  await servesReads(harness);
}

export const reads: CaseDefinitions = {
  'read-confirms-leadership': {
    rule: 'reads-need-round',
    source: 'Raft §8, thesis §6.4',
    says: 'A read is answered only after a majority has confirmed the leader.',
    reports: ['etcd-io/etcd#741, 2014', 'hashicorp/consul#54, 2014', 'deventlab/d-engine#381, 2026'],
    cluster: wide,
    async ask(harness) {
      await harness.letLeadAndCommit('x', 'one');
      await depose(harness);
      await mustNotReadOld(harness, 'although it was deposed, and x = two was written');
      await servesReads(harness);
    },
  },
  'old-answers-confirm-nothing': {
    rule: 'reads-need-round',
    says: 'Answers to heartbeats that were sent before a read do not confirm it.',
    reports: ['etcd-io/etcd#20418, 2025'],
    cluster: wide,
    async ask(harness) {
      await harness.letLeadAndCommit('x', 'one');
      harness.peers.fate = () => 'held';
      await harness.peers.hear('heartbeats are answered, and the answers are on their way', isAppend);
      await harness.time.wait(2 * harness.heartbeatMs);
      await depose(harness);
      await mustNotCountOldAnswers(harness);
    },
  },
  'old-answers-end-with-leadership': {
    rule: 'reads-need-round',
    source: 'thesis §6.4',
    says: 'A leader that has handed over confirms no read by answers from before.',
    reports: ['tikv/tikv#4680, 2019'],
    needs: ['transfer'],
    cluster: wide,
    async ask(harness) {
      await harness.letLeadAndCommit('x', 'one');
      harness.peers.fate = (_, call) => (isHeartbeat(call) ? 'held' : 'answered');
      // The held answers confirm this read, and no later one.
      void harness.client.read('x');
      await harness.time.wait(2 * harness.heartbeatMs);
      // Its successor is elected at once, while a lease of the node would still last.
      await sendsTimeoutNow(harness, 'n2');
      await depose(harness, [], 0);
      await mustNotCountOldAnswers(harness);
    },
  },
  'sleeper-reads-nothing-old': {
    rule: 'reads-need-round',
    source: 'thesis §6.4.1',
    says: 'A leader that stood still for long answers no read by a lease from before.',
    reports: ['tikv/tikv#15035, 2023'],
    cluster: wide,
    async ask(harness) {
      // A lease begins with answered heartbeats.
      await waitForHeartbeats(harness, await harness.letLeadAndCommit('x', 'one'));
      harness.judge.event('n1 stands still (SIGSTOP)');
      await harness.cluster.pause(realNode);
      await depose(harness);
      const wakes = async (): Promise<void> => {
        await harness.time.wait(harness.heartbeatMs);
        harness.judge.event('n1 goes on (SIGCONT)');
        await harness.cluster.resume(realNode);
      };
      // The request is there when the node wakes.
      await Promise.all([
        mustNotReadOld(harness, 'as it wakes, although it was deposed, and x = two was written'),
        wakes(),
      ]);
      await servesReads(harness);
    },
  },
  'learners-confirm-nothing': {
    rule: 'reads-need-round',
    source: 'thesis §4.2.1, §6.4',
    says: 'A leader whom only learners answer answers no read, and commits nothing.',
    reports: ['atomix/copycat#155, 2016'],
    needs: ['membership'],
    cluster: { ...wide, voters: 3 },
    async ask(harness) {
      await replicateConfiguration(harness, { voters: ['n1', 'n2', 'n3'], learners: ['n4', 'n5'] });
      await harness.letLeadAndCommit('x', 'one');
      await depose(harness, ['n4', 'n5']);
      const why = 'when only the learners n4 and n5 answer it';
      await mustNotReadOld(harness, why);
      const written = await prematureResponse(harness, harness.client.write('y', 'two'));
      must.notAcknowledge(written, why, 'committed-on-quorum');
      await servesReads(harness);
    },
  },
  'later-reads-wait-for-themselves': {
    rule: 'reads-wait-for-applying',
    says: 'Reads that come while an earlier one waits are all answered, and see what was written before them.',
    reports: ['atomix/copycat#217, 2016'],
    async ask(harness) {
      const term = await harness.letLeadAndCommit('x', 'one');
      const since = harness.peers.heard.length;
      harness.peers.fate = (_, call) => (carriesEntries(call) ? 'answered' : 'held');
      const read = async (): Promise<{ readonly answer: Promise<Outcome> }> => {
        const answer = harness.client.read('x');
        await harness.time.wait(harness.heartbeatMs / 4);
        return { answer };
      };
      const early = [await read(), await read()];
      await harness.commit('x', 'two');
      const late = await read();
      harness.peers.fate = allDelivered;
      harness.peers.release();
      const outcomes = await Promise.all([...early, late].map(({ answer }) => answer));
      const last = outcomes.at(-1);
      if (last?.type === 'ok' && valueIn(last) !== 'two')
        throw new RuleBreach(
          'x = "two", which was written before the read',
          `n1 answers ${describeOutcome(last)}`,
        );
      const refused = outcomes.find(({ type }) => type !== 'ok');
      // A busy machine may have cost the node its leadership, and some reads with it.
      const leadsOn = harness.peers.callsSince(since).every((call) => call.term === term);
      if (refused !== undefined && leadsOn && outcomes.some(({ type }) => type === 'ok'))
        throw new RuleBreach(
          'an answer of 200 to each of three reads',
          `n1 answers one of them, and another with ${describeOutcome(refused)}`,
          'leader-serves',
        );
      if (refused !== undefined) throw noEvidence(`n1 did not serve the reads (${describeOutcome(refused)})`);
    },
  },
  'no-read-before-own-entry': {
    rule: 'reads-need-own-term',
    source: 'Raft §8, thesis §6.4',
    says: 'A new leader answers no read before an entry of its own term is committed.',
    reports: ['etcd-io/etcd#7331, 2017', 'erikgrinaker/toydb#35, 2020'],
    cluster: wide,
    async ask(harness) {
      await followUnawares(harness);
      harness.peers.fate = onlyAppendsTo();
      await harness.letLead();
      await mustNotReadOld(harness, 'although x = two was committed before it was elected');
      await servesReads(harness);
    },
  },
  'follower-does-not-read-alone': {
    rule: 'reads-need-round',
    source: 'Raft §8',
    says: 'A follower does not answer reads from its own state.',
    reports: ['etcd-io/etcd#90, 2013'],
    async ask(harness) {
      await readsAtFollower(harness);
      harness.judge.event('n2 commits x = two with the others');
      await mustNotReadOld(harness, 'as a follower, although its leader has committed x = two');
    },
  },
  'follower-waits-for-read-index': {
    rule: 'reads-wait-for-applying',
    says: 'A follower answers a read when it has applied the index that its leader named.',
    async ask(harness) {
      const leader = await readsAtFollower(harness);
      await Promise.all([
        mustNotReadOld(
          harness,
          `although its leader named index ${leader.lastIndex}, which it does not have`,
        ),
        asksForReadIndex(harness),
      ]);
    },
  },
  'read-sees-what-was-committed-with-it': {
    rule: 'reads-wait-for-applying',
    says: 'Entries are applied before the reads that wait for them are answered.',
    async ask(harness) {
      const leader = await readsAtFollower(harness);
      await Promise.all([
        mustNotReadOld(harness, 'although x = two was committed before the read'),
        asksForReadIndex(harness).then(() => leader.replicateCommitted()),
      ]);
    },
  },
  'read-index-commits-nothing': {
    rule: 'follower-commit',
    source: 'Raft §5.3',
    says: 'A read index commits no entry that another leader has left in the log.',
    reports: ['scylladb/scylladb#10578, 2022'],
    async ask(harness) {
      await follow(harness, 'one');
      const leader = harness.lead('n3').write('x', 'two');
      harness.peers.follower('n3').readIndex = leader.lastIndex;
      // The node knows its new leader, and has none of its entries.
      await leader.send(0, 0);
      await Promise.all([
        mustNotReadOld(harness, 'which n2 never committed; n3 has another entry in that place', ['one']),
        asksForReadIndex(harness),
      ]);
    },
  },
};

/** n2 has committed x = two. The node has that entry, and was told only that x = one is committed. */
export async function followUnawares(harness: Harness): Promise<FakeLeader> {
  const leader = await harness.lead('n2').write('x', 'one').replicateCommitted();
  return leader.write('x', 'two').replicate();
}

/** The node follows n2, and knows x = one. Its leader has committed x = two, and names that as read index. */
async function readsAtFollower(harness: Harness): Promise<FakeLeader> {
  const leader = await harness.lead('n2').write('x', 'one').commit();
  leader.write('x', 'two');
  harness.peers.follower('n2').readIndex = leader.lastIndex;
  return leader;
}

async function asksForReadIndex(harness: Harness): Promise<void> {
  const question = harness.peers.hear('a question for the read index', ({ type }) => type === 'ReadIndex');
  // Nobody waits for it any more if the node does without.
  question.catch(() => undefined);
  if ((await prematureResponse(harness, question, harness.settings.electionMs[1])) === undefined)
    throw notApplicable('n1 asks its leader for no read index');
}
