/** How a leader handles `nextOffset`, which is part of docs/reference/rpc.md but not of the Raft paper. */
import { once } from '../harness/delivery.ts';
import * as must from '../harness/must.ts';
import { notApplicable } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import { captureSnapshot } from './own-snapshots.ts';
import { guaranteesOf } from '../../formats/history/guarantees.ts';

export const refusedSnapshots: CaseDefinitions = {
  'refused-snapshot-sent-again': {
    part: 'snapshots',
    rule: 'retries-calls',
    says: 'A leader sends its snapshot again if the follower responds with nextOffset 0.',
    isAdvice: true,
    needs: ['snapshot'],
    sendsNoSnapshot: true,
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      if (harness.isCourseCode || !guaranteesOf(harness.cluster).usesLabProtocols)
        throw notApplicable('the protocol of n1 has no nextOffset');
      harness.peers.deliveryFilter = once(
        'discarded',
        (call) => call.type === 'InstallSnapshot' && call.done,
      );
      const { leader } = await captureSnapshot(harness);
      await must.bringUpToDate(harness, 'n5', leader.lastIndex, (end) => [
        'the snapshot to be resent, because n5 responded with nextOffset 0',
        `n5 had entries only up to ${end}`,
      ]);
    },
  },
};
