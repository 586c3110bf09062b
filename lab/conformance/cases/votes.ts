/**
 * Which candidates a node votes for (Raft §5.1, §5.2, §5.4.1). Many of these test cases have no assertion of
 * their own, because the monitor checks every vote. It reports a second vote in the same term, and a vote for a
 * candidate with an earlier term or an outdated log.
 */
import { noLeader } from '../../check/rules/impacts.ts';
import type { RpcResponse } from '../../formats/history/rpc.ts';
import type { Position } from '../../check/invariants/term-log.ts';
import { isCampaign, isPreVote } from '../harness/calls.ts';
import { describeResponse } from '../../explain/story/message-text.ts';
import { allLost, lostTo } from '../harness/delivery.ts';
import {
  afterRestart,
  waitForElection,
  startCampaign,
  followLeader,
  waitOutLeader,
  restartWithoutLeader,
  prematureWaitMs,
} from '../harness/actions.ts';
import { requestVote, requestVoteIn, getVote, voteRequest } from '../harness/request-vote.ts';
import * as must from '../harness/must.ts';
import { probeLogEnd } from '../harness/log-end.ts';
import { advice, ignoreInconclusive, violation, noEvidence, notApplicable } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

/**
 * Gives the node two uncommitted entries from n2, and waits until it no longer considers n2 an active leader.
 * @returns the index and term of the node's last entry
 */
async function withTwoEntries(harness: Harness): Promise<Position> {
  const { log } = await followLeader(harness, 'one', 'two');
  await waitOutLeader(harness);
  return log.last;
}

