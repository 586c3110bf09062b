import { expect, test } from '@jest/globals';
import { runWorkload, startCluster } from 'raft-lab/jest';

test('isolating the leader loses no write, and a new leader takes over', async () => {
  await using cluster = await startCluster({ nodes: 3, command: './service', adapter: './adapter.ts' });
  const history = await runWorkload(cluster, {
    async during() {
      const cut = await cluster.partition('leader');
      await cluster.leader({ except: cut.nodes[0] });
      await cluster.sleep(1_500);
      await cluster.heal();
    },
  });
  expect(history).toBeLinearizable();
  expect(history).toRecoverWithin(5_000);
}, 60_000);
