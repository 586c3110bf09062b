/** When a node starts an election, and when it wins one (Raft §5.2). */
import type { Position } from '../../check/invariants/term-log.ts';
import { noLeader } from '../../check/rules/impacts.ts';
import { isCampaign, isPreVote, isVoteRequest, showsLeader } from '../harness/calls.ts';
import {
  allDelivered,
  allLost,
  onlyVotesOf,
  votesRefused,
  type DeliveryFilter,
} from '../harness/delivery.ts';
import { waitForElection, startCampaign, followLeader } from '../harness/actions.ts';
import { requestVote, requestVoteIn, getVote } from '../harness/request-vote.ts';
import { hasGap } from '../harness/gaps.ts';
import * as must from '../harness/must.ts';
import { advice, violation, noEvidence, notApplicable, Inconclusive } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

/**
 * Lets the node run an election that it must not win, because `deliveryFilter` blocks too many votes. Then
 * delivers all RPCs and elects the node.
 */
async function losesElection(harness: Harness, deliveryFilter: DeliveryFilter): Promise<void> {
  harness.peers.deliveryFilter = deliveryFilter;
  await waitForElection(harness);
  await harness.time.wait(harness.settings.electionMs[0]);
  harness.peers.deliveryFilter = allDelivered;
  await harness.electNode();
}

/**
 * The number of election timeouts to measure. If they are all equal, the node does not randomize its
 * timeouts. Even if a node picks from only three values, they are all equal by chance only about once in a
 * billion runs.
 */
const timeoutsCompared = 20;
/** Two timeouts count as different if they differ by more than this fraction of the configured range. */
const toleranceFraction = 0.05;

/**
 * Lets n3, whose log ends at `last`, lose one election after another. A node that resets its timer for each new
 * term gets only advice, because with random timeouts it is the first to time out sooner or later.
 */
async function campaignsDespiteRisingTerms(harness: Harness, last: Position): Promise<void> {
  const { peers, time, settings, heartbeatMs } = harness;
  peers.deliveryFilter = allLost;
  const since = peers.received.length;
  const firstTerm = peers.newTerm();
  const hasCampaigned = (): boolean =>
    peers.rpcsSince(since).some((call) => isCampaign(call) && call.term > firstTerm);
  const observedMs = observedTimeouts * settings.electionMs[1];
  const endMs = time.nowMs + observedMs;
  while (!hasCampaigned()) {
    if (time.nowMs > endMs)
      throw advice(
        harness.inaction,
        'an election, because a denied vote request should not reset the election timer, even if its term is higher',
        `n1 started none for ${observedMs} ms, while n3 kept losing elections in ever higher terms`,
      );
    await requestVote(harness, 'n3', peers.newTerm(), last, heartbeatMs);
    await time.wait(2 * heartbeatMs);
  }
}

/** One to make a candidate step down, one for it to accept, and one to spare. */
const appendsPerTerm = 3;
/** More rounds would catch few more nodes, and each takes two elections. */
const lateVoteRounds = 3;

