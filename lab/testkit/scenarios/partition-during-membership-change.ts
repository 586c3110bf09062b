import type { Scenario } from '../scenario.ts';

/**
 * One follower is isolated while the other is demoted to a learner. The new configuration has no majority without
 * the isolated node, so once the change has succeeded, no write may be acknowledged before the heal.
 */
export const partitionDuringMembershipChange: Scenario = {
  name: 'partition-during-membership-change',
  nodes: 3,
  features: ['membership'],
  catches: 'commits-with-learners',
  async run(cluster) {
    const { node: leader } = await cluster.writeAtLeader('x');
    const [isolated = '', demoted = ''] = cluster.nodes.filter((node) => node !== leader);
    await cluster.partition(isolated);
    const change = cluster.changeMembers('demote', demoted);
    // A node may refuse the change, or leave it pending, until the partition heals.
    await Promise.race([change, cluster.sleep(5 * cluster.electionTimeoutMs)]);
    await cluster.client(leader, { timeoutMs: 3 * cluster.electionTimeoutMs }).write('x', 'during');
    await cluster.heal();
    await change;
    await cluster.writeAtLeader('y');
  },
};
