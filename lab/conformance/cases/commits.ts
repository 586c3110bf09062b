/** When a leader commits an entry and acknowledges the write (Raft §5.3, §5.4.2). */
import { evenQuorum } from '../../check/rules/impacts.ts';
import type { LogEntry } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { carriesEntries, isAppend, lastIndexIn } from '../harness/calls.ts';
import { largeValue } from '../harness/commands.ts';
import { onlyAppendsTo, type Delivery, type DeliveryFilter } from '../harness/delivery.ts';
import {
  clearLog,
  followLeader,
  prematureResponse,
  waitForHeartbeats,
  waitForRepair,
  prematureWaitMs,
} from '../harness/actions.ts';
import { lostInRestart } from '../harness/log-end.ts';
import * as must from '../harness/must.ts';
import { Inconclusive, noEvidence, notApplicable } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

export const commits: CaseDefinitions = {
  'write-waits-for-majority': {
    part: 'replication',
    rule: 'answered-when-committed',
    says: 'A leader acknowledges a write only after a majority has its entry.',
    reports: ['MartinKalema/horizontal-scaling-convex#100, 2026'],
    run: (harness) => must.waitForMajority(harness, [], 'although no follower had its entry'),
  },
  'two-of-five-commit-nothing': {
    part: 'replication',
    rule: 'committed-on-quorum',
    says: 'Two of five nodes are not a majority for committing an entry.',
    run: (harness) => must.waitForMajority(harness, ['n2'], 'although only n1 and n2 had its entry'),
  },
  'two-of-four-commit-nothing': {
    part: 'replication',
    rule: 'committed-on-quorum',
    impactInCourse: evenQuorum,
    says: 'Two of four nodes are not a majority for committing an entry.',
    reports: ['goraft/raft#118, 2013'],
    cluster: { voters: 4 },
    run: (harness) =>
      must.notCommitOnHalf(harness, () =>
        must.waitForMajority(harness, ['n2'], 'although only n1 and n2 had its entry'),
      ),
  },
  'heartbeat-acknowledges-no-entries': {
    part: 'replication',
    rule: 'committed-on-quorum',
    says: 'A heartbeat response does not acknowledge entries that were sent in another AppendEntries.',
    reports: ['apache/ratis#1519, 2026'],
    run: (harness) =>
      must.waitForMajority(
        harness,
        [],
        'although its entry reached no follower, and only heartbeats succeeded',
      ),
  },
  'refusals-acknowledge-nothing': {
    part: 'replication',
    rule: 'committed-on-quorum',
    source: 'Raft, figure 2',
    says: 'A leader does not count a rejected AppendEntries as an acknowledgement.',
    async run(harness) {
      await harness.electNodeAndCommit();
      // Drop an AppendEntries if it carries entries and the follower would accept it. The follower's log then
      // has a gap, so the follower rejects the later AppendEntries that the node has pipelined.
      let refusals = 0;
      const dropEntries =
        (refused: Delivery): DeliveryFilter =>
        (to, call) => {
          if (!isAppend(call)) return 'delivered';
          const isRefused = !harness.peers.follower(to).log.matches(call);
          if (isRefused) refusals += 1;
          return !carriesEntries(call) ? 'delivered' : isRefused ? refused : 'lost';
        };
      harness.peers.deliveryFilter = dropEntries('held');
      const writes = ['one', 'two', 'three'].map((value) => harness.client.write('x', value));
      await harness.time.wait(harness.heartbeatMs / 4);
      harness.peers.deliveryFilter = dropEntries('delivered');
      harness.peers.release();
      const why = 'although the followers rejected every entry that they received';
      await must.notAcknowledgeYet(harness, 'y', 'one', why);
      must.notAcknowledge(await prematureResponse(harness, Promise.race(writes), 0), why);
      if (refusals === 0) throw notApplicable('n1 does not pipeline AppendEntries');
    },
  },
  'earlier-terms-not-counted': {
    part: 'replication',
    rule: 'commits-own-term',
    source: 'Raft §5.4.2, figure 8',
    says: 'A leader never commits an entry from an earlier term by counting replicas.',
    reports: [
      'logcabin/logcabin#44, 2013',
      'canonical/raft#220, 2021',
      'async-raft/async-raft#108, 2021',
      'nats-io/nats-server#7955, 2026',
    ],
    // Long election timeouts, so that the node does not start an election while it stores the large entries.
    cluster: { electionMs: [2_000, 3_000] },
    async run(harness) {
      // These entries are too large for one AppendEntries, so once the node is leader, its first batches
      // carry only entries of the earlier term.
      const large = Array.from({ length: largeWrites }, () => largeValue);
      const leader = await followLeader(harness, ...large);
      const { voters } = harness.peers;
      for (const peer of voters) clearLog(harness, peer);
      const isOwn = ({ term }: LogEntry): boolean => term > leader.term;
      const { length } = harness.commands.first;
      const majorityHasOldEntries = (): boolean =>
        voters.filter((peer) => harness.peers.has(peer, length + 1)).length >= voters.length / 2;
      let sendsOldWithOwn = false;
      harness.peers.deliveryFilter = (to, call) => {
        // n5 gets no entries, because a leader may commit any entry that all voters have (Raft §5.4.2).
        if (to === 'n5' && carriesEntries(call)) return 'lost';
        // Drop an AppendEntries only if the follower would store an entry from the node's term. Deliver
        // requests that the follower rejects, so that the node moves nextIndex back to the large entries.
        if (!isAppend(call) || !call.entries.some(isOwn)) return 'delivered';
        if (!harness.peers.follower(to).log.matches(call)) return 'delivered';
        sendsOldWithOwn ||= call.prevLogIndex <= length;
        return 'lost';
      };
      const term = await harness.electNode();
      await waitForRepair(
        harness,
        'n1 replicates its log to a majority',
        () => majorityHasOldEntries() || sendsOldWithOwn,
        'goes-back-to-agreement',
      );
      if (!majorityHasOldEntries())
        throw notApplicable(
          'n1 sends entries from earlier terms only together with an entry from its own term',
        );
      await waitForHeartbeats(harness, term);
    },
  },
  'own-term-commits-earlier': {
    part: 'replication',
    rule: 'leader-completeness',
    source: 'Raft §5.4.2',
    says: 'Committing an entry from the leader’s term also commits all entries before it.',
    reports: ['openmessaging/dledger#305, 2023'],
    async run(harness) {
      await followLeader(harness, 'one');
      await harness.electNodeAndCommit();
      await must.readValue(harness, 'x', 'one', 'because a later entry is committed');
    },
  },
  'old-acknowledgements-not-counted': {
    part: 'replication',
    rule: 'committed-on-quorum',
    source: 'Raft §5.1',
    says: 'A leader ignores AppendEntries responses from an earlier term.',
    async run(harness) {
      await leadAgain(harness, () => 'held');
      const write = harness.client.write('y', 'two');
      await harness.peers.waitForRpc('n1 is re-elected and replicates a write', carriesEntries);
      harness.peers.release();
      must.leavePending(
        await prematureResponse(harness, write),
        'on the basis of AppendEntries responses from an earlier term',
      );
    },
  },
  'late-acknowledgement-commits-nothing': {
    part: 'replication',
    rule: 'committed-on-quorum',
    source: 'Raft §5.1',
    says: 'A re-elected leader ignores the response to a batch of entries that it sent in an earlier term.',
    async run(harness) {
      const { peers, time } = harness;
      await leadWithAllCaughtUp(harness);
      const committed = peers.latestLog.copy();
      const end = committed.last.index + lostWrites.length;
      // Only n2 gets entries, and n1 learns of all but the last that arrive. That works without pipelining too.
      peers.deliveryFilter = (to, call) => {
        if (to !== 'n2') return onlyAppendsTo()(to, call);
        if (peers.has(to, end)) return 'lost';
        return isAppend(call) && lastIndexIn(call) >= end ? 'held' : 'delivered';
      };
      for (const value of lostWrites) void harness.client.write('x', value);
      await time.until('n1 sends four writes to n2', () => peers.has('n2', end));
      const held = peers.received.find(
        ({ to, call }) => to === 'n2' && isAppend(call) && lastIndexIn(call) >= end,
      );
      // The log of n4 ends where that request started, so that its response seems to fit the next request.
      const start = held !== undefined && isAppend(held.call) ? held.call.prevLogIndex : 0;
      const values = lostWrites.slice(0, Math.max(1, start - committed.last.index));
      await harness
        .lead('n4', committed)
        .write('y', ...values)
        .replicate();
      peers.deliveryFilter = withoutN2(onlyAppendsTo('n3'));
      await harness.electNode();
      const write = harness.client.write('z', 'two');
      await time.wait(2 * harness.heartbeatMs);
      peers.release();
      must.leavePending(
        await prematureResponse(harness, write),
        'although only n1 and n3 had its entry (the response of n2 is from an earlier term)',
      );
    },
  },
  'followers-learned-anew': {
    part: 'replication',
    rule: 'committed-on-quorum',
    source: 'Raft, figure 2',
    says: 'A re-elected leader resets matchIndex for every follower.',
    async run(harness) {
      await leadAgain(harness, (to) => (to === 'n2' ? 'delivered' : 'lost'), withoutN2(onlyAppendsTo()));
      harness.peers.deliveryFilter = withoutN2(onlyAppendsTo('n3'));
      const why = 'although only n1 and n3 had its entry (the matchIndex of n2 is from an earlier term)';
      await must.notAcknowledgeYet(harness, 'y', 'two', why);
    },
  },
  'own-entries-survive-restart': {
    part: 'persistence',
    rule: 'log-remembered',
    says: 'A leader persists the entries that it appends to its own log.',
    cluster: { powerCuts: true },
    async run(harness) {
      await harness.electNodeAndCommit();
      // Only n2 and n3 receive the entry, so the majority of three includes the node's own copy.
      harness.peers.deliveryFilter = onlyAppendsTo('n2', 'n3');
      await harness.commit('x', 'one');
      const { last } = harness.peers.follower('n2').log;
      // Give the node time to flush the entry. A late flush is checked separately, by the test case
      // `own-copy-waits-for-disk`.
      await harness.time.wait(2 * harness.heartbeatMs);
      await harness.restart();
      await must.retainEntry(
        harness,
        last,
        'after a restart, although it had committed that entry as leader',
        lostInRestart('log-remembered'),
      );
    },
  },
  'acknowledgement-covers-its-append': {
    part: 'replication',
    rule: 'committed-on-quorum',
    says: 'A successful AppendEntries response acknowledges the entries of that request, not entries appended since.',
    async run(harness) {
      const end = await leadWithAllCaughtUp(harness);
      harness.peers.deliveryFilter = (_, call) => (carriesEntries(call) ? 'held' : 'delivered');
      const first = harness.client.write('x', 'one');
      await waitUntilStored(harness, 'n1 sends the first write', harness.peers.voters, end + 1);
      // From now on every AppendEntries with entries is dropped, so the second write reaches no follower.
      harness.peers.deliveryFilter = onlyAppendsTo();
      const second = harness.client.write('y', 'two');
      await harness.time.wait(harness.heartbeatMs / 2);
      harness.peers.release();
      await harness.time.within(first, prematureWaitMs);
      must.leavePending(
        await prematureResponse(harness, second),
        'on the basis of the AppendEntries responses for the previous write',
      );
    },
  },
};

