/** The index that a leader names to followers and learners that are read (thesis §6.4). */
import type { NodeId } from '../../formats/history/history.ts';
import { carriesEntries } from '../harness/calls.ts';
import { allDelivered, allLost } from '../harness/delivery.ts';
import { commitChange } from '../harness/members.ts';
import { prematureResponse } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence, notApplicable } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';
import { afterLeasesMs, depose, followUnawares, wide } from './reads.ts';

/** The read index that the node names to a follower, if it names one. */
async function readIndex(harness: Harness, term: number, follower = 'n3'): Promise<number | undefined> {
  const answer = harness.peers.call(follower, { type: 'ReadIndex', term });
  return (await prematureResponse(harness, answer, afterLeasesMs))?.index ?? undefined;
}

/** The node leads, x = one is committed, and it names a read index to its followers. */
async function namesReadIndex(harness: Harness, follower?: NodeId): Promise<number> {
  // On a busy machine the node may lose its leadership meanwhile.
  for (let tries = 0; tries < triesMax; tries += 1) {
    const term = await harness.letLeadAndCommit('x', 'one');
    if ((await readIndex(harness, term, follower)) !== undefined) return term;
  }
  throw notApplicable('n1 names no read index to its followers');
}

const triesMax = 3;

async function mustNameNoReadIndex(harness: Harness, term: number, why: string): Promise<void> {
  const index = await readIndex(harness, term);
  if (index !== undefined) throw new RuleBreach(`no read index, ${why}`, `n1 names index ${index}`);
}

export const readIndexes: CaseDefinitions = {
  'read-index-covers-earlier-terms': {
    rule: 'reads-need-own-term',
    says: 'A new leader names a read index that covers all entries committed before its election.',
    reports: ['tikv/tikv#6340, 2019', 'tikv/tikv#9239, 2020'],
    async ask(harness) {
      const leader = await followUnawares(harness);
      const term = await harness.letLead();
      const endMs = harness.time.nowMs + harness.settings.electionMs[1];
      let index: number | undefined;
      while (index === undefined && harness.time.nowMs < endMs) index = await readIndex(harness, term);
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
    async ask(harness) {
      const term = await namesReadIndex(harness);
      harness.peers.fate = (_, call) => (carriesEntries(call) ? 'answered' : 'held');
      const first = readIndex(harness, term);
      await harness.time.wait(harness.heartbeatMs / 2);
      await harness.commit('x', 'two');
      const { index } = harness.peers.latestLog.last;
      const second = readIndex(harness, term, 'n2');
      await harness.time.wait(harness.heartbeatMs / 2);
      harness.peers.fate = allDelivered;
      harness.peers.release();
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
    async ask(harness) {
      const term = await namesReadIndex(harness, 'n2');
      await commitChange(harness, 'makes n2 a learner', ['n1'], ['n2']);
      if (!(await harness.time.succeeds(async () => (await readIndex(harness, term, 'n2')) !== undefined)))
        throw new RuleBreach('a read index for the learner n2', 'n1 names none');
      harness.peers.fate = allLost;
      await must.serve(harness, 'since it is the only voter');
    },
  },
  'deposed-leader-names-no-read-index': {
    rule: 'reads-need-round',
    says: 'A node that leads no more names no read index.',
    async ask(harness) {
      await namesReadIndex(harness);
      const next = harness.lead('n2', harness.peers.latestLog);
      await next.send(next.lastIndex);
      await mustNameNoReadIndex(harness, next.term, 'since n2 leads');
    },
  },
  'read-index-needs-majority': {
    rule: 'reads-need-round',
    says: 'A leader names a read index only after a majority has confirmed it.',
    reports: ['rabbitmq/ra#340, 2022'],
    cluster: wide,
    async ask(harness) {
      const term = await namesReadIndex(harness);
      await depose(harness);
      await mustNameNoReadIndex(harness, term, 'since nobody answers its heartbeats');
    },
  },
};
