import type { Scenario } from '../scenario.ts';

/** On a busy machine the old leader can step down just before it is paused, so one round could miss the bug. */
const rounds = 2;

/** A leader that has been replaced without knowing it must not serve a stale read. */
export const isolatedLeader: Scenario = {
  name: 'isolated-leader',
  nodes: 3,
  catches: 'stale-reads',
  async run(cluster) {
    for (let round = 0; round < rounds; round += 1) {
      const { node: old } = await cluster.writeAtLeader('x');
      await cluster.partition(old);
      // The pause keeps the old leader from noticing the partition and stepping down before the read.
      await cluster.pause(old);
      await cluster.writeAtLeader('x', { except: old });
      await Promise.all([cluster.client(old).read('x'), cluster.resume(old)]);
      await cluster.heal();
    }
  },
};
