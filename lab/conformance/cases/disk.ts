/** Promises that need the disk first (Raft, figure 2). Asked if disks can stall and lose their power. */
import { entryFor } from '../harness/commands.ts';
import { onlyAppendsTo, onlyVotesOf } from '../harness/delivery.ts';
import {
  afterRestart,
  requestVote,
  requestVoteIn,
  campaigns,
  follow,
  getVote,
  prematureResponse,
} from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, isSilence } from '../harness/outcome.ts';
import { FakeLog } from '../harness/fake-log.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';

const onFailingDisk = { cluster: { powerCuts: true }, failsDisk: true } as const;
/** A write that a power cut hits leaves something else each time. */
const cuts = 8;
const pendingWrites = 10;

export const disk: CaseDefinitions = {
  'vote-waits-for-disk': {
    rule: 'durable-before-said',
    says: 'A vote is given when it is on disk.',
    reports: ['robustmq/robustmq#2039, 2026'],
    ...onFailingDisk,
    async ask(harness) {
      // If n1 won an election meanwhile, it could have an entry that n3 lacks, and would rightly refuse it.
      await harness.peers.unheard(() => harness.disk.stall());
      const vote = requestVote(harness, 'n2', harness.peers.newTerm());
      must.notVote(await prematureResponse(harness, vote), 'while its disk takes nothing');
      await harness.disk.resume();
      await vote;
      await getVote(harness, 'n3');
    },
  },
  'acknowledgement-waits-for-disk': {
    rule: 'durable-before-said',
    says: 'Entries are acknowledged when they are on disk.',
    reports: ['cloud-software-foundation/c5#263, 2014', 'yugabyte/yugabyte-db#32875, 2026'],
    ...onFailingDisk,
    async ask(harness) {
      const leader = await follow(harness, 'two');
      await harness.disk.stall();
      leader.write('x', 'one');
      const before = leader.lastIndex - 1;
      must.refuse(
        await prematureResponse(harness, leader.send(before)),
        'an entry while its disk takes nothing',
      );
      await harness.disk.resume();
    },
  },
  'replaced-entry-waits-for-disk': {
    rule: 'durable-before-said',
    says: 'An entry that takes the place of another is acknowledged when it is on disk itself.',
    reports: ['rabbitmq/ra#637, 2026'],
    ...onFailingDisk,
    async ask(harness) {
      await follow(harness, 'one', 'two');
      const next = await harness.lead('n3').replicate();
      await harness.disk.stall();
      const before = next.lastIndex;
      next.write('y', 'one');
      void next.send(before);
      await harness.time.wait(harness.heartbeatMs);
      const answer = await prematureResponse(harness, next.send(next.lastIndex));
      if (answer?.matchIndex === undefined || answer.matchIndex > before)
        must.refuse(answer, `an entry in the place of another while its disk takes nothing`);
      await harness.disk.resume();
    },
  },
  'own-copy-waits-for-disk': {
    rule: 'durable-before-said',
    source: 'thesis §10.2.1',
    says: 'A leader counts its own copy of an entry when it is on disk.',
    reports: ['etcd-io/etcd#14370, 2022'],
    ...onFailingDisk,
    async ask(harness) {
      await harness.letLeadAndCommit();
      harness.peers.fate = onlyAppendsTo('n2', 'n3');
      await harness.disk.stall();
      const write = harness.client.write('x', 'one');
      must.leaveOpen(
        await prematureResponse(harness, write),
        'when n2 and n3 have it, and its own disk takes nothing',
      );
      await harness.disk.resume();
    },
  },
  'own-vote-waits-for-disk': {
    rule: 'durable-before-said',
    says: 'A candidate counts its own vote when it is on disk.',
    ...onFailingDisk,
    async ask(harness) {
      harness.peers.fate = onlyVotesOf('n2', 'n3');
      // It votes for itself only when it hears no leader, and then its disk takes nothing any more.
      await follow(harness);
      await harness.disk.stall();
      harness.leaveAlone();
      // Only n2 and n3 vote, so that the node must not lead without a vote of its own.
      harness.judge.messages.hasOwnVote = false;
      await harness.time.wait(4 * harness.settings.electionMs[1]);
      harness.judge.throwBreach();
      harness.judge.messages.hasOwnVote = true;
      await harness.disk.resume();
    },
  },
  'own-vote-survives-restart': {
    rule: 'votes-remembered',
    says: 'A candidate has its vote for itself on disk before it asks others.',
    reports: ['vesoft-inc/nebula#3415, 2021', 'wenweihu86/raft-java#57, 2025'],
    cluster: afterRestart,
    async ask(harness) {
      const campaignAndRestart = async (): Promise<number> => {
        // The vote of an earlier term must not stand beside the new term on the disk.
        const { term } = await campaigns(harness, await getVote(harness, 'n3'));
        await harness.restart();
        return term;
      };
      await requestVoteIn(harness, campaignAndRestart, ['n3']);
    },
  },
  'refused-write-not-acknowledged': {
    rule: 'durable-before-said',
    says: 'Entries that the disk refuses are not acknowledged.',
    reports: ['rostamlabs/rostam#94, 2026'],
    ...onFailingDisk,
    async ask(harness) {
      const leader = await follow(harness, 'two');
      harness.mayEnd = true;
      await harness.disk.refuseWrites();
      leader.write('x', 'one');
      must.refuse(await leader.send(leader.lastIndex - 1), 'an entry that its disk has refused');
    },
  },
  'cut-short-write-harms-nothing': {
    rule: 'log-remembered',
    says: 'A power cut in the midst of a write costs no entry that was acknowledged.',
    reports: ['RedisLabs/redisraft#127, 2021'],
    cluster: { powerCuts: true, snapshotEntries: 8 },
    async ask(harness) {
      let log = new FakeLog(harness.commands.first);
      for (let cut = 0; cut < cuts; cut += 1) {
        // Each leader has the entries that the one before has committed, and not those that the power cut
        // hit.
        const leader = harness.lead(cut % 2 === 0 ? 'n2' : 'n3', log);
        const write = entryFor(harness.commands, leader.term, { key: 'x', value: 'one' });
        await leader.append(write).replicateCommitted();
        log = leader.log.copy();
        const acknowledged = leader.lastIndex;
        leader.append(...Array.from({ length: pendingWrites }, () => write));
        void leader.send(acknowledged);
        // Written and not flushed, or anywhere in between.
        if (cut % 2 === 0 && harness.disk.canFail) await harness.disk.stall();
        await harness.time.wait(cut / 2);
        try {
          await harness.restart();
        } catch (error) {
          if (!isSilence(error)) throw error;
          throw new RuleBreach('a node that starts again after a power cut', error.message);
        }
        const next = harness.lead(leader.name, log);
        await must.stillHave(next, 'after a power cut', acknowledged);
      }
    },
  },
};
