/** The conduct of a node that is no voter, or was none before (thesis §4.2). */
import { isAppend, isVoteRequest } from '../harness/calls.ts';
import { five, replicateConfiguration } from '../harness/members.ts';
import { requestVote, forgetLeader } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, notApplicable } from '../harness/outcome.ts';
import { needing, type CaseDefinitions } from '../harness/test-case.ts';

/** Longest election time-outs that a node without voters has to do something hasty. */
const electionsWaited = 4;

export const outsiders: CaseDefinitions = needing(['membership'], {
  'waits-to-be-added': {
    rule: 'waits-to-be-added',
    says: 'A node that begins without voters calls no election, does not lead, and works once it is added.',
    reports: ['eBay/NuRaft#78, 2019'],
    cluster: { voters: 0 },
    async ask(harness) {
      harness.judge.messages.votings = [];
      const write = harness.client.write('x', 'one');
      await harness.time.wait(electionsWaited * harness.settings.electionMs[1]);
      const answered = await write;
      if (answered.type === 'fail' && answered.error === 'not-sent')
        throw notApplicable('the node is only started when the others have added it');
      must.notAcknowledge(answered, 'by a node that no other has added yet');
      const hasty = harness.peers.heard.find(({ call }) => isVoteRequest(call) || isAppend(call));
      if (hasty !== undefined)
        throw new RuleBreach('a node that waits to be added', `n1 sends ${hasty.call.type} to ${hasty.to}`);
      // The log of its leader begins with a configuration from before it was added.
      const leader = harness.lead('n2');
      leader.append({ term: leader.term, configuration: { voters: five.slice(1), learners: [] } });
      await replicateConfiguration(harness, { voters: five }, { leader });
      await harness.letLeadAndCommit();
    },
  },
  'works-after-it-was-learner': {
    rule: 'leader-serves',
    source: 'thesis §4.2.1',
    says: 'A learner that becomes a voter does all the work of one.',
    async ask(harness) {
      await replicateConfiguration(harness, { voters: five.slice(1), learners: ['n1'] });
      const leader = harness.lead('n3', harness.peers.latestLog);
      await replicateConfiguration(harness, { voters: five }, { leader });
      await must.work(harness, 'after it was a learner');
    },
  },
  'unlisted-node-votes': {
    rule: 'votes-answered',
    says: 'A node votes also if its own configuration does not list it as a voter.',
    reports: ['tikv/raft-rs#57, 2018'],
    isAdvice: true,
    async ask(harness) {
      const leader = await replicateConfiguration(harness, { voters: five.slice(1), learners: ['n1'] });
      await forgetLeader(harness);
      const answer = await requestVote(harness, 'n3', harness.peers.newTerm(), leader.log.last);
      if (answer?.voteGranted !== true)
        throw new RuleBreach(
          'a vote, since the change may be undone',
          'n1, a learner by its last entry, gives none',
        );
    },
  },
});
