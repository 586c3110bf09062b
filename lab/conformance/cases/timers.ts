/** When a node resets its timers (Raft §5.2). A timer that runs differently costs only time, so all this is advice. */
import type { Call } from '../../formats/history/rpc.ts';
import { waitForElection } from '../harness/actions.ts';
import { getVote, requestVote } from '../harness/request-vote.ts';
import { isAppend, isCampaign, isVoteRequest, showsLeader } from '../harness/calls.ts';
import { allLost } from '../harness/delivery.ts';
import { requirePunctual } from '../harness/gaps.ts';
import * as must from '../harness/must.ts';
import { completes, advice, noEvidence, notApplicable } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';

/** Some nodes have a timer that runs freely, and may fire at any moment. Only a repeated early election counts. */
const attemptsMax = 3;
/**
 * A leader may send this many times as many heartbeats as it is asked to. That leaves room for retries and for a
 * coarse timer.
 */
const heartbeatFactorMax = 3;

export const timers: CaseDefinitions = {
  'heartbeats-are-regular': {
    part: 'election',
    rule: 'leader-serves',
    source: 'Raft §5.2',
    says: 'An idle leader sends each follower about one heartbeat per heartbeat interval.',
    isAdvice: true,
    withoutWrites: true,
    async run(harness) {
      const { peers, time, settings, heartbeatMs } = harness;
      const [shortest, longest] = settings.electionMs;
      const term = await harness.electNode();
      await time.wait(shortest);
      const [since, startMs] = [peers.received.length, time.nowMs];
      await time.wait(longest);
      if (peers.rpcsSince(since).some((call) => call.term > term)) throw noEvidence('n1 lost its leadership');
      const ms = Math.round(time.nowMs - startMs);
      const sentTo = (peer: string): Call[] =>
        peers.received
          .slice(since)
          .flatMap(({ to, call }) => (to === peer && isAppend(call) && call.term === term ? call : []));
      for (const peer of peers.voters) {
        const { length } = sentTo(peer);
        if (length === 0) {
          await time.wait(longest);
          if (sentTo(peer).length > 1)
            throw noEvidence(`the heartbeats to ${peer} may only have been delayed`);
        }
        if (length === 0 || length > (heartbeatFactorMax * ms) / heartbeatMs)
          throw advice(
            sentTo(peer).at(-1) ?? harness.inaction,
            `a heartbeat every ${heartbeatMs} ms`,
            `n1 sent ${length} to ${peer} in ${ms} ms`,
            {
              proves: length === 0 ? 'leader-serves' : undefined,
              because: sentTo(peer).slice(-3),
            },
          );
      }
    },
  },
  'slow-votes-elect': {
    part: 'election',
    rule: 'leader-serves',
    source: 'Raft §5.2',
    says: 'A candidate waits for its votes, even if they take a heartbeat interval.',
    isAdvice: true,
    withoutWrites: true,
    async run(harness) {
      const { peers, time, heartbeatMs } = harness;
      const since = peers.received.length;
      peers.deliveryFilter = (_, call) => (isVoteRequest(call) ? 'held' : 'delivered');
      for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
        await waitForElection(harness);
        await time.wait(heartbeatMs);
        peers.release();
        const isLeader = (): boolean => peers.rpcsSince(since).some(showsLeader);
        if (await completes(time.until('n1 leads', isLeader, { withinMs: 4 * heartbeatMs }))) return;
      }
      throw advice(
        harness.inaction,
        'a heartbeat, because all peers voted for it',
        `n1 ignored votes that took ${heartbeatMs} ms`,
      );
    },
  },
  'granted-vote-resets-timer': {
    part: 'election',
    rule: 'election-timer-reset',
    source: 'Raft, figure 2',
    says: 'A node resets its election timer when it grants a vote, so that the candidate has time to win.',
    isAdvice: true,
    withoutWrites: true,
    async run(harness) {
      const { peers, time, settings, heartbeatMs } = harness;
      peers.deliveryFilter = allLost;
      for (let attempt = 1; ; attempt += 1) {
        const term = await getVote(harness, 'n2');
        const votesMs = [time.nowMs];
        const [since, endMs] = [peers.received.length, time.nowMs + settings.electionMs[1] + 2 * heartbeatMs];
        while (time.nowMs < endMs) {
          await time.wait(2 * heartbeatMs);
          if ((await requestVote(harness, 'n2', peers.newTerm()))?.voteGranted !== true)
            throw notApplicable('n1 does not vote again so soon after a vote');
          votesMs.push(time.nowMs);
        }
        const sent = peers.rpcsSince(since).find((call) => isCampaign(call) && call.term >= term);
        if (sent === undefined) return;
        requirePunctual(harness, votesMs, 2 * heartbeatMs);
        if (attempt === attemptsMax)
          throw advice(
            sent,
            'no election',
            `n1 started elections although it granted a vote every ${2 * heartbeatMs} ms`,
          );
      }
    },
  },
  'deposed-leader-waits': {
    part: 'election',
    rule: 'steps-down',
    source: 'Raft §5.1, §5.2',
    says: 'A leader that finds a higher term in a response steps down, and waits for an election timeout before it campaigns.',
    isAdvice: true,
    withoutWrites: true,
    async run(harness) {
      if (harness.isCourseCode) throw notApplicable('the course follows figure 2, which has no such reset');
      const { peers, time, settings } = harness;
      const [shortest, longest] = settings.electionMs;
      for (let attempt = 1; ; attempt += 1) {
        const term = await harness.electNode();
        // The deadline that the node set as a candidate passes.
        await time.wait(longest);
        const [since, higher] = [peers.received.length, peers.newTerm()];
        for (const peer of peers.voters) peers.follower(peer).enter(higher, 'n2');
        const heartbeat = await peers.waitForRpc(
          `n1 sends a heartbeat, and the response has term ${higher}`,
          isAppend,
        );
        await time.wait(shortest / 2);
        const early = peers.rpcsSince(since).find(isCampaign);
        await must.notLead(harness, term, `because it has received term ${higher}`, { proves: 'steps-down' });
        if (early === undefined) return;
        if (attempt === attemptsMax)
          throw advice(
            early,
            `no election for ${shortest} ms after it stepped down`,
            'n1 started one at once, which would depose the new leader',
            { because: [heartbeat] },
          );
      }
    },
  },
};
