import { expect, test } from '@jest/globals';
import { runWorkload, startCluster } from 'raft-lab/jest';
import { nodeUnderTest } from './node-under-test.ts';

test('writes that an isolated leader acknowledges are not lost', async () => {
  await using cluster = await startCluster({ ...nodeUnderTest, nodes: 3 });
  const history = await runWorkload(cluster, {
    // A client blocks once it reads from the isolated leader. With many clients, more writes reach that
    // leader before every client is blocked.
    concurrency: 30,
    // With many keys, a lost write is less likely to be overwritten before a read detects it.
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
