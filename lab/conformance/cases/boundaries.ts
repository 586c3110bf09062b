/** The smallest or the longest instance of a situation that other test cases cover. */
import { followLeader, restartWithoutLeader } from '../harness/actions.ts';
import { describeOutcome, isServed } from '../harness/client.ts';
import { allLost } from '../harness/delivery.ts';
import { advice, noEvidence, notApplicable } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import { mustHaveLog } from './appends.ts';

export const boundaries: CaseDefinitions = {
  'replaced-last-entry-stays-away': {
    part: 'persistence',
    rule: 'log-remembered',
    says: 'If only the last entry was overwritten, it does not reappear after a restart.',
    cluster: { powerCuts: true },
    async run(harness) {
      const old = await followLeader(harness, 'one', 'two');
      const next = await harness
        .lead('n3', old.log.copy(old.lastIndex - 1))
        .write('y', 'one')
        .replicate();
      await restartWithoutLeader(harness);
      await mustHaveLog(harness, next, 'after a restart');
    },
  },
  'only-voter-reads-need-no-write': {
    part: 'reads',
    rule: 'leader-serves',
    says: 'The only voter of a cluster serves a read before its first write.',
    isAdvice: true,
    cluster: { voters: 1 },
    async run({ peers, client, time, isCourseCode }) {
      if (isCourseCode) throw notApplicable('a cluster of one node is not part of the course');
      peers.deliveryFilter = allLost;
      const hasPeers = (): boolean => peers.received.length > 0;
      const { result: outcome, timeout } = await time.retry(
        () => client.read('x'),
        (attempt) => isServed(attempt) || hasPeers(),
      );
      if (hasPeers()) throw notApplicable('n1 treats every peer as a voter');
      if (!isServed(outcome))
        throw advice(
          timeout ?? outcome,
          'a 200 response, because it is the only voter',
          `n1 responded ${describeOutcome(outcome)}`,
        );
    },
  },
  'follower-keeps-its-leader': {
    part: 'election',
    rule: 'candidates-follow',
    source: 'contract, status',
    says: 'A follower reports its leader for as long as heartbeats arrive.',
    isAdvice: true,
    withoutWrites: true,
    async run(harness) {
      const { client, time, settings, heartbeatMs } = harness;
      if (harness.isCourseCode) throw notApplicable('course code does not report its leader');
      const { term } = harness.lead('n2');
      // The status is read between two heartbeats.
      await time.wait(3 * settings.electionMs[1] + heartbeatMs / 2);
      const status = await client.status();
      if (status?.term !== term) throw noEvidence('n1 is not in the term of n2');
      if (status.leader !== 'n2')
        throw advice(
          status,
          'the status leader "n2" while its heartbeats arrive',
          `n1 reported ${status.leader}`,
        );
    },
  },
};
