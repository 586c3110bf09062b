import type { Scenario } from '../scenario.ts';

/** All nodes are killed at once and restarted. Every acknowledged write must survive. */
export const restartAll: Scenario = {
  name: 'restart-all',
  nodes: 3,
  catches: 'forgets-log',
  async run(cluster) {
    await cluster.writeAtLeader('x');
    await cluster.kill('all');
    await cluster.restart();
    const { node } = await cluster.writeAtLeader('y');
    await cluster.client(node).read('x');
  },
};
