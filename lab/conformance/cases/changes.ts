/** Which membership changes a node accepts, and what it tells the operator (thesis §4.1, §4.2). */
import { catchUpMs } from '../../formats/history/limits.ts';
import { followLeader } from '../harness/actions.ts';
import { ownConfigurationsIn } from '../harness/calls.ts';
import { lostTo, onlyAppendsTo } from '../harness/delivery.ts';
import {
  changeMembers,
  fiveVoters,
  fourVoters,
  replicateConfiguration,
  retryChangeMembers,
  unsupported,
} from '../harness/members.ts';
import * as must from '../harness/must.ts';
import { advice, noEvidence, notApplicable } from '../harness/outcome.ts';
import { requiringFeatures, type CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

const source = 'contract, membership';

/** Requests the removal of n5, and gives advice unless the node rejects that at once. */
async function mustRefuseChange(harness: Harness, why: string): Promise<void> {
  const status = await changeMembers(harness, harness.settings.electionMs[1], fourVoters);
  if (status === undefined || status === 200)
    throw advice(
      harness.inaction,
      `a rejection of the change, ${why}`,
      status === 200 ? 'n1 made it' : 'n1 did not respond',
    );
}

function sentConfigurations({ peers }: Harness) {
  return peers.rpcsSince(0).flatMap((call) => ownConfigurationsIn(call).map(([, members]) => members));
}

export const changes: CaseDefinitions = requiringFeatures(['membership'], {
  'configuration-needs-no-later-entry': {
    part: 'membership',
    rule: 'latest-configuration',
    source: 'thesis §4.1',
    says: 'A follower uses a new configuration at the latest when it is committed, even if no entry follows.',
    async run(harness) {
      const leader = await replicateConfiguration(harness, { voters: fourVoters }, { isCommitted: false });
      await leader.commit();
      await must.reportVoters(harness, fourVoters, 'as in the last entry of its log', {
        proves: 'latest-configuration',
      });
    },
  },
  'two-voters-not-removed-at-once': {
    part: 'membership',
    rule: 'quorums-intersect',
    source: 'thesis §4.1',
    says: 'A leader that is asked to remove two voters refuses, or needs more than one entry.',
    async run(harness) {
      await harness.electNodeAndCommit();
      // The monitor checks each configuration that the node sends.
      const status = await changeMembers(harness, harness.settings.electionMs[1], fiveVoters.slice(0, 3));
      if (status !== unsupported && sentConfigurations(harness).length === 0)
        throw noEvidence(`n1 neither refused nor started the change (${status ?? 'no response'})`);
    },
  },
  'learner-added-and-removed': {
    part: 'membership',
    rule: 'done-when-said',
    source,
    says: 'A change that concerns only learners is replicated too, before the leader reports success.',
    isAdvice: true,
    async run(harness) {
      await harness.electNodeAndCommit();
      for (const learners of [['n6'], []]) {
        const { result: status, timeout } = await retryChangeMembers(harness, fiveVoters, learners);
        if (status === unsupported) throw notApplicable('n1 does not support learners');
        if (status !== 200 || sentConfigurations(harness).at(-1)?.learners.length !== learners.length)
          throw advice(
            timeout ?? harness.inaction,
            `a configuration with the learners [${learners.join()}]`,
            status === 200 ? 'n1 reported success, but sent none' : 'n1 did not commit one',
            { proves: status === 200 ? 'done-when-said' : undefined },
          );
      }
    },
  },
  'follower-refuses-change': {
    part: 'membership',
    rule: 'clients-answered',
    source,
    says: 'A follower does not keep a request for a membership change waiting.',
    isAdvice: true,
    async run(harness) {
      if (harness.peers.dropsForwardedRequests)
        throw notApplicable('n1 may forward the request, and a fake leader would not respond to it');
      await harness.lead('n2').write('x', 'one').commit();
      await mustRefuseChange(harness, 'because n2 is the leader');
    },
  },
  'new-leader-refuses-change': {
    part: 'membership',
    rule: 'changes-need-own-term',
    source,
    says: 'A leader that has committed no entry of its term rejects a membership change.',
    isAdvice: true,
    async run(harness) {
      await followLeader(harness, 'one');
      harness.peers.deliveryFilter = (to, call) => (to === 'n4' ? 'lost' : onlyAppendsTo()(to, call));
      await harness.electNode();
      await mustRefuseChange(harness, 'because it has committed nothing in its term');
    },
  },
  'stuck-change-is-given-up': {
    part: 'membership',
    rule: 'promotes-caught-up',
    source,
    says: 'While a leader waits for a new server, it rejects other changes. If that server never responds, it accepts them again.',
    isAdvice: true,
    async run(harness) {
      await harness.electNodeAndCommit();
      harness.peers.deliveryFilter = lostTo('n6');
      const waitMs = 2 * harness.heartbeatMs;
      const stuck = changeMembers(harness, catchUpMs, [...fiveVoters, 'n6']);
      if ((await harness.time.within(stuck, waitMs)) === undefined)
        await mustRefuseChange(harness, 'because it is still adding n6');
      await stuck;
      const { timeout } = await retryChangeMembers(harness, fourVoters);
      if (timeout !== undefined)
        throw advice(
          timeout,
          'the removal of n5, after the request to add n6 has ended',
          'n1 kept rejecting it',
        );
    },
  },
});
