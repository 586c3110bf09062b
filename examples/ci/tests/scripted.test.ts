import { expect, test } from '@jest/globals';
import { startCluster } from 'raft-lab/jest';
import { nodeUnderTest } from './node-under-test.ts';

test('writes that an isolated leader acknowledges are not lost', async () => {
  await using cluster = await startCluster({ ...nodeUnderTest, nodes: 3 });
  const { node: old } = await cluster.writeAtLeader('x');
  await cluster.partition(old);
  // The leader may refuse this write or leave its outcome unknown. If it acknowledges it, a later read must see it.
  await cluster.client(old).write('x', 'minority');
  await cluster.writeAtLeader('y', { except: old });
  // The lab heals the partition and reads every key.
  const history = await cluster.history();
  expect(history).toBeLinearizable();
  expect(history).toHaveOneLeaderPerTerm();
  expect(history).toRecoverWithin(5_000);
});