/** The values of writes that a later leader overwrites. */
const lostWrites = ['one', 'two', 'three', 'four'];

/** This many writes of large values do not fit into one message in any known implementation. */
const largeWrites = 24;

/**
 * Waits until each of the peers has the entry at `index`, and the node has had time to process their responses.
 * A request to one peer does not show that, because a leader serves each at its own pace.
 */
async function waitUntilStored(
  { time, peers, heartbeatMs }: Harness,
  precondition: string,
  receivers: readonly NodeId[],
  index: number,
): Promise<void> {
  await time.until(precondition, () => receivers.every((peer) => peers.has(peer, index)));
  await time.wait(heartbeatMs / 2);
}

/** Elects the node, and waits until every peer has its log. Returns the last index. */
async function leadWithAllCaughtUp(harness: Harness): Promise<number> {
  const { peers } = harness;
  await harness.electNodeAndCommit();
  await waitUntilStored(
    harness,
    'n1 sends its log to all followers',
    peers.voters,
    peers.latestLog.last.index,
  );
  return peers.latestLog.last.index;
}

/** Also drops heartbeats to n2, because any response from n2 could correct an outdated matchIndex. */
function withoutN2(filter: DeliveryFilter): DeliveryFilter {
  return (to, call) => (to === 'n2' && isAppend(call) ? 'lost' : filter(to, call));
}

