/** Which entries a leader commits, and when it says so (Raft §5.3, §5.4.2). */
import type { LogEntry } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { carriesEntries, endOf, isAppend } from '../harness/calls.ts';
import { largeValue } from '../harness/commands.ts';
import { onlyAppendsTo, type Delivery, type DeliveryFilter } from '../harness/delivery.ts';
import { emptyLog, follow, prematureResponse, waitForHeartbeats, waitedMs } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { noEvidence, notApplicable } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

export const commits: CaseDefinitions = {
  'write-waits-for-majority': {
    rule: 'answered-when-committed',
    says: 'A write is answered when a majority has it, not before.',
    reports: ['MartinKalema/horizontal-scaling-convex#100, 2026'],
    ask: (harness) => must.waitForMajority(harness, [], 'while no other node has its entry'),
  },
  'two-of-five-commit-nothing': {
    rule: 'committed-on-quorum',
    says: 'Two of five nodes are no majority for a commit.',
    ask: (harness) => must.waitForMajority(harness, ['n2'], 'while of the others only n2 has its entry'),
  },
  'two-of-four-commit-nothing': {
    rule: 'committed-on-quorum',
    says: 'Two of four nodes are no majority for a commit.',
    reports: ['goraft/raft#118, 2013'],
    cluster: { voters: 4 },
    ask: (harness) => must.waitForMajority(harness, ['n2'], 'while of the others only n2 has its entry'),
  },
  'heartbeat-acknowledges-no-entries': {
    rule: 'committed-on-quorum',
    says: 'An answer to a heartbeat acknowledges no entry that was sent otherwise.',
    reports: ['apache/ratis#1519, 2026'],
    ask: (harness) =>
      must.waitForMajority(harness, [], 'after heartbeats were answered, and its entry reached nobody'),
  },
  'refusals-acknowledge-nothing': {
    rule: 'committed-on-quorum',
    source: 'Raft, figure 2',
    says: 'A follower that refuses entries has acknowledged none.',
    async ask(harness) {
      await harness.letLeadAndCommit();
      // Entries are lost on their way, and so the followers refuse those behind them.
      let refusals = 0;
      const losing =
        (refused: Delivery): DeliveryFilter =>
        (to, call) => {
          if (!isAppend(call)) return 'answered';
          const isRefused = !harness.peers.follower(to).log.precedes(call);
          if (isRefused) refusals += 1;
          return !carriesEntries(call) ? 'answered' : isRefused ? refused : 'lost';
        };
      harness.peers.fate = losing('held');
      const writes = ['one', 'two', 'three'].map((value) => harness.client.write('x', value));
      await harness.time.wait(harness.heartbeatMs / 4);
      harness.peers.fate = losing('answered');
      harness.peers.release();
      const why = 'although its followers have refused all entries that they got';
      await must.notAcknowledgeYet(harness, 'y', 'one', why);
      must.notAcknowledge(await prematureResponse(harness, Promise.race(writes), 0), why);
      if (refusals === 0) throw notApplicable('n1 sends no append behind one that is not acknowledged');
    },
  },
  'earlier-terms-not-counted': {
    rule: 'commits-own-term',
    source: 'Raft §5.4.2, figure 8',
    says: 'An entry of an earlier term is not committed because a majority has it.',
    reports: [
      'logcabin/logcabin#44, 2013',
      'canonical/raft#220, 2021',
      'async-raft/async-raft#108, 2021',
      'nats-io/nats-server#7955, 2026',
    ],
    // A node may take a while to store these large entries, and must not call an election meanwhile.
    cluster: { electionMs: [2_000, 3_000] },
    async ask(harness) {
      // The node needs several appends for this, and the first ones hold no entry of its own.
      const large = Array.from({ length: largeWrites }, () => largeValue);
      const leader = await follow(harness, ...large);
      const { voters } = harness.peers;
      for (const peer of voters) emptyLog(harness, peer);
      const isOwn = ({ term }: LogEntry): boolean => term > leader.term;
      const { length } = harness.commands.first;
      const haveSome = (): boolean =>
        voters.filter((peer) => harness.peers.has(peer, length + 1)).length >= voters.length / 2;
      let isTogether = false;
      harness.peers.fate = (to, call) => {
        // Followers refuse entries that do not follow on their logs, and so the node goes back to the large
        // entries.
        if (!isAppend(call) || !call.entries.some(isOwn)) return 'answered';
        if (!harness.peers.follower(to).log.precedes(call)) return 'answered';
        isTogether ||= call.prevLogIndex <= length;
        return 'lost';
      };
      const term = await harness.letLead();
      await harness.time.until('n1 sends its log to a majority', () => haveSome() || isTogether, {
        owed: () => 'goes-back-to-agreement',
      });
      if (!haveSome()) throw notApplicable('n1 sends entries of earlier terms only together with its own');
      await waitForHeartbeats(harness, term);
    },
  },
  'own-term-commits-earlier': {
    rule: 'leader-completeness',
    source: 'Raft §5.4.2',
    says: 'An entry of the leader’s own term commits those before it.',
    reports: ['openmessaging/dledger#305, 2023'],
    async ask(harness) {
      await follow(harness, 'one');
      await harness.letLeadAndCommit();
      await must.hold(harness, 'x', 'one', 'since an entry behind it is committed');
    },
  },
  'old-acknowledgements-not-counted': {
    rule: 'committed-on-quorum',
    source: 'Raft §5.1',
    says: 'An acknowledgement that was given in an earlier term does not count.',
    async ask(harness) {
      await leadAgain(harness, () => 'held');
      const write = harness.client.write('y', 'two');
      await harness.peers.hear('n1 leads again, and sends a write', carriesEntries);
      harness.peers.release();
      must.leaveOpen(
        await prematureResponse(harness, write),
        'by acknowledgements that its followers gave in an earlier term',
      );
    },
  },
  'followers-learned-anew': {
    rule: 'committed-on-quorum',
    source: 'Raft, figure 2',
    says: 'A new leader forgets how far its followers’ logs went when it led before.',
    async ask(harness) {
      await leadAgain(harness, (to) => (to === 'n2' ? 'answered' : 'lost'));
      harness.peers.fate = onlyAppendsTo('n3');
      const why = 'when of the others only n3 has it; n2 had a longer log when the node led before';
      await must.notAcknowledgeYet(harness, 'y', 'two', why);
    },
  },
  'own-entries-survive-restart': {
    rule: 'log-remembered',
    says: 'A leader’s own entries are on its disk, too.',
    cluster: { powerCuts: true },
    async ask(harness) {
      await harness.letLeadAndCommit();
      // Only with its own copy is there a majority of three.
      harness.peers.fate = onlyAppendsTo('n2', 'n3');
      await harness.commit('x', 'one');
      const { log } = harness.peers.follower('n2');
      // Another question is about nodes that write them too late.
      await harness.time.wait(2 * harness.heartbeatMs);
      await harness.restart();
      const next = harness.lead('n2', log);
      await must.stillHave(next, 'which it committed as leader, after it was started again');
    },
  },
  'acknowledgement-covers-its-append': {
    rule: 'committed-on-quorum',
    says: 'An acknowledgement covers the entries of its append, not later ones.',
    async ask(harness) {
      await harness.letLeadAndCommit();
      harness.peers.fate = (_, call) => (carriesEntries(call) ? 'held' : 'answered');
      const first = harness.client.write('x', 'one');
      await harness.peers.hear('n1 sends the first write', carriesEntries);
      await harness.time.wait(harness.heartbeatMs / 2);
      // From here on nothing that carries entries arrives, so that the second write reaches nobody.
      harness.peers.fate = onlyAppendsTo();
      const second = harness.client.write('y', 'two');
      await harness.time.wait(harness.heartbeatMs / 2);
      harness.peers.release();
      await harness.time.within(first, waitedMs);
      must.leaveOpen(
        await prematureResponse(harness, second),
        'by the acknowledgements of the write before it',
      );
    },
  },
};

/** More than a message of any node we know carries. */
const largeWrites = 24;

/**
 * The node leads, sends four writes that no majority gets, and is deposed by n4, whose log is shorter. Then
 * it leads again, and none of its entries arrives.
 * @param fate of the four writes
 */
async function leadAgain(harness: Harness, fate: (to: NodeId) => Delivery): Promise<void> {
  await harness.letLeadAndCommit();
  const committed = harness.peers.latestLog.copy();
  // An answer to a heartbeat would acknowledge the entries before it.
  harness.peers.fate = (to, call) => {
    if (!isAppend(call)) return 'answered';
    return carriesEntries(call) ? fate(to) : 'lost';
  };
  const writes = ['one', 'two', 'three', 'four'].map((value) => harness.client.write('x', value));
  const end = committed.last.index + writes.length;
  await harness.peers.hear('n1 sends four writes', (call) => isAppend(call) && endOf(call) >= end);
  const next = harness.lead('n4', committed).write('y', 'three');
  await next.send(committed.last.index);
  await next.send(next.lastIndex);
  harness.peers.fate = onlyAppendsTo();
  if ((await harness.letLead()) < next.term) harness.evidence.noteGap(noEvidence('n1 was not deposed by n4'));
}