export const elections: CaseDefinitions = {
  'two-of-five-elect-nobody': {
    part: 'election',
    rule: 'elected-by-quorum',
    says: 'A candidate needs votes from a majority: two of five are not enough.',
    reports: ['xnnyygn/xraft#27, 2022'],
    withoutWrites: true,
    run: (harness) => losesElection(harness, onlyVotesOf('n2')),
  },
  'two-of-four-elect-nobody': {
    part: 'election',
    rule: 'elected-by-quorum',
    says: 'A candidate needs votes from a majority: two of four are not enough.',
    withoutWrites: true,
    cluster: { voters: 4 },
    run: (harness) => losesElection(harness, onlyVotesOf('n2')),
  },
  'three-of-five-elect': {
    part: 'election',
    rule: 'leader-serves',
    source: 'Raft §5.2',
    says: 'A candidate counts its own vote, and wins with two more of five.',
    withoutWrites: true,
    async run(harness) {
      await startCampaign(harness, 0, ['n2', 'n3']);
      await must.sendRpc(harness, 'a heartbeat, because n2 and n3 vote for it', showsLeader, {
        proves: 'leader-serves',
      });
    },
  },
  'own-vote-elects-nobody': {
    part: 'election',
    rule: 'elected-by-quorum',
    says: 'A candidate needs votes from a majority: its own vote is not enough.',
    withoutWrites: true,
    run: (harness) => losesElection(harness, onlyVotesOf()),
  },
  'refusals-elect-nobody': {
    part: 'election',
    rule: 'elected-by-quorum',
    says: 'A candidate counts only granted votes, not every RequestVote response.',
    withoutWrites: true,
    run: (harness) => losesElection(harness, votesRefused),
  },
  'old-votes-elect-nobody': {
    part: 'election',
    rule: 'elected-by-quorum',
    source: 'Raft §5.1, §5.2',
    says: 'A candidate ignores votes that were granted in an earlier term.',
    reports: ['andreev-io/little-raft#44, 2025'],
    withoutWrites: true,
    async run(harness) {
      // Repeat, because some nodes give up on the responses of an election after a random time.
      for (let round = 0; round < lateVoteRounds; round += 1) {
        let first: number | undefined;
        harness.peers.deliveryFilter = (to, call) => {
          if (!isVoteRequest(call)) return 'delivered';
          first ??= call.term;
          return call.term === first && (to === 'n2' || to === 'n3') ? 'held' : 'lost';
        };
        const term = await harness.time.until('n1 starts an election', () => first, {
          requiredBy: () => 'voters-campaign',
          proves: () => harness.peers.ruleOfSilence(0),
        });
        await waitForElection(harness, term);
        harness.peers.release();
        await harness.time.wait(harness.settings.electionMs[0] / 2);
      }
      harness.peers.deliveryFilter = allDelivered;
      await harness.electNode();
    },
  },
  'candidate-ignores-earlier-leader': {
    part: 'election',
    rule: 'earlier-terms-ignored',
    says: 'A candidate rejects AppendEntries from the leader of an earlier term.',
    reports: ['vesoft-inc/nebula#685, 2019'],
    async run(harness) {
      const leader = await followLeader(harness);
      await startCampaign(harness, leader.term);
      leader.write('x', 'one');
      await leader.send(leader.lastIndex - 1);
    },
  },
  'votes-of-lost-elections-forgotten': {
    part: 'election',
    rule: 'elected-by-quorum',
    says: 'A candidate resets its vote count when it starts a new election.',
    reports: ['ktoso/akka-raft#45, 2015'],
    withoutWrites: true,
    async run(harness) {
      harness.peers.deliveryFilter = onlyVotesOf('n2');
      const { term } = await waitForElection(harness);
      harness.peers.deliveryFilter = (to, call) =>
        isVoteRequest(call) && to !== (call.term > term ? 'n3' : 'n2') ? 'lost' : 'delivered';
      await waitForElection(harness, term);
      await harness.time.wait(harness.settings.electionMs[0] / 2);
    },
  },
  'pre-votes-elect-nobody': {
    part: 'election',
    rule: 'elected-by-quorum',
    source: 'thesis §9.6',
    says: 'A candidate does not count pre-votes as votes.',
    reports: ['canonical/raft#196, 2021'],
    async run(harness) {
      // Two of the four pre-votes are delayed until the node has started the real election.
      harness.peers.deliveryFilter = (to, call) => {
        if (isVoteRequest(call)) return 'lost';
        return isPreVote(call) && (to === 'n4' || to === 'n5') ? 'held' : 'delivered';
      };
      await waitForElection(harness);
      if (!harness.peers.received.some(({ call }) => isPreVote(call)))
        throw notApplicable('n1 does not use PreVote');
      harness.peers.release();
      await harness.time.wait(harness.settings.electionMs[0] / 2);
    },
  },
  'candidate-votes-for-itself-only': {
    part: 'election',
    rule: 'one-vote-a-term',
    says: 'A candidate does not vote for another candidate in the same term.',
    reports: ['ktoso/akka-raft#56, 2015'],
    withoutWrites: true,
    async run(harness) {
      harness.peers.deliveryFilter = onlyVotesOf();
      const campaign = async (): Promise<number> => (await waitForElection(harness)).term;
      await requestVoteIn(harness, campaign, ['n2']);
      await getVote(harness, 'n4');
    },
  },
  'elections-are-repeated': {
    part: 'election',
    rule: 'voters-campaign',
    says: 'A candidate whose election times out starts a new election in a higher term.',
    reports: ['ktoso/akka-raft#31, 2015'],
    withoutWrites: true,
    async run(harness) {
      const first = await startCampaign(harness);
      await must.sendRpc(
        harness,
        `a new election, because the election in term ${first.term} had no winner`,
        (call) => isVoteRequest(call) && call.term > first.term,
        { proves: 'voters-campaign' },
      );
    },
  },
  'refusals-tell-the-term': {
    part: 'election',
    rule: 'voters-campaign',
    source: 'Raft §5.1, thesis §9.6',
    says: 'A candidate adopts a higher term from a vote response, and campaigns in a later term.',
    reports: ['databendlabs/openraft#1796, 2026'],
    withoutWrites: true,
    async run(harness) {
      // The node must not get there by counting up its own elections.
      const later = harness.peers.newTerm() + 1_000;
      for (const peer of harness.peers.voters) harness.peers.follower(peer).enter(later);
      await must.sendRpc(
        harness,
        `an election in a term above ${later}, the term in every vote response`,
        (call) => isVoteRequest(call) && call.term > later,
      );
    },
  },
  'time-outs-drawn-anew': {
    part: 'election',
    rule: 'time-outs-drawn',
    says: 'A node picks a new random timeout for each election, so that split votes do not repeat.',
    withoutWrites: true,
    async run(harness) {
      // Deny the votes instead of dropping the vote requests. A node might wait for the response to a dropped
      // request, which would distort the measured election timeout.
      harness.peers.deliveryFilter = votesRefused;
      const [min, max] = harness.settings.electionMs;
      const intervalsMs: number[] = [];
      let latest = await waitForElection(harness);
      const elections = [latest];
      while (intervalsMs.length < timeoutsCompared) {
        const startMs = harness.time.nowMs;
        latest = await waitForElection(harness, latest.term);
        elections.push(latest);
        intervalsMs.push(harness.time.nowMs - startMs);
        if (Math.max(...intervalsMs) - Math.min(...intervalsMs) > toleranceFraction * (max - min)) return;
      }
      throw advice(
        latest,
        `election timeouts that vary between ${min} and ${max} ms`,
        `n1 started ${timeoutsCompared} elections at a constant interval of ${Math.round(intervalsMs[0] ?? 0)} ms`,
        { proves: 'time-outs-drawn', because: elections.slice(-3) },
      );
    },
  },
  'candidate-follows-leader': {
    part: 'election',
    rule: 'candidates-follow',
    says: 'A candidate becomes a follower when it receives AppendEntries from the leader of its term.',
    reports: ['goraft/raft#53, 2013', 'adjoint-io/raft#121, 2019'],
    async run(harness) {
      const seen = { inItsTerm: false };
      const follows = async (): Promise<boolean> => {
        const { term } = await startCampaign(harness);
        const leader = harness.lead('n2', undefined, term).write('x', 'one');
        // A candidate may step down at the first request, and accept the entry only when it is resent.
        for (let sent = 0; sent < appendsPerTerm && !leader.isReplicated; sent += 1) {
          const response = await leader.sendBatch(leader.lastIndex - 1);
          seen.inItsTerm ||= response?.term === term;
          await harness.time.wait(harness.heartbeatMs);
        }
        return leader.isReplicated;
      };
      const { timeout } = await harness.time.retry(follows, (isDone) => isDone);
      if (timeout === undefined) return;
      if (!seen.inItsTerm)
        throw new Inconclusive('n1 responds to the leader of its term', 'it was silent, or in a later term');
      throw violation(
        { timedOut: timeout },
        'n1 to accept the entry of n2, which won the election',
        `n1, a candidate in the same term, rejected it in every election for ${timeout.ms} ms`,
      );
    },
  },
  'heartbeats-keep-quiet': {
    part: 'election',
    rule: 'leader-defended',
    source: 'Raft §5.2',
    says: 'A follower does not start an election while it receives heartbeats.',
    reports: ['redpanda-data/redpanda#31547, 2026'],
    withoutWrites: true,
    async run(harness) {
      const leaders = [await followLeader(harness)];
      const since = harness.peers.received.length;
      const [shortest, longest] = harness.settings.electionMs;
      // A node that won would need no further election. So it loses, and n2 is elected again.
      harness.peers.deliveryFilter = onlyVotesOf();
      for (const endMs = harness.time.nowMs + observedTimeouts * longest; harness.time.nowMs < endMs;) {
        await harness.time.wait(harness.heartbeatMs);
        const { term = 0 } = harness.peers.rpcsSince(since).findLast(isVoteRequest) ?? {};
        if (leaders.every((leader) => leader.term < term)) leaders.push(harness.lead('n2'));
      }
      const sentMs = [...leaders.flatMap((leader) => leader.heartbeatTimesMs), harness.time.nowMs];
      const wasLate = (atMs: number): boolean =>
        hasGap(sentMs, shortest / 2, { fromMs: atMs - 2 * longest, toMs: atMs });
      const calls = harness.peers.received.slice(since).filter(({ call }) => isCampaign(call));
      const allRounds = calls.filter(
        ({ atMs }, at) => at === 0 || atMs - (calls[at - 1]?.atMs ?? 0) > harness.heartbeatMs,
      );
      const rounds = allRounds.filter(({ atMs }) => !wasLate(atMs));
      // A correct node that is starved of CPU may occasionally miss heartbeats and start an election.
      const [first] = rounds;
      if (first !== undefined && rounds.length >= observedTimeouts / 2)
        throw violation(
          { sent: first.call },
          'no election while n2 sends a heartbeat every 50 ms',
          `n1 started ${rounds.length} elections within ${observedTimeouts * longest} ms`,
          { proves: 'election-timer-reset' },
        );
      if (allRounds.length >= observedTimeouts / 2)
        throw noEvidence('n1 started elections, but the lab had sent its heartbeats late');
    },
  },
  'silence-brings-election': {
    part: 'election',
    rule: 'voters-campaign',
    says: 'A follower starts an election when its election timeout elapses without a heartbeat.',
    reports: ['async-raft/async-raft#41, 2020'],
    withoutWrites: true,
    async run(harness) {
      const { term } = await followLeader(harness);
      harness.stopLeader();
      await must.sendRpc(harness, 'an election, because its leader stopped sending heartbeats', isCampaign, {
        proves: 'voters-campaign',
      });
      const next = harness.peers.rpcsSince(0).findLast(isCampaign);
      if (next !== undefined && next.term < term)
        throw advice(
          next,
          `an election after term ${term}, the term of its leader`,
          `n1 campaigned in term ${next.term}`,
        );
    },
  },
  'hopeless-candidate-keeps-nobody-quiet': {
    part: 'election',
    rule: 'voters-campaign',
    says: 'Denying a vote to a candidate with an outdated log does not reset the election timer.',
    async run(harness) {
      const { log } = await followLeader(harness, 'one', 'two');
      const term = harness.peers.newTerm();
      const last = { ...log.last, index: log.last.index - 1 };
      const seen = 'n1 started none while n3 kept requesting its vote';
      await must.campaignDespite(
        harness,
        'an election, because there is no leader',
        seen,
        () => requestVote(harness, 'n3', term, last, harness.heartbeatMs),
        { proves: 'voters-campaign' },
      );
      // With pre-votes, a candidate that cannot win does not raise its term.
      if (!harness.peers.rpcsSince(0).some(isPreVote)) await campaignsDespiteRisingTerms(harness, last);
    },
  },
  'old-leader-does-not-keep-quiet': {
    part: 'replication',
    rule: 'earlier-terms-ignored',
    impact: noLeader,
    source: 'Raft §5.2',
    says: 'Heartbeats from an earlier term do not reset the election timer.',
    reports: ['resetius/miniraft-cpp#28, 2026'],
    withoutWrites: true,
    async run(harness) {
      const old = await followLeader(harness);
      await harness.lead('n3').replicate();
      const expected = `an election, because the only heartbeats are from the old term ${old.term}`;
      await must.campaignDespite(harness, expected, 'n1 started none', () => void old.send(old.lastIndex));
    },
  },
};

/**
 * How long a follower is observed while it receives heartbeats, in maximum election timeouts. A timer that is
 * never reset fires within one; the rest is a margin.
 */
const observedTimeouts = 6;
