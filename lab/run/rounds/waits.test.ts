import { expect, test } from '@jest/globals';
import { contractGuarantees } from '../../formats/history/guarantees.ts';
import { waitFor } from './waits.ts';

test('a wait for traffic is unconfirmed, and not missed, if the cluster does not count bytes', async () => {
  const context = {
    plan: { nodes: ['n1'], recoverWithinMs: 1_000, electionMs: [150, 300] },
    cluster: { links: {}, peerBytesSent: () => Promise.resolve(new Map()) },
    guarantees: contractGuarantees,
    sleep: () => Promise.resolve(),
  };
  const wait = { kind: 'wait', until: 'traffic', bytes: 1, line: 1 } as const;
  const [tools, names] = [{ context }] as unknown as Parameters<typeof waitFor>;
  const miss = await waitFor(tools, names, wait, 0);
  expect(miss).toMatchObject({ kind: 'unconfirmed' });
});
