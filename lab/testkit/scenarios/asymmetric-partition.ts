import type { Scenario } from '../scenario.ts';

/**
 * The leader can send but not receive. Its write reaches the followers and can commit later, so the leader must
 * not report that the write failed.
 */
export const asymmetricPartition: Scenario = {
  name: 'asymmetric-partition',
  nodes: 3,
  catches: 'denies-appended',
  async run(cluster) {
    const { node: leader } = await cluster.writeAtLeader('x');
    await cluster.partition(leader, { direction: 'inbound' });
    // The long timeout lets the node, rather than the client, decide the outcome.
    await cluster.client(leader, { timeoutMs: 5_000 }).write('x', 'unacknowledged');
    // A leader may stay in office while its heartbeats arrive, so the test expects no progress before the heal.
    await cluster.heal();
    const { node } = await cluster.writeAtLeader('y');
    await cluster.client(node).read('x');
  },
};