export const votes: CaseDefinitions = {
  'no-vote-for-older-term': {
    part: 'election',
    rule: 'earlier-terms-ignored',
    says: 'A node denies its vote to a candidate from an earlier term.',
    withoutWrites: true,
    async run(harness) {
      const term = await getVote(harness, 'n2');
      await requestVote(harness, 'n3', term - 1);
      // The vote for n2 is reason enough to deny n3, so try again in a term in which the node has not voted.
      const leader = harness.lead('n2');
      await leader.sendHeartbeat();
      await requestVote(harness, 'n4', leader.term - 1);
    },
  },
  'one-vote': {
    part: 'election',
    rule: 'one-vote-a-term',
    says: 'A node votes for at most one candidate per term, first come first served, and can vote again in a later term.',
    reports: ['vesoft-inc/nebula#2405, 2020'],
    withoutWrites: true,
    async run(harness) {
      await requestVoteIn(harness, () => getVote(harness, 'n2'), ['n3', 'n4', 'n5']);
      await getVote(harness, 'n4');
    },
  },
  'vote-remembered-under-its-leader': {
    part: 'election',
    rule: 'one-vote-a-term',
    says: 'A node keeps votedFor for the whole term, even after the candidate that it voted for has become leader.',
    reports: [
      'etcd-io/etcd#2461, 2015',
      'camunda/camunda#5356, 2020',
      'redpanda-data/redpanda#19, 2020',
      'microsoft/CCF#8094, 2026',
    ],
    run: keepVoteForLeader,
  },
  'own-vote-remembered-under-a-leader': {
    part: 'election',
    rule: 'one-vote-a-term',
    says: 'A candidate that becomes a follower because another node won the election does not vote again in that term.',
    reports: ['eliben/raft#27, 2026'],
    withoutWrites: true,
    async run(harness) {
      // A node that forgets every vote must fail for that, because forgetting only its own is harmless.
      await keepVoteForLeader(harness).catch(ignoreInconclusive);
      const lose = async (isHurried: boolean): Promise<number> =>
        leadThenGoSilent(harness, (await startCampaign(harness)).term, isHurried);
      await requestVoteIn(harness, lose, candidateSequence, harness.heartbeatMs);
      await getVote(harness, 'n4');
    },
  },
  'leader-keeps-its-vote': {
    part: 'election',
    rule: 'one-vote-a-term',
    says: 'A leader has voted for itself, and denies its vote to another candidate of its term.',
    withoutWrites: true,
    async run(harness) {
      // n5 learns nothing of the election, so it can be a candidate in the same term.
      harness.peers.deliveryFilter = lostTo('n5');
      await requestVoteIn(harness, () => harness.electNode(), ['n5']);
    },
  },
  'vote-given-again': {
    part: 'election',
    rule: 'vote-repeated',
    says: 'A node grants its vote again if the same candidate repeats its request in the same term.',
    reports: ['butaneprotocol/oracles#18, 2024'],
    withoutWrites: true,
    async run(harness) {
      const response = await requestVoteIn(harness, () => getVote(harness, 'n2'), ['n2']);
      if (response?.voteGranted === false)
        throw advice(
          response,
          'the same vote again, because the first response may have been lost',
          `n1 responded with ${describeResponse(response)}`,
          { proves: 'vote-repeated' },
        );
      if (response === undefined) throw noEvidence('n1 did not respond to the repeated request in time');
    },
  },
  'newer-last-term-wins': {
    part: 'election',
    rule: 'votes-for-newer-logs',
    says: 'A node denies its vote to a candidate whose last log term is lower, even if that log is longer.',
    reports: ['ktoso/akka-raft#51, 2015'],
    async run(harness) {
      const { index, term } = await withTwoEntries(harness);
      await requestVote(harness, 'n3', harness.peers.newTerm(), { index: index + 5, term: term - 1 });
      await getVote(harness, 'n4');
    },
  },
  'shorter-log-loses': {
    part: 'election',
    rule: 'votes-for-newer-logs',
    says: 'A node denies its vote to a candidate whose log is shorter and has the same last term.',
    reports: ['ktoso/akka-raft#51, 2015'],
    async run(harness) {
      const { index, term } = await withTwoEntries(harness);
      await requestVote(harness, 'n3', harness.peers.newTerm(), { index: index - 1, term });
      await getVote(harness, 'n4');
    },
  },
  'newer-log-gets-vote': {
    part: 'election',
    rule: 'votes-for-newer-logs',
    says: 'A node votes for a candidate whose last log term is higher, even if that log is shorter.',
    reports: ['hashicorp/raft#94, 2016', 'lerna-stack/akka-entity-replication#125, 2022'],
    async run(harness) {
      const { index, term } = await withTwoEntries(harness);
      const last = { index: index - 1, term: term + 1 };
      await getVote(harness, 'n3', last);
    },
  },
  'equal-log-gets-vote': {
    part: 'election',
    rule: 'votes-for-newer-logs',
    says: 'A node votes for a candidate whose log is exactly as up to date as its own.',
    async run(harness) {
      await getVote(harness, 'n3', await withTwoEntries(harness));
    },
  },
  'refusal-leaves-vote-free': {
    part: 'election',
    rule: 'votes-for-newer-logs',
    says: 'A node that denied one candidate its vote can still vote for another in the same term.',
    async run(harness) {
      const last = await withTwoEntries(harness);
      const { timeout } = await harness.time.retry(async () => {
        const term = harness.peers.newTerm();
        // A node is allowed to deny a vote by not responding. Wait only briefly for the response, because the
        // node will soon start an election of its own and leave this term.
        await requestVote(harness, 'n3', term, { ...last, index: last.index - 1 }, prematureWaitMs);
        const response = await requestVote(harness, 'n4', term, last);
        return response?.voteGranted === true ? response : undefined;
      });
      if (timeout === undefined) return;
      // A node may respond to an outdated candidate by starting an election itself. It must still vote otherwise.
      await getVote(harness, 'n4', last);
      throw advice(
        timeout,
        'a vote for n4, whose log is equally up to date',
        'n1 granted none in a term in which it had denied n3',
      );
    },
  },
  'pre-vote-for-newer-logs': {
    part: 'election',
    rule: 'votes-for-newer-logs',
    // The real vote still protects the log.
    impact: noLeader,
    source: 'thesis §9.6',
    says: 'A node denies its pre-vote to a candidate whose log is less up to date.',
    reports: ['ClickHouse/NuRaft#134, 2026'],
    async run(harness) {
      await requirePreVotes(harness);
      const { index, term } = await withTwoEntries(harness);
      const response = await requestPreVote(harness, { index: index - 1, term });
      must.notVote(response, 'whose log is missing an entry, in the PreVote phase', {
        proves: 'votes-for-newer-logs',
      });
      const givesPreVote = async (): Promise<boolean> =>
        (await requestPreVote(harness, { index, term }))?.voteGranted === true;
      if (!(await harness.time.succeeds(givesPreVote)))
        throw noEvidence('n1 also denied its pre-vote to a candidate with an equally up-to-date log');
    },
  },
  'candidate-gives-pre-votes': {
    part: 'election',
    rule: 'votes-for-newer-logs',
    source: 'thesis §9.6',
    says: 'A node that is itself a candidate still grants a pre-vote to a peer with the same term and an equally up-to-date log.',
    reports: ['rabbitmq/ra#439, 2024'],
    async run(harness) {
      await requirePreVotes(harness);
      const last = await withTwoEntries(harness);
      harness.peers.deliveryFilter = (_, call) => (isPreVote(call) ? 'delivered' : 'lost');
      const { result, timeout } = await harness.time.retry(async () => {
        const { term } = await waitForElection(harness);
        const response = await requestPreVote(harness, last, term);
        if (response?.voteGranted === true) return 'granted';
        // On an overloaded machine, the node may already be in a later term.
        return (response?.term ?? 0) > term ? 'too-late' : undefined;
      });
      if (timeout !== undefined)
        throw advice(timeout, 'a pre-vote for n3, whose log is equally up to date', 'n1 granted none');
      if (result === 'too-late') throw noEvidence('n1 was in a later term when the request arrived');
    },
  },
  'pre-votes-keep-nobody-quiet': {
    part: 'election',
    rule: 'voters-campaign',
    source: 'thesis §9.6',
    says: 'Granting a pre-vote does not reset the election timer.',
    reports: ['hashicorp/raft#609, 2024'],
    async run(harness) {
      await requirePreVotes(harness);
      const { log } = await followLeader(harness, 'one');
      const seen = 'n1 started none while n3 kept requesting pre-votes';
      await must.campaignDespite(
        harness,
        'an election, because there is no leader',
        seen,
        () => requestPreVote(harness, log.last),
        { proves: 'voters-campaign' },
      );
    },
  },
  'vote-survives-restart': {
    part: 'persistence',
    rule: 'votes-remembered',
    says: 'A node persists votedFor before it grants a vote, so it cannot vote twice in a term after a restart.',
    reports: ['NodeDB-Lab/nodedb#161, 2026'],
    cluster: afterRestart,
    races: ['tick', 'request'],
    async run(harness) {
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
    part: 'persistence',
    rule: 'term-remembered',
    says: 'A node persists currentTerm before it responds in that term.',
    reports: ['wenweihu86/raft-java#57, 2025', 'NodeDB-Lab/nodedb#161, 2026'],
    cluster: { powerCuts: true },
    async run(harness) {
      const { log } = await followLeader(harness, 'one');
      // The node learns this term only from a heartbeat. It stores no entry and no vote, either of which
      // could persist the term as a side effect.
      const leader = harness.lead('n4', log);
      const response = await harness.time.retryUntil(() => leader.send(leader.lastIndex));
      if (response === undefined || response.term < leader.term)
        throw noEvidence(`n1 did not respond in term ${leader.term}`);
      await restartWithoutLeader(harness);
      // A candidate must request votes in a term after every term in which it has responded.
      const sent = await probeLogEnd(harness);
      if (sent.term < leader.term + (isPreVote(sent) ? 0 : 1))
        throw violation(
          { sent },
          `an election in a term after ${leader.term}, its term before the restart`,
          `n1 requested ${isPreVote(sent) ? 'pre-votes' : 'votes'} in term ${sent.term}`,
          { proves: 'term-remembered', because: [response] },
        );
      await getVote(harness, 'n4');
    },
  },
};

/**
 * The candidates that request the node's vote, in order. Some faulty nodes vote twice only during a short
 * time: after they lose their leader, and before they start the next term. Several requests make it more
 * likely to hit that time.
 */
const candidateSequence = ['n3', 'n4', 'n5', 'n3', 'n4'];

/**
 * Sends a heartbeat from n2 as the leader of `term`, then stops n2. Waits until leader stickiness has
 * expired, so that the node no longer ignores vote requests. Not every node has stickiness, so n3 already
 * requests votes in the meantime.
 * @param isHurried skips the wait, for a node whose own election always comes first
 */
async function leadThenGoSilent(harness: Harness, term: number, isHurried: boolean): Promise<number> {
  const { time, peers, settings, heartbeatMs } = harness;
  await time.within(harness.lead('n2', undefined, term).sendHeartbeat(), prematureWaitMs);
  harness.stopLeader();
  if (isHurried) return term;
  await peers.whileIsolated(async () => {
    for (let waitedMs = 0; waitedMs <= settings.electionMs[0]; waitedMs += heartbeatMs) {
      void peers.call('n3', voteRequest(term, peers.follower('n3').log.last));
      await time.wait(heartbeatMs);
    }
  });
  return term;
}

/** Gets the node's vote for n2, lets n2 lead, and requests further votes in that term. */
async function keepVoteForLeader(harness: Harness): Promise<void> {
  const begin = async (isHurried: boolean): Promise<number> =>
    leadThenGoSilent(harness, await getVote(harness, 'n2'), isHurried);
  await requestVoteIn(harness, begin, candidateSequence, harness.heartbeatMs);
}

/** Skips the test case if the node does not use PreVote. */
async function requirePreVotes(harness: Harness): Promise<void> {
  harness.peers.deliveryFilter = allLost;
  const call = await harness.peers.waitForRpc('n1 requests votes', isCampaign);
  if (!isPreVote(call)) throw notApplicable('n1 does not use PreVote');
  if (harness.isCourseCode) throw notApplicable('PreVote is not part of the course');
}

function requestPreVote(
  { peers }: Harness,
  last: Position,
  term = peers.newTerm(),
): Promise<RpcResponse | undefined> {
  return peers.call('n3', { ...voteRequest(term, last), preVote: true });
}
