/** The lab asks a node for no more than its status promises. */
import { expect, test } from '@jest/globals';
import { mutantNamed } from '../support/mutants.ts';
import type { Step } from '../formats/plan/plan.ts';
import { simulate } from './sim-run.ts';
import type { SimCluster } from './world/sim-cluster.ts';

/** All nodes are killed at once, and then take long to elect a leader: requests wait and are given up. */
const schedule = [1_000, 5_000, 9_000].flatMap((afterMs): Step[] => [
  { id: `kill-${afterMs}`, afterMs, forMs: 500, fault: { kind: 'kill', target: 'all' } },
  {
    id: `slow-${afterMs}`,
    afterMs,
    forMs: 2_000,
    fault: { kind: 'latency', target: 'all', latencyMs: 400, jitterMs: 0 },
  },
]);

/** The nodes do not list `idempotency`, and their statuses come late, as on a busy machine. */
function plain(cluster: SimCluster): void {
  const endpoint = cluster.endpoint.bind(cluster);
  cluster.endpoint = (node, entrance) => ({
    async send(request) {
      const answer = await endpoint(node, entrance).send(request);
      if (request.path !== '/status') return answer;
      await cluster.clock.sleep(300);
      return { ...answer, body: answer.body.replace('"idempotency",', '') };
    },
  });
}

test.each([2, 3, 4])(
  'a node without idempotency, which applies a write as often as it is sent, passes after all nodes were down (seed %i)',
  async (seed) => {
    const options = { seed, nodes: 3, durationMs: 13_000, rate: 100, blackBox: true, schedule };
    const { finding, history } = await simulate(options, mutantNamed('applies-twice'), plain);
    expect(finding).toBeUndefined();
    // Without lost writes there would have been nothing to send again.
    expect(history.filter(({ type, f }) => type === 'info' && f === 'write')).not.toEqual([]);
  },
  240_000,
);
