import type { Scenario } from '../scenario.ts';

/** A leader without a majority must not acknowledge a write, because the next leader will not have it. */
export const minorityWrite: Scenario = {
  name: 'minority-write',
  nodes: 3,
  catches: 'early-ack',
  async run(cluster) {
    const { node: old } = await cluster.writeAtLeader('x');
    await cluster.partition(old);
    await cluster.client(old).write('x', 'minority');
    // The new leader's entry replaces the minority's entry when the partition heals.
    const { node: successor } = await cluster.writeAtLeader('y', { except: old });
    await cluster.client(successor).read('x');
  },
};
