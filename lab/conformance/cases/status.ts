/** Whether GET /status agrees with the messages that the node has accepted. Raft has no status, so this is advice. */
import type { Status } from '../../formats/history/history.ts';
import { startCampaign } from '../harness/actions.ts';
import { getVote } from '../harness/request-vote.ts';
import * as must from '../harness/must.ts';
import { install } from '../harness/send-snapshot.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';

const source = 'contract, status';

export const status: CaseDefinitions = {
  'status-names-current-leader': {
    part: 'election',
    rule: 'candidates-follow',
    source,
    says: 'A candidate that receives a heartbeat of its term reports that it follows that leader, and forgets the leader in the next term.',
    isAdvice: true,
    withoutWrites: true,
    async run(harness) {
      const follow = async (term?: number): Promise<number> => {
        const leader = harness.lead('n2', undefined, term);
        await must.reportStatus(harness, `as a follower of n2 in term ${leader.term}`, (now) =>
          now.term > leader.term ? {} : { role: 'follower', leader: 'n2' },
        );
        return leader.term;
      };
      const withoutN2 = ({ leader }: Status): Partial<Status> => (leader === 'n2' ? { leader: null } : {});
      await startCampaign(harness, await follow((await startCampaign(harness)).term));
      await must.reportStatus(harness, 'as a candidate', withoutN2);
      await follow();
      const term = await getVote(harness, 'n4');
      // The node's own election would soon hide the bug.
      const withinMs = 2 * harness.heartbeatMs;
      await must.reportStatus(harness, `in term ${term}, which n2 does not lead`, withoutN2, withinMs);
    },
  },
  'status-shows-log': {
    part: 'replication',
    rule: 'follower-commit',
    source,
    says: 'A follower reports where its log ends, and has committed and applied exactly what its leader has committed.',
    isAdvice: true,
    async run(harness) {
      const leader = await harness.lead('n2').write('x', 'one').commit();
      const { lastIndex, commitIndex } = await leader.write('x', 'two', 'three').replicate();
      await must.reportStatus(harness, 'as n2 has told it', () => ({
        lastLogIndex: lastIndex,
        commitIndex,
        appliedIndex: commitIndex,
      }));
    },
  },
  'status-shows-installed-snapshot': {
    part: 'snapshots',
    rule: 'installs-news',
    source,
    says: 'A follower reports the last index of a snapshot that it has installed, and counts the installation.',
    isAdvice: true,
    needs: ['snapshot'],
    async run(harness) {
      const leader = await install(harness);
      await leader.write('x', 'three').replicate();
      await must.reportStatus(harness, 'after it installed a snapshot', ({ snapshotsInstalled = 0 }) => ({
        snapshotIndex: leader.log.base.index,
        snapshotsInstalled: Math.max(1, snapshotsInstalled),
      }));
    },
  },
};
