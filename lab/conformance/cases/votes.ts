/**
 * Which candidates a node votes for (Raft §5.1, §5.2, §5.4.1). Its messages show a second vote in a term, and a
 * vote for an older log: the scene judges them.
 */
import type { Answer } from '../../formats/history/rpc.ts';
import type { Position } from '../../check/invariants/term-log.ts';
import { isCampaign, isPreVote } from '../harness/calls.ts';
import { describeResponse } from '../harness/transcript.ts';
import { allLost } from '../harness/delivery.ts';
import {
  afterRestart,
  requestVote,
  requestVoteIn,
  callsElection,
  campaigns,
  follow,
  forgetLeader,
  getVote,
  restartAlone,
  voteRequest,
  waitedMs,
} from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence, notApplicable } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

/**
 * n2 has led, and the node has two entries of its term, of which none is committed.
 * @returns where its log ends
 */
async function withTwoEntries(harness: Harness): Promise<Position> {
  const { log } = await follow(harness, 'one', 'two');
  await forgetLeader(harness);
  return log.last;
}

export const votes: CaseDefinitions = {
  'no-vote-for-older-term': {
    rule: 'earlier-terms-ignored',
    says: 'A candidate of an earlier term gets no vote.',
    withoutWrites: true,
    async ask(harness) {
      const term = await getVote(harness, 'n2');
      must.notVote(
        await requestVote(harness, 'n3', term - 1),
        `of term ${term - 1}, although it is in term ${term}`,
      );
    },
  },
  'one-vote': {
    rule: 'one-vote-a-term',
    says: 'A node votes once in a term, for the candidate that asks first, and anew in the next one.',
    reports: ['vesoft-inc/nebula#2405, 2020'],
    withoutWrites: true,
    async ask(harness) {
      await requestVoteIn(harness, () => getVote(harness, 'n2'), ['n3', 'n4', 'n5']);
      await getVote(harness, 'n4');
    },
  },
  'vote-remembered-under-its-leader': {
    rule: 'one-vote-a-term',
    says: 'A vote counts to the end of its term, also if its candidate leads meanwhile.',
    reports: [
      'etcd-io/etcd#2461, 2015',
      'camunda/camunda#5356, 2020',
      'redpanda-data/redpanda#19, 2020',
      'microsoft/CCF#8094, 2026',
    ],
    async ask(harness) {
      const begin = async (): Promise<number> => leadAndLeave(harness, await getVote(harness, 'n2'));
      await requestVoteIn(harness, begin, candidatesInTurn, { pauseMs: harness.heartbeatMs });
    },
  },
  'own-vote-remembered-under-a-leader': {
    rule: 'one-vote-a-term',
    says: 'A candidate that lost has voted for itself, also when it follows the leader of that term.',
    reports: ['eliben/raft#27, 2026'],
    withoutWrites: true,
    async ask(harness) {
      const lose = async (): Promise<number> => leadAndLeave(harness, (await campaigns(harness)).term);
      await requestVoteIn(harness, lose, candidatesInTurn, { pauseMs: harness.heartbeatMs });
      await getVote(harness, 'n4');
    },
  },
  'vote-given-again': {
    rule: 'vote-repeated',
    says: 'A candidate that asks again in the same term gets the same vote.',
    reports: ['butaneprotocol/oracles#18, 2024'],
    withoutWrites: true,
    async ask(harness) {
      const answer = await requestVoteIn(harness, () => getVote(harness, 'n2'), ['n2']);
      if (answer?.voteGranted === false)
        throw new RuleBreach(
          'the vote again, since the first answer may have been lost',
          `n1 answers ${describeResponse(answer)}`,
        );
      if (answer === undefined) throw noEvidence('n1 did not respond to the repeated request in time');
    },
  },
  'newer-last-term-wins': {
    rule: 'votes-for-newer-logs',
    says: 'A longer log whose last term is older gets no vote.',
    reports: ['ktoso/akka-raft#51, 2015'],
    async ask(harness) {
      const { index, term } = await withTwoEntries(harness);
      await requestVote(harness, 'n3', harness.peers.newTerm(), { index: index + 5, term: term - 1 });
      await getVote(harness, 'n4');
    },
  },
  'shorter-log-loses': {
    rule: 'votes-for-newer-logs',
    says: 'A shorter log with the same last term gets no vote.',
    reports: ['ktoso/akka-raft#51, 2015'],
    async ask(harness) {
      const { index, term } = await withTwoEntries(harness);
      await requestVote(harness, 'n3', harness.peers.newTerm(), { index: index - 1, term });
      await getVote(harness, 'n4');
    },
  },
  'newer-log-gets-vote': {
    rule: 'votes-for-newer-logs',
    says: 'A shorter log whose last term is newer gets the vote.',
    reports: ['hashicorp/raft#94, 2016', 'lerna-stack/akka-entity-replication#125, 2022'],
    async ask(harness) {
      const { index, term } = await withTwoEntries(harness);
      const last = { index: index - 1, term: term + 1 };
      await mustGetVote(harness, last, 'is shorter and ends with a newer term');
    },
  },
  'equal-log-gets-vote': {
    rule: 'votes-for-newer-logs',
    says: 'A log that is as up to date as the voter’s own gets the vote.',
    ask: async (harness) => mustGetVote(harness, await withTwoEntries(harness), 'is the same'),
  },
  'refusal-leaves-vote-free': {
    rule: 'votes-for-newer-logs',
    says: 'A node that refused one candidate still has its vote for another in the same term.',
    async ask(harness) {
      const last = await withTwoEntries(harness);
      const isGranted = await harness.time.succeeds(async () => {
        const term = harness.peers.newTerm();
        // Silence may be its refusal. It calls an election of its own soon, and then this term is over.
        await requestVote(harness, 'n3', term, { ...last, index: last.index - 1 }, waitedMs);
        const answer = await requestVote(harness, 'n4', term, last);
        return answer?.voteGranted === true;
      });
      if (!isGranted) throw new RuleBreach('a vote for n4, whose log is as good', 'n1 gives it to nobody');
    },
  },
  'pre-vote-for-newer-logs': {
    rule: 'votes-for-newer-logs',
    source: 'thesis §9.6',
    says: 'A candidate whose log lacks entries gets no pre-vote.',
    reports: ['ClickHouse/NuRaft#134, 2026'],
    async ask(harness) {
      await requirePreVotes(harness);
      const { index, term } = await withTwoEntries(harness);
      const answer = await askForPreVote(harness, { index: index - 1, term });
      must.notVote(answer, 'whose log lacks an entry, before its election');
      const givesPreVote = async (): Promise<boolean> =>
        (await askForPreVote(harness, { index, term }))?.voteGranted === true;
      if (!(await harness.time.succeeds(givesPreVote)))
        throw noEvidence('n1 gives no pre-vote to a candidate with an equal log either');
    },
  },
  'candidate-gives-pre-votes': {
    rule: 'votes-for-newer-logs',
    source: 'thesis §9.6',
    says: 'A candidate that nobody elects gives its pre-vote to another of its term, whose log is as good.',
    reports: ['rabbitmq/ra#439, 2024'],
    async ask(harness) {
      await requirePreVotes(harness);
      const last = await withTwoEntries(harness);
      harness.peers.fate = (_, call) => (isPreVote(call) ? 'answered' : 'lost');
      const response = await harness.time.repeated(async () => {
        const { term } = await callsElection(harness);
        const answer = await askForPreVote(harness, last, term);
        if (answer?.voteGranted === true) return 'granted';
        // On a busy machine the node may be in a later term by now.
        return (answer?.term ?? 0) > term ? 'too-late' : undefined;
      });
      if (response === undefined)
        throw new RuleBreach('a pre-vote for n3, whose log is the same', 'n1 gives none');
      if (response === 'too-late') throw noEvidence('n1 was in a later term when the request arrived');
    },
  },
  'pre-votes-keep-nobody-quiet': {
    rule: 'voters-campaign',
    source: 'thesis §9.6',
    says: 'A node that gives pre-votes calls an election nevertheless, if no leader comes of them.',
    reports: ['hashicorp/raft#609, 2024'],
    async ask(harness) {
      await requirePreVotes(harness);
      const { log } = await follow(harness, 'one');
      const seen = 'n1 calls none while n3 asks it';
      await must.campaignDespite(harness, 'an election, since nobody leads', seen, () =>
        askForPreVote(harness, log.last),
      );
    },
  },
  'vote-survives-restart': {
    rule: 'votes-remembered',
    says: 'A vote is on disk before it is given, so that a restart does not free it.',
    reports: ['NodeDB-Lab/nodedb#161, 2026'],
    cluster: afterRestart,
    async ask(harness) {
      const voteAndRestart = async (): Promise<number> => {
        const term = await getVote(harness, 'n2');
        await harness.restart();
        return term;
      };
      await requestVoteIn(harness, voteAndRestart, ['n3']);
      await getVote(harness, 'n4');
    },
  },
  'term-survives-restart': {
    rule: 'term-remembered',
    says: 'The term is on disk before a node acts in it.',
    reports: ['wenweihu86/raft-java#57, 2025', 'NodeDB-Lab/nodedb#161, 2026'],
    cluster: { powerCuts: true },
    async ask(harness) {
      const { log } = await follow(harness, 'one');
      // Only a heartbeat tells this term: no entry and no vote brings it to the disk by the way.
      const leader = harness.lead('n4', log);
      await leader.ask(leader.lastIndex);
      await restartAlone(harness);
      const earlier = leader.term - 1;
      must.notVote(
        await requestVote(harness, 'n3', earlier),
        `of term ${earlier}, after it was in term ${leader.term} and was started again`,
      );
      await getVote(harness, 'n4');
    },
  },
};

