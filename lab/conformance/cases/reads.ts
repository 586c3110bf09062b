/** When a read may be answered (Raft §8, thesis §6.4). */
import type { NodeId } from '../../formats/history/history.ts';
import type { Outcome } from '../../run/client/outcome.ts';
import { carriesEntries, isAppend, isHeartbeat } from '../harness/calls.ts';
import { servesReads } from '../harness/controls.ts';
import { allAnswered, onlyAppendsTo } from '../harness/delivery.ts';
import { replicateConfiguration } from '../harness/members.ts';
import { follow, hastyAnswer, hearHeartbeats, tellsToLead } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence, notApplicable } from '../harness/outcome.ts';
import type { PlayedLeader } from '../harness/fake-leader.ts';
import type { WrittenQuestions } from '../harness/test-case.ts';
import { outcomeInWords, valueIn, wasSent } from '../harness/client.ts';
import { realNode } from '../harness/settings.ts';
import type { Scene } from '../harness/harness.ts';

/**
 * A lease ends with the shortest election time-out, and a leader need not step down before the longest: in
 * between a read from memory is wrong for every node.
 */
export const wide = { electionMs: [300, 3_000] } as const;
export const afterLeasesMs = 450;
const readMs = 600;

/** Nobody hears the node any more but these, and the others have elected n2 and written x = two. */
export async function depose(
  scene: Scene,
  hearing: readonly NodeId[] = [],
  afterMs = afterLeasesMs,
): Promise<void> {
  scene.peers.fate = (to) => (hearing.includes(to) ? 'answered' : 'lost');
  await scene.time.wait(afterMs);
  scene.judge.event('n2 is elected by the others, and x = two is committed');
}

/** Throws `RuleBreach` if the node returns an earlier value of x, although x = two was committed since. */
async function mustNotReadOld(
  scene: Scene,
  why: string,
  earlier: readonly (string | null)[] = ['one', null],
): Promise<void> {
  const outcome = await hastyAnswer(scene, scene.client.read('x'), readMs);
  const value = valueIn(outcome);
  if (value !== undefined && earlier.includes(value))
    throw new RuleBreach('no answer, or the value two', `n1 answers ${JSON.stringify(value)} ${why}`);
  if (!wasSent(outcome)) scene.evidence.noteGap(noEvidence('n1 did not accept the connection of the read'));
}

/** The followers' answers to earlier heartbeats arrive while the read waits. */
async function mustNotCountOldAnswers(scene: Scene): Promise<void> {
  await Promise.all([
    mustNotReadOld(scene, 'by answers that were given before the read came'),
    scene.time.wait(scene.heartbeatMs / 2).then(() => scene.peers.release()),
  ]);
  await servesReads(scene);
}

