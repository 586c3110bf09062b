/** Nodes that are not voters, or have only just become voters (thesis §4.2). */
import type { ClientOutcome } from '../../run/client/outcome.ts';
import { isAppend, isVoteRequest } from '../harness/calls.ts';
import { wasSent } from '../harness/client.ts';
import { fiveVoters, replicateConfiguration } from '../harness/members.ts';
import { waitOutLeader } from '../harness/actions.ts';
import { requestVote } from '../harness/request-vote.ts';
import * as must from '../harness/must.ts';
import { advice, violation, notApplicable } from '../harness/outcome.ts';
import { requiringFeatures, type CaseDefinitions } from '../harness/test-case.ts';

/**
 * How long a node without a configuration is observed, in maximum election timeouts. A node that campaigns does so
 * within one; the rest is a margin.
 */
const observedTimeouts = 4;

/** Skips a test case without initial voters if the outcome of a request shows that the node is not running yet. */
export function requireStarted(outcome: ClientOutcome): void {
  if (!wasSent(outcome))
    throw notApplicable('this system starts a node only after it has been added to the cluster');
}

export const nonVoters: CaseDefinitions = requiringFeatures(['membership'], {
  'waits-to-be-added': {
    part: 'membership',
    rule: 'waits-to-be-added',
    says: 'A node that starts without a configuration neither campaigns nor leads until it is added to the cluster.',
    reports: ['eBay/NuRaft#78, 2019'],
    cluster: { voters: 0 },
    async run(harness) {
      harness.judge.messages.voterConfigs = [];
      const write = harness.client.write('x', 'one');
      await harness.time.wait(observedTimeouts * harness.settings.electionMs[1]);
      const outcome = await write;
      requireStarted(outcome);
      must.notAcknowledge(outcome, 'by a node that had not been added to the cluster');
      const premature = harness.peers.received.find(({ call }) => isVoteRequest(call) || isAppend(call));
      if (premature !== undefined)
        throw violation(
          { sent: premature.call },
          'no RequestVote or AppendEntries before the node is added',
          `n1 sent ${premature.call.type} to ${premature.to}`,
          { proves: 'waits-to-be-added' },
        );
      // The leader's log starts with an older configuration that does not include the node.
      const leader = harness.lead('n2');
      leader.append({ term: leader.term, configuration: { voters: fiveVoters.slice(1), learners: [] } });
      await replicateConfiguration(harness, { voters: fiveVoters }, { leader });
      await harness.electNodeAndCommit();
    },
  },
  'works-after-it-was-learner': {
    part: 'membership',
    rule: 'leader-serves',
    source: 'thesis §4.2.1',
    says: 'A learner that is promoted to voter can be elected and is fully operational.',
    async run(harness) {
      await replicateConfiguration(harness, { voters: fiveVoters.slice(1), learners: ['n1'] });
      const leader = harness.lead('n3', harness.peers.latestLog);
      await replicateConfiguration(harness, { voters: fiveVoters }, { leader });
      await must.remainOperational(harness, 'after its promotion from learner');
    },
  },
  'unlisted-node-votes': {
    part: 'membership',
    rule: 'votes-answered',
    says: 'A node grants votes even if its own configuration does not list it as a voter.',
    reports: ['tikv/raft-rs#57, 2018'],
    isAdvice: true,
    async run(harness) {
      const leader = await replicateConfiguration(harness, { voters: fiveVoters.slice(1), learners: ['n1'] });
      await waitOutLeader(harness);
      const response = await requestVote(harness, 'n3', harness.peers.newTerm(), leader.log.last);
      if (response?.voteGranted !== true)
        throw advice(
          response ?? harness.inaction,
          'a vote, because the node’s configuration may be outdated',
          'n1, a learner in its latest configuration, granted none',
        );
    },
  },
});
