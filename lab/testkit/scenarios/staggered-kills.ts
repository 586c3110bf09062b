import type { Scenario } from '../scenario.ts';

/**
 * A follower is killed before a write, and the other nodes after it. The follower restarts with a shorter log, and
 * must not be elected (Raft §5.4.1).
 */
export const staggeredKills: Scenario = {
  name: 'staggered-kills',
  nodes: 4,
  catches: 'votes-for-any-log',
  async run(cluster) {
    const { node: leader } = await cluster.writeAtLeader('x');
    const [short = '', left = '', right = ''] = cluster.nodes.filter((node) => node !== leader);
    const first = await cluster.kill(short);
    await cluster.writeAtLeader('x');
    // With this link cut and the leader down, only the node with the shorter log can reach three of the four
    // voters. A node with a complete log therefore cannot hide a bug by winning the election first.
    await cluster.partition(left, { others: right });
    await cluster.kill(leader);
    const last = await cluster.kill([left, right]);
    const restarted = Promise.all([first.lift(), last.lift()]).then(() => true);
    // Some systems, such as etcd, are not ready until they have a leader. For them the cut must end well within
    // the 10 s that a node may take to start.
    const isReady = await Promise.race([restarted, cluster.sleep(5_000)]);
    if (isReady === true) await cluster.sleep(5 * cluster.electionTimeoutMs);
    // The lab now heals the link, restarts the leader and reads x.
  },
};
