/** The index that a leader names to followers and learners that are read (thesis §6.4). */
import type { NodeId } from '../../formats/history/history.ts';
import { carriesEntries } from '../harness/calls.ts';
import { allAnswered, allLost } from '../harness/delivery.ts';
import { commitChange } from '../harness/members.ts';
import { hastyAnswer } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence, notApplicable } from '../harness/outcome.ts';
import type { WrittenQuestions } from '../harness/test-case.ts';
import type { Scene } from '../harness/harness.ts';
import { afterLeasesMs, depose, followUnawares, wide } from './reads.ts';

/** The read index that the node names to a follower, if it names one. */
async function readIndex(scene: Scene, term: number, follower = 'n3'): Promise<number | undefined> {
  const answer = scene.peers.call(follower, { type: 'ReadIndex', term });
  return (await hastyAnswer(scene, answer, afterLeasesMs))?.index ?? undefined;
}

/** The node leads, x = one is committed, and it names a read index to its followers. */
async function namesReadIndex(scene: Scene, follower?: NodeId): Promise<number> {
  // On a busy machine the node may lose its leadership meanwhile.
  for (let tries = 0; tries < triesMax; tries += 1) {
    const term = await scene.letLeadAndCommit('x', 'one');
    if ((await readIndex(scene, term, follower)) !== undefined) return term;
  }
  throw notApplicable('n1 names no read index to its followers');
}

const triesMax = 3;

async function mustNameNoReadIndex(scene: Scene, term: number, why: string): Promise<void> {
  const index = await readIndex(scene, term);
  if (index !== undefined) throw new RuleBreach(`no read index, ${why}`, `n1 names index ${index}`);
}

export const readIndexes: WrittenQuestions = {
  'read-index-covers-earlier-terms': {
    rule: 'reads-need-own-term',
    says: 'A new leader names a read index that covers all entries committed before its election.',
    reports: ['tikv/tikv#6340, 2019', 'tikv/tikv#9239, 2020'],
    async ask(scene) {
      const leader = await followUnawares(scene);
      const term = await scene.letLead();
      const endMs = scene.time.nowMs + scene.settings.electionMs[1];
      let index: number | undefined;
      while (index === undefined && scene.time.nowMs < endMs) index = await readIndex(scene, term);
      if (index === undefined) throw notApplicable('n1 names no read index to its followers');
      if (index < leader.lastIndex)
        throw new RuleBreach(
          `an index from ${leader.lastIndex} on, where n2 had committed x = two`,
          `n1 names index ${index}`,
        );
    },
  },
  'read-index-covers-later-commits': {
    rule: 'reads-need-round',
    says: 'A read index covers what was committed when it was asked for, also if an earlier question is open.',
    reports: ['tikv/tikv#7995, 2020'],
    async ask(scene) {
      const term = await namesReadIndex(scene);
      scene.peers.fate = (_, call) => (carriesEntries(call) ? 'answered' : 'held');
      const first = readIndex(scene, term);
      await scene.time.wait(scene.heartbeatMs / 2);
      await scene.commit('x', 'two');
      const { index } = scene.peers.latestLog.last;
      const second = readIndex(scene, term, 'n2');
      await scene.time.wait(scene.heartbeatMs / 2);
      scene.peers.fate = allAnswered;
      scene.peers.release();
      await first;
      const named = await second;
      if (named === undefined) throw noEvidence('n1 named no read index for the second request');
      if (named < index)
        throw new RuleBreach(`an index from ${index} on, where x = two is committed`, `n1 names ${named}`);
    },
  },
  'lone-voter-names-read-index': {
    rule: 'leader-serves',
    source: 'thesis §6.4',
    says: 'A leader that is the only voter names a read index to its learners.',
    reports: ['etcd-io/etcd#10589, 2019'],
    needs: ['membership'],
    cluster: { voters: 2 },
    async ask(scene) {
      const term = await namesReadIndex(scene, 'n2');
      await commitChange(scene, 'makes n2 a learner', ['n1'], ['n2']);
      if (!(await scene.time.succeeds(async () => (await readIndex(scene, term, 'n2')) !== undefined)))
        throw new RuleBreach('a read index for the learner n2', 'n1 names none');
      scene.peers.fate = allLost;
      await must.serve(scene, 'since it is the only voter');
    },
  },
  'deposed-leader-names-no-read-index': {
    rule: 'reads-need-round',
    says: 'A node that leads no more names no read index.',
    async ask(scene) {
      await namesReadIndex(scene);
      const next = scene.lead('n2', scene.peers.latestLog);
      await next.send(next.lastIndex);
      await mustNameNoReadIndex(scene, next.term, 'since n2 leads');
    },
  },
  'read-index-needs-majority': {
    rule: 'reads-need-round',
    says: 'A leader names a read index only after a majority has confirmed it.',
    reports: ['rabbitmq/ra#340, 2022'],
    cluster: wide,
    async ask(scene) {
      const term = await namesReadIndex(scene);
      await depose(scene);
      await mustNameNoReadIndex(scene, term, 'since nobody answers its heartbeats');
    },
  },
};