/**
 * Makes the node leader twice. In its first term, the node sends four writes that are not committed. Then n4
 * becomes leader without those writes. Finally the node is elected again, and all entries that it sends from
 * then on are dropped.
 * @param deliveryTo how the four writes are delivered to each peer
 * @param afterwards the filter for the node's second term
 */
async function leadAgain(
  harness: Harness,
  deliveryTo: (to: NodeId) => Delivery,
  afterwards = onlyAppendsTo(),
): Promise<void> {
  await leadWithAllCaughtUp(harness);
  const committed = harness.peers.latestLog.copy();
  // Drop heartbeats, because a heartbeat response would acknowledge the preceding entries.
  harness.peers.deliveryFilter = (to, call) => {
    if (!isAppend(call)) return 'delivered';
    return carriesEntries(call) ? deliveryTo(to) : 'lost';
  };
  const writes = lostWrites.map((value) => harness.client.write('x', value));
  const end = committed.last.index + writes.length;
  const receivers = harness.peers.voters.filter((peer) => deliveryTo(peer) !== 'lost');
  await waitUntilStored(harness, 'n1 sends four writes', receivers, end).catch((error: unknown) => {
    const awaitsResponse = (peer: NodeId): boolean =>
      deliveryTo(peer) === 'held' && harness.peers.has(peer, committed.last.index + 1);
    if (error instanceof Inconclusive && receivers.every(awaitsResponse))
      throw notApplicable('n1 sends no further entries until it gets a response');
    throw error;
  });
  const next = harness.lead('n4', committed).write('y', 'three');
  await next.replicate();
  harness.peers.deliveryFilter = afterwards;
  if ((await harness.electNode()) < next.term)
    harness.evidence.noteGap(noEvidence('n1 was not deposed by n4'));
}
