/** The conduct of a node that is no voter, or was none before (thesis §4.2). */
import { isAppend, isVoteRequest } from '../harness/calls.ts';
import { five, replicateConfiguration } from '../harness/members.ts';
import { askForVote, forgetLeader } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, notApplicable } from '../harness/outcome.ts';
import { needing, type WrittenQuestions } from '../harness/test-case.ts';

/** Longest election time-outs that a node without voters has to do something hasty. */
const electionsWaited = 4;

export const outsiders: WrittenQuestions = needing(['membership'], {
  'waits-to-be-added': {
    rule: 'waits-to-be-added',
    says: 'A node that begins without voters calls no election, does not lead, and works once it is added.',
    reports: ['eBay/NuRaft#78, 2019'],
    cluster: { voters: 0 },
    async ask(scene) {
      scene.judge.messages.votings = [];
      const write = scene.client.write('x', 'one');
      await scene.time.wait(electionsWaited * scene.settings.electionMs[1]);
      const answered = await write;
      if (answered.type === 'fail' && answered.error === 'not-sent')
        throw notApplicable('the node is only started when the others have added it');
      must.notAcknowledge(answered, 'by a node that no other has added yet');
      const hasty = scene.peers.heard.find(({ call }) => isVoteRequest(call) || isAppend(call));
      if (hasty !== undefined)
        throw new RuleBreach('a node that waits to be added', `n1 sends ${hasty.call.type} to ${hasty.to}`);
      // The log of its leader begins with a configuration from before it was added.
      const leader = scene.lead('n2');
      leader.append({ term: leader.term, configuration: { voters: five.slice(1), learners: [] } });
      await replicateConfiguration(scene, { voters: five }, { leader });
      await scene.letLeadAndCommit();
    },
  },
  'works-after-it-was-learner': {
    rule: 'leader-serves',
    source: 'thesis §4.2.1',
    says: 'A learner that becomes a voter does all the work of one.',
    async ask(scene) {
      await replicateConfiguration(scene, { voters: five.slice(1), learners: ['n1'] });
      const leader = scene.lead('n3', scene.peers.latestLog);
      await replicateConfiguration(scene, { voters: five }, { leader });
      await must.work(scene, 'after it was a learner');
    },
  },
  'unlisted-node-votes': {
    rule: 'votes-answered',
    says: 'A node votes also if its own configuration does not list it as a voter.',
    reports: ['tikv/raft-rs#57, 2018'],
    isAdvice: true,
    async ask(scene) {
      const leader = await replicateConfiguration(scene, { voters: five.slice(1), learners: ['n1'] });
      await forgetLeader(scene);
      const answer = await askForVote(scene, 'n3', scene.peers.newTerm(), leader.log.last);
      if (answer?.voteGranted !== true)
        throw new RuleBreach(
          'a vote, since the change may be undone',
          'n1, a learner by its last entry, gives none',
        );
    },
  },
});
