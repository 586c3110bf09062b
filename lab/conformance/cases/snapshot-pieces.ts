/** A snapshot comes in pieces, and something happens between two of them (Raft, figure 13). */
import { forgetLeader } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, notApplicable, NotSetUp } from '../harness/outcome.ts';
import { needing, type CaseDefinitions } from '../harness/test-case.ts';
import {
  install,
  leadBehindSnapshot,
  mustGoOn,
  mustHoldSnapshot,
  sendSecondPiece,
  sendSnapshot,
} from '../harness/send-snapshot.ts';

export const snapshotPieces: CaseDefinitions = needing(['snapshot'], {
  'half-a-snapshot-is-none': {
    rule: 'snapshots-are-whole',
    source: 'Raft, figure 13',
    says: 'Nothing of a snapshot is used before its last piece has come.',
    reports: ['camunda/camunda#4346, 2020'],
    async ask(harness) {
      const leader = leadBehindSnapshot(harness);
      await sendSnapshot(harness, leader, 1);
      leader.write('x', 'three');
      must.refuse(await leader.send(leader.lastIndex - 1), `an entry behind a snapshot of which it has half`);
      const whole = await sendSnapshot(harness, leader);
      // In a later term it would have refused everything.
      if (whole?.term !== leader.term)
        throw new NotSetUp('n1 takes the whole snapshot', 'it did not, or was in a later term');
    },
  },
  'unfinished-snapshot-gives-way': {
    rule: 'snapshots-are-whole',
    source: 'Raft, figure 13',
    says: 'A snapshot that its leader did not finish gives way to that of the next leader.',
    reports: ['vesoft-inc/nebula#4019, 2022'],
    async ask(harness) {
      await sendSnapshot(harness, leadBehindSnapshot(harness), 1);
      const leader = leadBehindSnapshot(harness, 'n3');
      if ((await harness.time.repeated(() => sendSnapshot(harness, leader))) === undefined)
        throw new RuleBreach('an answer to the snapshot of n3, of which n2 had sent half', 'n1 gives none');
      leader.knows(leader.lastIndex);
      await mustGoOn(leader, 'after n3 sent its snapshot, of which n2 had sent half');
    },
  },
  'slow-snapshot-goes-on': {
    rule: 'candidates-follow',
    source: 'Raft §5.2, figure 13',
    says: 'A node whose election time-out ends between two pieces of a snapshot follows its leader again.',
    reports: ['vesoft-inc/nebula#1769, 2020'],
    async ask(harness) {
      const silent = leadBehindSnapshot(harness);
      await sendSnapshot(harness, silent, 1);
      await forgetLeader(harness);
      const leader = harness.lead(silent.name, silent.log, silent.term);
      const answer = await harness.time.repeated(() => sendSnapshot(harness, leader));
      if (answer === undefined)
        throw new RuleBreach(`an answer to ${leader.name}, which still leads`, 'n1 gives none');
      if (answer.term !== leader.term)
        throw notApplicable('n1 asks for no pre-votes, so its time-out has ended the term of its leader');
      await mustGoOn(leader, 'after a snapshot that came slowly');
    },
  },
  'snapshot-begins-anew-after-restart': {
    rule: 'snapshots-are-whole',
    source: 'Raft, figure 13',
    says: 'A node that is started again between two pieces of a snapshot takes the snapshot from its beginning.',
    reports: ['logcabin/logcabin#174, 2015'],
    cluster: { powerCuts: true },
    async ask(harness) {
      const leader = leadBehindSnapshot(harness);
      await sendSnapshot(harness, leader, 1);
      await harness.restart();
      await sendSecondPiece(harness, leader);
      await install(harness);
      await mustHoldSnapshot(harness);
    },
  },
  'repeated-piece-harmless': {
    rule: 'snapshots-are-whole',
    source: 'Raft, figure 13',
    says: 'A piece of a snapshot that comes twice changes nothing.',
    async ask(harness) {
      const leader = leadBehindSnapshot(harness);
      await sendSnapshot(harness, leader, 1);
      await sendSnapshot(harness, leader);
      leader.knows(leader.lastIndex);
      await mustHoldSnapshot(harness);
    },
  },
});
