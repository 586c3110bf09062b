import type { Scenario } from '../scenario.ts';

/**
 * The link between the leader and one follower is cut, and the third node reaches both. Each end of the cut
 * link sees a majority, but the two must not serve different values.
 */
export const bridge: Scenario = {
  name: 'bridge',
  nodes: 3,
  catches: 'reads-at-followers',
  async run(cluster) {
    const { node: leader } = await cluster.writeAtLeader('x');
    const [follower = ''] = cluster.nodes.filter((node) => node !== leader);
    await cluster.partition(follower, { others: leader });
    const writeAndReadEverywhere = async (): Promise<void> => {
      await cluster.writeAtLeader('x');
      const timeoutMs = 2 * cluster.electionTimeoutMs;
      await Promise.all(cluster.nodes.map((node) => cluster.client(node, { timeoutMs }).read('x')));
    };
    await writeAndReadEverywhere();
    // Let the follower time out and ask the third node for its vote. Either end may lead afterwards.
    await cluster.sleep(2 * cluster.electionTimeoutMs);
    await writeAndReadEverywhere();
  },
};