/** Some nodes vote again only when they look for another leader, and are soon in the next term then. */
const candidatesInTurn = ['n3', 'n4', 'n5', 'n3', 'n4'];

/** n2 leads in this term, and is heard no more for as long as a node may be defended against candidates. */
async function leadAndLeave(harness: Harness, term: number): Promise<number> {
  await harness.lead('n2', undefined, term).send(0, 0);
  harness.leaveAlone();
  await harness.peers.unheard(() => harness.time.wait(harness.settings.electionMs[0] + harness.heartbeatMs));
  return term;
}

/** Throws `Skipped` if nodes of this kind do without pre-votes. */
async function requirePreVotes(harness: Harness): Promise<void> {
  harness.peers.fate = allLost;
  const call = await harness.peers.hear('n1 asks for votes', isCampaign);
  if (!isPreVote(call)) throw notApplicable('n1 asks for no pre-votes');
}

function askForPreVote(
  { peers }: Harness,
  last: Position,
  term = peers.newTerm(),
): Promise<Answer | undefined> {
  return peers.call('n3', { ...voteRequest(term, last), preVote: true });
}

async function mustGetVote(harness: Harness, last: Position, how: string): Promise<void> {
  const term = harness.peers.newTerm();
  const answer = await requestVote(harness, 'n3', term, last);
  if (answer?.voteGranted === false && answer.term === term)
    throw new RuleBreach(`a vote for n3, whose log ${how}`, `n1 answers ${describeResponse(answer)}`);
  if (answer?.voteGranted !== true) await getVote(harness, 'n3', last);
}
