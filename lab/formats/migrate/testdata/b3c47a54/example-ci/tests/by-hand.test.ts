import { expect, test } from '@jest/globals';
import { runWorkload, startCluster } from 'raft-lab/jest';
import { nodeUnderTest } from './node-under-test.ts';

test('what a leader acknowledges while it is cut off is not lost', async () => {
  await using cluster = await startCluster({ ...nodeUnderTest, nodes: 3 });
  const history = await runWorkload(cluster, {
    // A client that reads at a leader without a majority waits: the more clients, the more writes reach it
    // before all of them do.
    concurrency: 30,
    // The more registers, the fewer are written again before a read could see that a write was lost.
    keys: 100,
    async during() {
      await cluster.sleep(500);
      const cut = await cluster.partition('leader', { cut: 'black-hole' });
      await cluster.leader({ except: cut.nodes[0] });
      await cluster.sleep(1_500);
      await cluster.heal();
      await cluster.sleep(500);
    },
  });
  expect(history).toBeLinearizable();
  expect(history).toHaveOneLeaderPerTerm();
  expect(history).toRecoverWithin(5_000);
});