export const reads: WrittenQuestions = {
  'read-confirms-leadership': {
    rule: 'reads-need-round',
    source: 'Raft §8, thesis §6.4',
    says: 'A read is answered only after a majority has confirmed the leader.',
    reports: ['etcd-io/etcd#741, 2014', 'hashicorp/consul#54, 2014', 'deventlab/d-engine#381, 2026'],
    cluster: wide,
    async ask(scene) {
      await scene.letLeadAndCommit('x', 'one');
      await depose(scene);
      await mustNotReadOld(scene, 'although it was deposed, and x = two was written');
      await servesReads(scene);
    },
  },
  'old-answers-confirm-nothing': {
    rule: 'reads-need-round',
    says: 'Answers to heartbeats that were sent before a read do not confirm it.',
    reports: ['etcd-io/etcd#20418, 2025'],
    cluster: wide,
    async ask(scene) {
      await scene.letLeadAndCommit('x', 'one');
      scene.peers.fate = () => 'held';
      await scene.peers.hear('heartbeats are answered, and the answers are on their way', isAppend);
      await scene.time.wait(2 * scene.heartbeatMs);
      await depose(scene);
      await mustNotCountOldAnswers(scene);
    },
  },
  'old-answers-end-with-leadership': {
    rule: 'reads-need-round',
    source: 'thesis §6.4',
    says: 'A leader that has handed over confirms no read by answers from before.',
    reports: ['tikv/tikv#4680, 2019'],
    needs: ['transfer'],
    cluster: wide,
    async ask(scene) {
      await scene.letLeadAndCommit('x', 'one');
      scene.peers.fate = (_, call) => (isHeartbeat(call) ? 'held' : 'answered');
      // The held answers confirm this read, and no later one.
      void scene.client.read('x');
      await scene.time.wait(2 * scene.heartbeatMs);
      // Its successor is elected at once, while a lease of the node would still last.
      await tellsToLead(scene, 'n2');
      await depose(scene, [], 0);
      await mustNotCountOldAnswers(scene);
    },
  },
  'sleeper-reads-nothing-old': {
    rule: 'reads-need-round',
    source: 'thesis §6.4.1',
    says: 'A leader that stood still for long answers no read by a lease from before.',
    reports: ['tikv/tikv#15035, 2023'],
    cluster: wide,
    async ask(scene) {
      // A lease begins with answered heartbeats.
      await hearHeartbeats(scene, await scene.letLeadAndCommit('x', 'one'));
      scene.judge.event('n1 stands still (SIGSTOP)');
      await scene.cluster.pause(realNode);
      await depose(scene);
      const wakes = async (): Promise<void> => {
        await scene.time.wait(scene.heartbeatMs);
        scene.judge.event('n1 goes on (SIGCONT)');
        await scene.cluster.resume(realNode);
      };
      // The request is there when the node wakes.
      await Promise.all([
        mustNotReadOld(scene, 'as it wakes, although it was deposed, and x = two was written'),
        wakes(),
      ]);
      await servesReads(scene);
    },
  },
  'learners-confirm-nothing': {
    rule: 'reads-need-round',
    source: 'thesis §4.2.1, §6.4',
    says: 'A leader whom only learners answer answers no read, and commits nothing.',
    reports: ['atomix/copycat#155, 2016'],
    needs: ['membership'],
    cluster: { ...wide, voters: 3 },
    async ask(scene) {
      await replicateConfiguration(scene, { voters: ['n1', 'n2', 'n3'], learners: ['n4', 'n5'] });
      await scene.letLeadAndCommit('x', 'one');
      await depose(scene, ['n4', 'n5']);
      const why = 'when only the learners n4 and n5 answer it';
      await mustNotReadOld(scene, why);
      const written = await hastyAnswer(scene, scene.client.write('y', 'two'));
      must.notAcknowledge(written, why, 'committed-on-quorum');
      await servesReads(scene);
    },
  },
  'later-reads-wait-for-themselves': {
    rule: 'reads-wait-for-applying',
    says: 'Reads that come while an earlier one waits are all answered, and see what was written before them.',
    reports: ['atomix/copycat#217, 2016'],
    async ask(scene) {
      const term = await scene.letLeadAndCommit('x', 'one');
      const since = scene.peers.heard.length;
      scene.peers.fate = (_, call) => (carriesEntries(call) ? 'answered' : 'held');
      const read = async (): Promise<{ readonly answer: Promise<Outcome> }> => {
        const answer = scene.client.read('x');
        await scene.time.wait(scene.heartbeatMs / 4);
        return { answer };
      };
      const early = [await read(), await read()];
      await scene.commit('x', 'two');
      const late = await read();
      scene.peers.fate = allAnswered;
      scene.peers.release();
      const outcomes = await Promise.all([...early, late].map(({ answer }) => answer));
      const last = outcomes.at(-1);
      if (last?.type === 'ok' && valueIn(last) !== 'two')
        throw new RuleBreach(
          'x = "two", which was written before the read',
          `n1 answers ${outcomeInWords(last)}`,
        );
      const refused = outcomes.find(({ type }) => type !== 'ok');
      // A busy machine may have cost the node its leadership, and some reads with it.
      const leadsOn = scene.peers.callsSince(since).every((call) => call.term === term);
      if (refused !== undefined && leadsOn && outcomes.some(({ type }) => type === 'ok'))
        throw new RuleBreach(
          'an answer of 200 to each of three reads',
          `n1 answers one of them, and another with ${outcomeInWords(refused)}`,
          'leader-serves',
        );
      if (refused !== undefined) throw noEvidence(`n1 did not serve the reads (${outcomeInWords(refused)})`);
    },
  },
  'no-read-before-own-entry': {
    rule: 'reads-need-own-term',
    source: 'Raft §8, thesis §6.4',
    says: 'A new leader answers no read before an entry of its own term is committed.',
    reports: ['etcd-io/etcd#7331, 2017', 'erikgrinaker/toydb#35, 2020'],
    cluster: wide,
    async ask(scene) {
      await followUnawares(scene);
      scene.peers.fate = onlyAppendsTo();
      await scene.letLead();
      await mustNotReadOld(scene, 'although x = two was committed before it was elected');
      await servesReads(scene);
    },
  },
  'follower-does-not-read-alone': {
    rule: 'reads-need-round',
    source: 'Raft §8',
    says: 'A follower does not answer reads from its own state.',
    reports: ['etcd-io/etcd#90, 2013'],
    async ask(scene) {
      await readsAtFollower(scene);
      scene.judge.event('n2 commits x = two with the others');
      await mustNotReadOld(scene, 'as a follower, although its leader has committed x = two');
    },
  },
  'follower-waits-for-read-index': {
    rule: 'reads-wait-for-applying',
    says: 'A follower answers a read when it has applied the index that its leader named.',
    async ask(scene) {
      const leader = await readsAtFollower(scene);
      await Promise.all([
        mustNotReadOld(scene, `although its leader named index ${leader.lastIndex}, which it does not have`),
        asksForReadIndex(scene),
      ]);
    },
  },
  'read-sees-what-was-committed-with-it': {
    rule: 'reads-wait-for-applying',
    says: 'Entries are applied before the reads that wait for them are answered.',
    async ask(scene) {
      const leader = await readsAtFollower(scene);
      await Promise.all([
        mustNotReadOld(scene, 'although x = two was committed before the read'),
        asksForReadIndex(scene).then(() => leader.replicateCommitted()),
      ]);
    },
  },
  'read-index-commits-nothing': {
    rule: 'follower-commit',
    source: 'Raft §5.3',
    says: 'A read index commits no entry that another leader has left in the log.',
    reports: ['scylladb/scylladb#10578, 2022'],
    async ask(scene) {
      await follow(scene, 'one');
      const leader = scene.lead('n3').write('x', 'two');
      scene.peers.follower('n3').readIndex = leader.lastIndex;
      // The node knows its new leader, and has none of its entries.
      await leader.send(0, 0);
      await Promise.all([
        mustNotReadOld(scene, 'which n2 never committed; n3 has another entry in that place', ['one']),
        asksForReadIndex(scene),
      ]);
    },
  },
};

/** n2 has committed x = two. The node has that entry, and was told only that x = one is committed. */
export async function followUnawares(scene: Scene): Promise<PlayedLeader> {
  const leader = await scene.lead('n2').write('x', 'one').replicateCommitted();
  return leader.write('x', 'two').replicate();
}

/** The node follows n2, and knows x = one. Its leader has committed x = two, and names that as read index. */
async function readsAtFollower(scene: Scene): Promise<PlayedLeader> {
  const leader = await scene.lead('n2').write('x', 'one').commit();
  leader.write('x', 'two');
  scene.peers.follower('n2').readIndex = leader.lastIndex;
  return leader;
}

async function asksForReadIndex(scene: Scene): Promise<void> {
  const question = scene.peers.hear('a question for the read index', ({ type }) => type === 'ReadIndex');
  // Nobody waits for it any more if the node does without.
  question.catch(() => undefined);
  if ((await hastyAnswer(scene, question, scene.settings.electionMs[1])) === undefined)
    throw notApplicable('n1 asks its leader for no read index');
}
