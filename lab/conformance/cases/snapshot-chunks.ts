/** Snapshots that arrive in several chunks, with a fault between two chunks (Raft, figure 13). */
import { waitOutLeader } from '../harness/actions.ts';
import { isCampaign } from '../harness/calls.ts';
import { allLost } from '../harness/delivery.ts';
import { requirePunctual } from '../harness/gaps.ts';
import type { Harness } from '../harness/harness.ts';
import { probeLogEnd } from '../harness/log-end.ts';
import { advice, Inconclusive, notApplicable } from '../harness/outcome.ts';
import {
  install,
  leadFromSnapshot,
  learnedSnapshot,
  mustAcceptNextEntry,
  mustHoldSnapshot,
  sendChunk,
  sendSecondChunk,
  sendSnapshot,
} from '../harness/send-snapshot.ts';
import { requiringFeatures, type CaseDefinitions } from '../harness/test-case.ts';
import * as must from '../harness/must.ts';

function requireChunks({ peers }: Harness): void {
  if (peers.assemblesChunks)
    throw notApplicable('n1 receives a snapshot in one message, so it would not see the chunks');
}

export const snapshotChunks: CaseDefinitions = requiringFeatures(['snapshot'], {
  'half-a-snapshot-is-none': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'Raft, figure 13',
    says: 'A follower does not install a snapshot until its last chunk has arrived.',
    reports: ['camunda/camunda#4346, 2020'],
    async run(harness) {
      requireChunks(harness);
      const leader = leadFromSnapshot(harness);
      await sendSnapshot(harness, leader, 1);
      leader.write('x', 'three');
      must.notAccept(
        await leader.send(leader.lastIndex - 1),
        leader.lastIndex,
        'an entry that follows a snapshot of which it had received only half',
      );
      const whole = await sendSnapshot(harness, leader);
      // If the node is in a later term, it rejects every request of this leader. The rejection above then
      // proves nothing.
      if (whole?.term !== leader.term)
        throw new Inconclusive('n1 installs the complete snapshot', 'it did not, or was in a later term');
    },
  },
  'unfinished-snapshot-gives-way': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'Raft, figure 13',
    says: 'A follower discards a partial snapshot when a new leader sends its own snapshot.',
    reports: ['vesoft-inc/nebula#4019, 2022'],
    async run(harness) {
      requireChunks(harness);
      await sendSnapshot(harness, leadFromSnapshot(harness), 1);
      const leader = leadFromSnapshot(harness, 'n3');
      await must.eventually(
        install(harness, leader),
        'an acknowledgement of the snapshot from n3, after a partial snapshot from n2',
        'n1 sent none',
      );
      await mustAcceptNextEntry(leader, 'after a partial snapshot from n2 and a complete one from n3');
    },
  },
  'snapshot-counts-as-heartbeat': {
    part: 'snapshots',
    rule: 'election-timer-reset',
    source: 'Raft §5.1, figure 13',
    says: 'A follower adopts the term of InstallSnapshot, and resets its election timer.',
    // A leader's heartbeats do the same.
    isAdvice: true,
    async run(harness) {
      const { peers, time, settings, heartbeatMs } = harness;
      const { log } = await install(harness);
      harness.stopLeader();
      peers.deliveryFilter = allLost;
      const leader = { name: 'n3', term: peers.newTerm() };
      peers.elect(leader.name, leader.term, log);
      const sentMs = [time.nowMs];
      const response = await sendChunk(harness, leader);
      if (response !== undefined && response.term < leader.term)
        throw advice(response, `a response in term ${leader.term}`, `n1 stayed in term ${response.term}`);
      const [since, endMs] = [peers.received.length, time.nowMs + settings.electionMs[1] + heartbeatMs];
      while (time.nowMs < endMs) {
        sentMs.push(time.nowMs);
        await Promise.all([sendChunk(harness, leader), time.wait(heartbeatMs)]);
      }
      const sent = peers.rpcsSince(since).find((call) => isCampaign(call) && call.term >= leader.term);
      if (sent === undefined) return;
      requirePunctual(harness, [...sentMs, time.nowMs], heartbeatMs);
      throw advice(sent, 'no election while n3 keeps sending InstallSnapshot', 'n1 requested votes');
    },
  },
  'slow-snapshot-goes-on': {
    part: 'snapshots',
    rule: 'candidates-follow',
    source: 'Raft §5.2, figure 13',
    says: 'If a follower’s election timeout elapses between two snapshot chunks, the follower still accepts the snapshot when the leader resumes sending.',
    reports: ['vesoft-inc/nebula#1769, 2020'],
    async run(harness) {
      const silent = leadFromSnapshot(harness);
      await sendSnapshot(harness, silent, 1);
      await waitOutLeader(harness);
      if (harness.peers.rpcsSince(0).some(({ term }) => term > silent.term))
        throw notApplicable('n1 does not use PreVote, so its election timeout ended the term of its leader');
      const leader = harness.lead(silent.name, silent.log, silent.term);
      const expected = `an acknowledgement to ${leader.name}, which is still the leader`;
      await must.eventually(install(harness, leader), expected, 'n1 sent none');
      await mustAcceptNextEntry(leader, 'after a long pause between snapshot chunks');
    },
  },
  'snapshot-begins-anew-after-restart': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'Raft, figure 13',
    says: 'A follower that restarts between two snapshot chunks installs the snapshot when it is resent from the start.',
    reports: ['logcabin/logcabin#174, 2015'],
    cluster: { powerCuts: true },
    async run(harness) {
      requireChunks(harness);
      const leader = leadFromSnapshot(harness);
      await sendSnapshot(harness, leader, 1);
      await harness.restart();
      await sendSecondChunk(harness, leader);
      await install(harness);
      await mustHoldSnapshot(harness);
    },
  },
  'repeated-middle-chunk-harmless': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'Raft, figure 13',
    says: 'A follower stores a chunk at its offset, so a duplicate in the middle of a transfer does not corrupt the snapshot.',
    async run(harness) {
      requireChunks(harness);
      const leader = leadFromSnapshot(harness);
      const { data } = learnedSnapshot(harness).call;
      const size = Math.ceil(data.length / 3);
      for (const offset of [0, size, size, 2 * size])
        await sendChunk(harness, leader, {
          offset,
          data: data.slice(offset, offset + size),
          done: offset > size,
        });
      await install(harness, leader);
      await mustHoldSnapshot(harness);
    },
  },
  'chunks-of-two-snapshots-not-mixed': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'Raft, figure 13',
    says: 'A follower does not complete one snapshot with the delayed last chunk of another.',
    // Figure 13 does not ask for this, and a leader can avoid it.
    isAdvice: true,
    excusesExit: true,
    async run(harness) {
      requireChunks(harness);
      const leader = leadFromSnapshot(harness);
      await sendSnapshot(harness, leader, 1);
      const lastIncludedIndex = leader.lastIndex - 1;
      await sendSecondChunk(harness, leader, { lastIncludedIndex });
      harness.stopLeader();
      const sent = await probeLogEnd(harness);
      if (sent.lastLogIndex >= lastIncludedIndex)
        throw advice(
          sent,
          'no installation, because each snapshot lacks a chunk',
          `n1 joined the chunks of the snapshots up to ${leader.lastIndex} and up to ${lastIncludedIndex}`,
        );
      await install(harness);
    },
  },
  'repeated-piece-harmless': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'Raft, figure 13',
    says: 'A duplicate snapshot chunk does not corrupt the snapshot.',
    async run(harness) {
      requireChunks(harness);
      const leader = leadFromSnapshot(harness);
      await sendSnapshot(harness, leader, 1);
      await install(harness, leader);
      await mustHoldSnapshot(harness);
    },
  },
});
