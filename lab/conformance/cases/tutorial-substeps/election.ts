/** The substeps of step 1.1. */
import { listed } from '../../../check/format.ts';
import { requestVote } from '../../harness/request-vote.ts';
import { isAppend, isCampaign } from '../../harness/calls.ts';
import { allLost, onlyVotesOf } from '../../harness/delivery.ts';
import type { Harness } from '../../harness/harness.ts';
import { advice } from '../../harness/outcome.ts';
import type { Call } from '../../../formats/history/rpc.ts';
import { expectSoon, expectStatus, statusOf, type SubstepDefinition } from './substep.ts';

/** Waits for the next matching request to each peer. */
function expectBroadcast(
  harness: Harness,
  expected: string,
  matches: (call: Call) => boolean,
): Promise<void> {
  const { received, voters } = harness.peers;
  const since = received.length;
  const missing = (): string[] =>
    voters.filter((peer) => !received.slice(since).some(({ to, call }) => to === peer && matches(call)));
  return expectSoon(
    harness,
    expected,
    () => missing().length === 0,
    () => `${listed(missing())} received none`,
  );
}

export const electionSubsteps: readonly SubstepDefinition[] = [
  {
    title: 'Become a candidate',
    name: 'becomes-candidate',
    rule: 'voters-campaign',
    says: 'A node without a leader becomes a candidate in a new term.',
    async run(harness) {
      harness.peers.deliveryFilter = onlyVotesOf();
      await expectStatus(
        harness,
        'a candidate in term 1 or higher',
        ({ role, term }) => role === 'candidate' && term > 0,
      );
    },
  },
  {
    title: 'Wait for a timeout',
    name: 'waits-for-timeout',
    rule: 'election-timer-reset',
    says: 'A node that gets no votes starts one election per election timeout.',
    async run(harness) {
      const [shortest] = harness.settings.electionMs;
      harness.peers.deliveryFilter = onlyVotesOf();
      const before = await statusOf(harness);
      await harness.time.wait(shortest);
      const after = await statusOf(harness);
      const { term } = after;
      const requests = harness.peers.received.flatMap(({ to, call }) => (to === 'n2' ? call : []));
      // One election may fall on each end of the interval.
      if (term - before.term > 2)
        throw advice(
          requests.at(-1) ?? after,
          'a timeout between two elections',
          `n1 started ${term - before.term} in ${shortest} ms`,
          {
            because: requests.slice(-3),
          },
        );
      for (const next of [term + 1, term + 2])
        await expectStatus(
          harness,
          `an election for term ${next} after the timeout`,
          (now) => now.term >= next,
        );
    },
  },
  {
    title: 'Request votes',
    name: 'requests-votes',
    rule: 'voters-campaign',
    says: 'A candidate sends RequestVote to every peer.',
    async run(harness) {
      harness.peers.deliveryFilter = allLost;
      await expectBroadcast(harness, 'a RequestVote to every peer', isCampaign);
    },
  },
  {
    title: 'Grant a vote',
    name: 'grants-vote',
    rule: 'votes-for-newer-logs',
    says: 'A node adopts the higher term of a candidate, becomes a follower, and grants its vote.',
    async run(harness) {
      harness.peers.deliveryFilter = onlyVotesOf();
      await harness.time.wait(harness.settings.electionMs[1] + harness.heartbeatMs);
      const term = harness.peers.newTerm();
      const response = await requestVote(harness, 'n2', term);
      const expected = `a vote for n2 in term ${term}`;
      if (response === undefined) throw advice(harness.inaction, expected, 'n1 did not respond');
      if (response.voteGranted !== true) throw advice(response, expected, 'n1 did not grant it');
      if (response.term !== term) throw advice(response, expected, `n1 responded with term ${response.term}`);
      const status = await statusOf(harness);
      if (status.term === term && status.role !== 'follower')
        throw advice(status, `a follower after the vote in term ${term}`, `n1 is a ${status.role}`);
    },
  },
  {
    title: 'Count the votes',
    name: 'counts-votes',
    rule: 'leader-serves',
    says: 'A candidate becomes leader when a majority has voted for it.',
    run: (harness) =>
      expectStatus(harness, 'a leader, because all peers vote for it', ({ role }) => role === 'leader'),
  },
  {
    title: 'Send heartbeats',
    name: 'sends-heartbeats',
    rule: 'leader-serves',
    says: 'A leader keeps sending AppendEntries to every peer, and starts no election.',
    async run(harness) {
      await expectBroadcast(harness, 'a heartbeat to every peer', isAppend);
      const { term } = await statusOf(harness);
      await harness.time.wait(harness.settings.electionMs[1]);
      await expectBroadcast(
        harness,
        `further heartbeats in term ${term}`,
        (call) => isAppend(call) && call.term === term,
      );
    },
  },
  {
    title: 'Follow the leader',
    name: 'follows-leader',
    rule: 'candidates-follow',
    says: 'A node that receives heartbeats follows their sender, and starts no election.',
    async run(harness) {
      harness.peers.deliveryFilter = allLost;
      const { term } = harness.lead('n2');
      await harness.time.wait(harness.settings.electionMs[1] + 2 * harness.heartbeatMs);
      const status = await statusOf(harness);
      if (status.role !== 'follower' || status.term !== term || status.leader !== 'n2')
        throw advice(
          status,
          `a follower of n2 in term ${term}`,
          `n1 is a ${status.role} in term ${status.term}, and its leader is ${status.leader ?? 'none'}`,
        );
    },
  },
];
