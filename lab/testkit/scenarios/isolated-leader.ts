import type { Scenario } from '../scenario.ts';

/** A leader that has been replaced without knowing it must not serve a stale read. */
export const isolatedLeader: Scenario = {
  name: 'isolated-leader',
  nodes: 3,
  catches: 'stale-reads',
  async run(cluster) {
    const { node: old } = await cluster.writeAtLeader('x');
    await cluster.partition(old);
    // The pause keeps the old leader from noticing the partition and stepping down before the read.
    await cluster.pause(old);
    await cluster.writeAtLeader('x', { except: old });
    await Promise.all([cluster.client(old).read('x'), cluster.resume(old)]);
  },
};
