/** Promises that need the disk first (Raft, figure 2). Asked if disks can stall and lose their power. */
import { entryFor } from '../harness/commands.ts';
import { onlyAppendsTo, onlyVotesOf } from '../harness/delivery.ts';
import {
  afterRestart,
  askForVote,
  askForVoteIn,
  campaigns,
  follow,
  getVote,
  hastyAnswer,
} from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, isSilence } from '../harness/outcome.ts';
import { PlayedLog } from '../harness/fake-log.ts';
import type { WrittenQuestions } from '../harness/test-case.ts';

const onFailingDisk = { cluster: { powerCuts: true }, failsDisk: true } as const;
/** A write that a power cut hits leaves something else each time. */
const cuts = 8;
const pendingWrites = 10;

export const disk: WrittenQuestions = {
  'vote-waits-for-disk': {
    rule: 'durable-before-said',
    says: 'A vote is given when it is on disk.',
    reports: ['robustmq/robustmq#2039, 2026'],
    ...onFailingDisk,
    async ask(scene) {
      // If n1 won an election meanwhile, it could have an entry that n3 lacks, and would rightly refuse it.
      await scene.peers.unheard(() => scene.disk.stall());
      const vote = askForVote(scene, 'n2', scene.peers.newTerm());
      must.notVote(await hastyAnswer(scene, vote), 'while its disk takes nothing');
      await scene.disk.resume();
      await vote;
      await getVote(scene, 'n3');
    },
  },
  'acknowledgement-waits-for-disk': {
    rule: 'durable-before-said',
    says: 'Entries are acknowledged when they are on disk.',
    reports: ['cloud-software-foundation/c5#263, 2014', 'yugabyte/yugabyte-db#32875, 2026'],
    ...onFailingDisk,
    async ask(scene) {
      const leader = await follow(scene, 'two');
      await scene.disk.stall();
      leader.write('x', 'one');
      const before = leader.lastIndex - 1;
      must.refuse(await hastyAnswer(scene, leader.send(before)), 'an entry while its disk takes nothing');
      await scene.disk.resume();
    },
  },
  'replaced-entry-waits-for-disk': {
    rule: 'durable-before-said',
    says: 'An entry that takes the place of another is acknowledged when it is on disk itself.',
    reports: ['rabbitmq/ra#637, 2026'],
    ...onFailingDisk,
    async ask(scene) {
      await follow(scene, 'one', 'two');
      const next = await scene.lead('n3').replicate();
      await scene.disk.stall();
      const before = next.lastIndex;
      next.write('y', 'one');
      void next.send(before);
      await scene.time.wait(scene.heartbeatMs);
      const answer = await hastyAnswer(scene, next.send(next.lastIndex));
      if (answer?.matchIndex === undefined || answer.matchIndex > before)
        must.refuse(answer, `an entry in the place of another while its disk takes nothing`);
      await scene.disk.resume();
    },
  },
  'own-copy-waits-for-disk': {
    rule: 'durable-before-said',
    source: 'thesis §10.2.1',
    says: 'A leader counts its own copy of an entry when it is on disk.',
    reports: ['etcd-io/etcd#14370, 2022'],
    ...onFailingDisk,
    async ask(scene) {
      await scene.letLeadAndCommit();
      scene.peers.fate = onlyAppendsTo('n2', 'n3');
      await scene.disk.stall();
      const write = scene.client.write('x', 'one');
      must.leaveOpen(
        await hastyAnswer(scene, write),
        'when n2 and n3 have it, and its own disk takes nothing',
      );
      await scene.disk.resume();
    },
  },
  'own-vote-waits-for-disk': {
    rule: 'durable-before-said',
    says: 'A candidate counts its own vote when it is on disk.',
    ...onFailingDisk,
    async ask(scene) {
      scene.peers.fate = onlyVotesOf('n2', 'n3');
      // It votes for itself only when it hears no leader, and then its disk takes nothing any more.
      await follow(scene);
      await scene.disk.stall();
      scene.leaveAlone();
      // Only n2 and n3 vote, so that the node must not lead without a vote of its own.
      scene.judge.messages.hasOwnVote = false;
      await scene.time.wait(4 * scene.settings.electionMs[1]);
      scene.judge.throwBreach();
      scene.judge.messages.hasOwnVote = true;
      await scene.disk.resume();
    },
  },
  'own-vote-survives-restart': {
    rule: 'votes-remembered',
    says: 'A candidate has its vote for itself on disk before it asks others.',
    reports: ['vesoft-inc/nebula#3415, 2021', 'wenweihu86/raft-java#57, 2025'],
    cluster: afterRestart,
    async ask(scene) {
      const campaignAndRestart = async (): Promise<number> => {
        // The vote of an earlier term must not stand beside the new term on the disk.
        const { term } = await campaigns(scene, await getVote(scene, 'n3'));
        await scene.restart();
        return term;
      };
      await askForVoteIn(scene, campaignAndRestart, ['n3']);
    },
  },
  'refused-write-not-acknowledged': {
    rule: 'durable-before-said',
    says: 'Entries that the disk refuses are not acknowledged.',
    reports: ['rostamlabs/rostam#94, 2026'],
    ...onFailingDisk,
    async ask(scene) {
      const leader = await follow(scene, 'two');
      scene.mayEnd = true;
      await scene.disk.refuseWrites();
      leader.write('x', 'one');
      must.refuse(await leader.send(leader.lastIndex - 1), 'an entry that its disk has refused');
    },
  },
  'cut-short-write-harms-nothing': {
    rule: 'log-remembered',
    says: 'A power cut in the midst of a write costs no entry that was acknowledged.',
    reports: ['RedisLabs/redisraft#127, 2021'],
    cluster: { powerCuts: true, snapshotEntries: 8 },
    async ask(scene) {
      let log = new PlayedLog(scene.commands.first);
      for (let cut = 0; cut < cuts; cut += 1) {
        // Each leader has the entries that the one before has committed, and not those that the power cut
        // hit.
        const leader = scene.lead(cut % 2 === 0 ? 'n2' : 'n3', log);
        const write = entryFor(scene.commands, leader.term, { key: 'x', value: 'one' });
        await leader.append(write).replicateCommitted();
        log = leader.log.copy();
        const acknowledged = leader.lastIndex;
        leader.append(...Array.from({ length: pendingWrites }, () => write));
        void leader.send(acknowledged);
        // Written and not flushed, or anywhere in between.
        if (cut % 2 === 0 && scene.disk.canFail) await scene.disk.stall();
        await scene.time.wait(cut / 2);
        try {
          await scene.restart();
        } catch (error) {
          if (!isSilence(error)) throw error;
          throw new RuleBreach('a node that starts again after a power cut', error.message);
        }
        const next = scene.lead(leader.name, log);
        await must.stillHave(next, 'after a power cut', acknowledged);
      }
    },
  },
};
