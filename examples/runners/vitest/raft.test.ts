import { matchers, startCluster, type RunMatchers } from 'raft-lab/testkit';
import { expect, test } from 'vitest';

expect.extend(matchers);
declare module 'vitest' {
  interface Matchers<R> extends RunMatchers<R> {}
}

test('an isolated leader serves no stale reads', async () => {
  await using cluster = await startCluster({
    nodes: 3,
    cluster: 'process',
    mutant: process.env.RAFT_LAB_MUTANT,
  });
  const old = await cluster.leader();
  await cluster.client(old).write('x', '1');
  await cluster.partition(old);
  // While it is paused, the old leader cannot notice that it has lost its majority.
  await cluster.pause(old);
  await cluster.client(await cluster.leader({ except: old })).write('x', '2');
  await Promise.all([cluster.client(old).read('x'), cluster.resume(old)]);
  expect(await cluster.history()).toBeLinearizable();
});
