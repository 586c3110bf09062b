/** How a node comes to lead, and when it tries (Raft §5.2). */
import { isCampaign, isPreVote, isVoteRequest } from '../harness/calls.ts';
import { allDelivered, onlyVotesOf, votesRefused, type DeliveryFilter } from '../harness/delivery.ts';
import { requestVote, requestVoteIn, callsElection, campaigns, follow, getVote } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence, notApplicable, NotSetUp } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

/** The node calls an election that it does not win, and leads after a later one. */
async function losesElection(harness: Harness, fate: DeliveryFilter): Promise<void> {
  harness.peers.fate = fate;
  await callsElection(harness);
  await harness.time.wait(harness.settings.electionMs[0]);
  harness.peers.fate = allDelivered;
  await harness.letLead();
}

/** Even a node that draws one of three time-outs draws the same so often in only one of a billion cases. */
const timeOutsCompared = 20;
/** Time-outs differ if they lie further apart than this share of their range. */
const equalShare = 0.05;

export const elections: CaseDefinitions = {
  'two-of-five-elect-nobody': {
    rule: 'elected-by-quorum',
    says: 'A leader has the votes of a majority: two of five are not enough.',
    reports: ['xnnyygn/xraft#27, 2022'],
    withoutWrites: true,
    ask: (harness) => losesElection(harness, onlyVotesOf('n2')),
  },
  'own-vote-elects-nobody': {
    rule: 'elected-by-quorum',
    says: 'A leader has the votes of a majority: its own is not enough.',
    withoutWrites: true,
    ask: (harness) => losesElection(harness, onlyVotesOf()),
  },
  'refusals-elect-nobody': {
    rule: 'elected-by-quorum',
    says: 'Only granted votes count.',
    withoutWrites: true,
    ask: (harness) => losesElection(harness, votesRefused),
  },
  'old-votes-elect-nobody': {
    rule: 'elected-by-quorum',
    source: 'Raft §5.1, §5.2',
    says: 'A vote that was given in an earlier term does not count.',
    reports: ['andreev-io/little-raft#44, 2025'],
    withoutWrites: true,
    async ask(harness) {
      let first: number | undefined;
      harness.peers.fate = (to, call) => {
        if (!isVoteRequest(call)) return 'answered';
        first ??= call.term;
        return call.term === first && (to === 'n2' || to === 'n3') ? 'held' : 'lost';
      };
      const { term } = await callsElection(harness);
      await callsElection(harness, term);
      harness.peers.release();
      await harness.time.wait(harness.settings.electionMs[0] / 2);
      harness.peers.fate = allDelivered;
      await harness.letLead();
    },
  },
  'candidate-ignores-earlier-leader': {
    rule: 'earlier-terms-ignored',
    says: 'A candidate does not go back to the term of an earlier leader.',
    reports: ['vesoft-inc/nebula#685, 2019'],
    async ask(harness) {
      const leader = await follow(harness);
      const { term } = await campaigns(harness, leader.term);
      must.refuse(
        await leader.send(leader.lastIndex),
        `a leader of term ${leader.term}, after it has called an election in term ${term}`,
      );
    },
  },
  'votes-of-lost-elections-forgotten': {
    rule: 'elected-by-quorum',
    says: 'Votes of an election that was lost do not count in the next one.',
    reports: ['ktoso/akka-raft#45, 2015'],
    withoutWrites: true,
    async ask(harness) {
      harness.peers.fate = onlyVotesOf('n2');
      const { term } = await callsElection(harness);
      harness.peers.fate = (to, call) =>
        isVoteRequest(call) && to !== (call.term > term ? 'n3' : 'n2') ? 'lost' : 'answered';
      await callsElection(harness, term);
      await harness.time.wait(harness.settings.electionMs[0] / 2);
    },
  },
  'pre-votes-elect-nobody': {
    rule: 'elected-by-quorum',
    source: 'thesis §9.6',
    says: 'A pre-vote is no vote.',
    reports: ['canonical/raft#196, 2021'],
    async ask(harness) {
      // Two of the four pre-votes come late, when the node has called its election.
      harness.peers.fate = (to, call) => {
        if (isVoteRequest(call)) return 'lost';
        return isPreVote(call) && (to === 'n4' || to === 'n5') ? 'held' : 'answered';
      };
      await callsElection(harness);
      if (!harness.peers.heard.some(({ call }) => isPreVote(call)))
        throw notApplicable('n1 asks for no pre-votes');
      harness.peers.release();
      await harness.time.wait(harness.settings.electionMs[0] / 2);
    },
  },
  'candidate-votes-for-itself-only': {
    rule: 'one-vote-a-term',
    says: 'A candidate votes for nobody else in its term.',
    reports: ['ktoso/akka-raft#56, 2015'],
    withoutWrites: true,
    async ask(harness) {
      harness.peers.fate = onlyVotesOf();
      const campaign = async (): Promise<number> => (await callsElection(harness)).term;
      await requestVoteIn(harness, campaign, ['n2'], { last: (term) => ({ index: 9, term: term - 1 }) });
      await getVote(harness, 'n4');
    },
  },
  'elections-are-repeated': {
    rule: 'voters-campaign',
    says: 'A candidate that does not win calls another election in a new term.',
    reports: ['ktoso/akka-raft#31, 2015'],
    withoutWrites: true,
    async ask(harness) {
      const first = await campaigns(harness);
      await must.happen(
        harness,
        `another election, since nobody won that of term ${first.term}`,
        (call) => isVoteRequest(call) && call.term > first.term,
      );
    },
  },
  'refusals-tell-the-term': {
    rule: 'voters-campaign',
    source: 'Raft §5.1, thesis §9.6',
    says: 'A node that is refused by peers of a later term takes that term, and is elected in the next one.',
    reports: ['databendlabs/openraft#1796, 2026'],
    withoutWrites: true,
    async ask(harness) {
      const later = harness.peers.newTerm();
      for (const peer of harness.peers.voters) harness.peers.follower(peer).enter(later);
      await must.happen(
        harness,
        `an election after term ${later}, which every refusal names`,
        (call) => isVoteRequest(call) && call.term > later,
      );
    },
  },
  'time-outs-drawn-anew': {
    rule: 'time-outs-drawn',
    says: 'Each election has a time-out of its own, so that votes are not split again and again.',
    withoutWrites: true,
    async ask(harness) {
      // A node may wait for a lost request before it sends the next, and the lab would measure that wait.
      harness.peers.fate = votesRefused;
      const [min, max] = harness.settings.electionMs;
      const lastedMs: number[] = [];
      let { term } = await callsElection(harness);
      while (lastedMs.length < timeOutsCompared) {
        const calledMs = harness.time.nowMs;
        ({ term } = await callsElection(harness, term));
        lastedMs.push(harness.time.nowMs - calledMs);
        if (Math.max(...lastedMs) - Math.min(...lastedMs) > equalShare * (max - min)) return;
      }
      throw new RuleBreach(
        `time-outs between ${min} and ${max} ms that differ`,
        `n1 has called ${timeOutsCompared} more elections, each ${Math.round(lastedMs[0] ?? 0)} ms after the one before`,
      );
    },
  },
  'candidate-follows-leader': {
    rule: 'candidates-follow',
    says: 'A candidate that hears the leader of its term follows it.',
    reports: ['goraft/raft#53, 2013', 'adjoint-io/raft#121, 2019'],
    async ask(harness) {
      const { term } = await campaigns(harness);
      const leader = harness.lead('n2', undefined, term).write('x', 'one');
      const answer = await leader.send(0);
      if (answer?.success === false && answer.term === term)
        throw new RuleBreach(
          `"success", since n2 leads term ${term}`,
          'n1, a candidate of that term, refuses its entries',
        );
      if (answer?.success !== true)
        throw new NotSetUp('n1 hears the leader of its term', 'it was in another term by then');
    },
  },
  'heartbeats-keep-quiet': {
    rule: 'leader-defended',
    source: 'Raft §5.2',
    says: 'A follower that hears its leader calls no election.',
    reports: ['redpanda-data/redpanda#31547, 2026'],
    async ask(harness) {
      const leader = await follow(harness);
      const since = harness.peers.heard.length;
      const [shortest, longest] = harness.settings.electionMs;
      await harness.time.wait(quietElections * longest);
      const wasLate = (atMs: number): boolean =>
        leader.wasSilentFor(shortest / 2, { fromMs: atMs - 2 * longest, toMs: atMs });
      const calls = harness.peers.heard.slice(since).filter(({ call }) => isCampaign(call));
      const allRounds = calls.filter(
        ({ atMs }, at) => at === 0 || atMs - (calls[at - 1]?.atMs ?? 0) > harness.heartbeatMs,
      );
      const rounds = allRounds.filter(({ atMs }) => !wasLate(atMs));
      // A node that waits for a processor may miss a heartbeat now and then, and is right to call an election.
      if (rounds.length >= quietElections / 2)
        throw new RuleBreach(
          'no election while n2 sends a heartbeat every 50 ms',
          `n1 called ${rounds.length} within ${quietElections * longest} ms`,
        );
      if (allRounds.length >= quietElections / 2)
        throw noEvidence('n1 called elections, but the lab had sent its heartbeats late');
    },
  },
  'silence-brings-election': {
    rule: 'voters-campaign',
    says: 'A follower that hears no leader for its election time-out calls an election.',
    reports: ['async-raft/async-raft#41, 2020'],
    async ask(harness) {
      await follow(harness);
      harness.leaveAlone();
      await must.happen(harness, 'an election, since its leader is silent', isCampaign);
    },
  },
  'hopeless-candidate-keeps-nobody-quiet': {
    rule: 'voters-campaign',
    says: 'A follower calls an election although a candidate asks again and again whose log lacks entries.',
    async ask(harness) {
      const { log } = await follow(harness, 'one', 'two');
      const term = harness.peers.newTerm();
      const last = { ...log.last, index: log.last.index - 1 };
      const seen = 'n1 calls none while n3 asks for its vote';
      await must.campaignDespite(harness, 'an election, since nobody leads', seen, () =>
        requestVote(harness, 'n3', term, last, harness.heartbeatMs),
      );
    },
  },
  'old-leader-does-not-keep-quiet': {
    rule: 'earlier-terms-ignored',
    source: 'Raft §5.2',
    says: 'Heartbeats of an earlier term do not keep a follower from calling an election.',
    reports: ['resetius/miniraft-cpp#28, 2026'],
    async ask(harness) {
      const old = await follow(harness);
      await harness.lead('n3').replicate();
      const expected = `an election, since only n2 is heard, whose term ${old.term} is over`;
      await must.campaignDespite(harness, expected, 'n1 called none', () => void old.send(old.lastIndex));
    },
  },
};

const quietElections = 6;
