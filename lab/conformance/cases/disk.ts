/**
 * State that must be persisted before a node responds (Raft, figure 2). These cases need disk fault
 * injection.
 */
import { NodeStartError } from '../../cluster/cluster.ts';
import { onlyAppendsTo, onlyVotesOf } from '../harness/delivery.ts';
import {
  afterRestart,
  startCampaign,
  followLeader,
  prematureResponse,
  restartWithoutLeader,
} from '../harness/actions.ts';
import { requestVote, requestVoteIn, getVote } from '../harness/request-vote.ts';
import { lostInRestart } from '../harness/log-end.ts';
import * as must from '../harness/must.ts';
import { notApplicable, violation } from '../harness/outcome.ts';
import { FakeLog } from '../harness/fake-log.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';

const onFailingDisk = { cluster: { powerCuts: true }, failsDisk: true } as const;
/**
 * The number of power cuts in `cut-short-write-harms-nothing`. Each interrupts a write at a different point.
 */
const powerCutCount = 8;
/** Several entries, so that a cut can fall between two of them as well as inside one. */
const pendingWrites = 10;

export const disk: CaseDefinitions = {
  'vote-waits-for-disk': {
    part: 'persistence',
    rule: 'durable-before-said',
    says: 'A node persists its vote before it grants it.',
    reports: ['robustmq/robustmq#2039, 2026'],
    ...onFailingDisk,
    async run(harness) {
      // Isolate n1 while its disk is being stalled. Otherwise n1 could win an election and append an entry
      // that n3 is missing. At the end of this test case, n1 would then be correct to deny n3 the vote.
      await harness.peers.whileIsolated(() => harness.disk.stall());
      const vote = requestVote(harness, 'n2', harness.peers.newTerm());
      must.notVote(await prematureResponse(harness, vote), 'while its disk is stalled', {
        proves: 'durable-before-said',
      });
      await harness.disk.resume();
      await vote;
      await getVote(harness, 'n3');
    },
  },
  'acknowledgement-waits-for-disk': {
    part: 'persistence',
    rule: 'durable-before-said',
    says: 'A follower does not acknowledge entries until its disk has stored them.',
    reports: ['cloud-software-foundation/c5#263, 2014', 'yugabyte/yugabyte-db#32875, 2026'],
    ...onFailingDisk,
    races: ['tick', 'request'],
    async run(harness) {
      const leader = await followLeader(harness, 'two');
      await harness.disk.stall();
      leader.write('x', 'one');
      const before = leader.lastIndex - 1;
      must.notAccept(
        await prematureResponse(harness, leader.send(before)),
        leader.lastIndex,
        'an entry while its disk was stalled',
        { proves: 'durable-before-said' },
      );
      await harness.disk.resume();
    },
  },
  'replaced-entry-waits-for-disk': {
    part: 'persistence',
    rule: 'durable-before-said',
    says: 'When a new entry overwrites an old one, the follower persists the new entry before acknowledging it.',
    reports: ['rabbitmq/ra#637, 2026'],
    ...onFailingDisk,
    async run(harness) {
      await followLeader(harness, 'one', 'two');
      const next = await harness.lead('n3').replicate();
      const before = next.lastIndex;
      next.write('y', 'one');
      // Some nodes report success for any request without entries. Their success acknowledges nothing.
      const checksHeartbeats =
        (await prematureResponse(harness, next.send(next.lastIndex)))?.success !== true;
      await harness.disk.stall();
      const responses = [next.send(before)];
      await harness.time.wait(harness.heartbeatMs);
      responses.push(next.send(checksHeartbeats ? next.lastIndex : before));
      for (const response of responses)
        must.notAccept(
          await prematureResponse(harness, response),
          next.lastIndex,
          'an entry that overwrites another while its disk was stalled',
          { proves: 'durable-before-said' },
        );
      await harness.disk.resume();
    },
  },
  'own-copy-waits-for-disk': {
    part: 'persistence',
    rule: 'durable-before-said',
    source: 'thesis §10.2.1',
    says: 'A leader counts itself toward the commit quorum only after it has persisted the entry.',
    reports: ['etcd-io/etcd#14370, 2022'],
    ...onFailingDisk,
    races: ['tick', 'response'],
    async run(harness) {
      await harness.electNodeAndCommit();
      harness.peers.deliveryFilter = onlyAppendsTo('n2', 'n3');
      await harness.disk.stall();
      const write = harness.client.write('x', 'one');
      must.leavePending(
        await prematureResponse(harness, write),
        'although only n2 and n3 had persisted it, because the disk of n1 was stalled',
      );
      await harness.disk.resume();
    },
  },
  'own-vote-waits-for-disk': {
    part: 'persistence',
    rule: 'durable-before-said',
    says: 'A candidate counts its own vote only after it has persisted it.',
    ...onFailingDisk,
    async run(harness) {
      harness.peers.deliveryFilter = onlyVotesOf('n2', 'n3');
      // Heartbeats keep the node from starting an election until the disk is stalled. In the election that
      // follows, the node therefore cannot persist its own vote.
      await followLeader(harness);
      await harness.disk.stall();
      harness.stopLeader();
      // The node's vote for itself does not count until it is persisted. The votes of n2 and n3 alone are not
      // a majority.
      harness.judge.messages.hasOwnVote = false;
      const [, timeoutMs] = harness.settings.electionMs;
      const { stallLeftMs } = harness.disk;
      if (stallLeftMs < timeoutMs)
        throw notApplicable('the election timeout of n1 is longer than the lab can stall its disk');
      await harness.time.wait(Math.min(4 * timeoutMs, stallLeftMs));
      harness.judge.throwIfViolated();
      harness.judge.messages.hasOwnVote = true;
      await harness.disk.resume();
    },
  },
  'own-vote-survives-restart': {
    part: 'persistence',
    rule: 'votes-remembered',
    says: 'A candidate persists its vote for itself, so it cannot vote for another in that term after a restart.',
    reports: ['vesoft-inc/nebula#3415, 2021', 'wenweihu86/raft-java#57, 2025'],
    cluster: afterRestart,
    async run(harness) {
      const campaignAndRestart = async (): Promise<number> => {
        // Vote for n3 first, to detect a node that persists the new term together with the old votedFor.
        const { term } = await startCampaign(harness, await getVote(harness, 'n3'));
        // A candidate may request votes while its own vote is still being written, so give it time.
        await harness.time.wait(2 * harness.heartbeatMs);
        harness.judge.messages.persistedOwnVote(term);
        await harness.restart();
        return term;
      };
      await requestVoteIn(harness, campaignAndRestart, ['n3']);
    },
  },
  'refused-write-not-acknowledged': {
    part: 'persistence',
    rule: 'durable-before-said',
    says: 'A follower does not acknowledge entries if the disk write fails.',
    reports: ['rostamlabs/rostam#94, 2026'],
    ...onFailingDisk,
    async run(harness) {
      const leader = await followLeader(harness, 'two');
      harness.mayExit = true;
      await harness.disk.refuseWrites();
      leader.write('x', 'one');
      must.notAccept(
        await leader.send(leader.lastIndex - 1),
        leader.lastIndex,
        'an entry that it had failed to write to disk',
        { proves: 'durable-before-said' },
      );
    },
  },
  'cut-short-write-harms-nothing': {
    part: 'persistence',
    rule: 'log-remembered',
    says: 'A power cut during a disk write does not lose acknowledged entries.',
    reports: ['RedisLabs/redisraft#127, 2021'],
    cluster: { powerCuts: true, snapshotEntries: 8 },
    async run(harness) {
      let log = new FakeLog(harness.commands.first);
      for (let cut = 0; cut < powerCutCount; cut += 1) {
        // Each leader has the entries that the previous leader committed. It does not have the entries that
        // the node was writing when the power was cut.
        const leader = harness.lead(cut % 2 === 0 ? 'n2' : 'n3', log);
        await leader.write('x', 'one').replicateCommitted();
        log = leader.log.copy();
        const write = harness.replayed.replay(leader.term, 'x', 'one');
        leader.appendLocally(...Array.from({ length: pendingWrites }, () => write));
        void leader.send(log.last.index);
        // In even rounds, stall the disk so that the entries are still unflushed when the power is cut. In
        // odd rounds the power cut can hit any stage of the write.
        if (cut % 2 === 0 && harness.disk.canFail) await harness.disk.stall();
        await harness.time.wait(cut / 2);
        try {
          await restartWithoutLeader(harness);
        } catch (error) {
          // A timeout is not a witness, because a correct node may start slowly on an overloaded machine.
          if (!(error instanceof NodeStartError) || error.reason !== 'exited') throw error;
          throw violation(
            { exited: harness.inaction },
            'a successful restart after a power cut',
            error.message,
          );
        }
        await must.retainEntry(harness, log.last, 'after a power cut', lostInRestart('log-remembered'));
      }
    },
  },
};
