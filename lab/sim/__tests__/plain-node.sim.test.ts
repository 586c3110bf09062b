/**
 * Checks that the lab does not rely on an optional feature, here idempotent retries, unless the node
 * advertises it in its status.
 */
import { expect, test } from '@jest/globals';
import { mutantNamed } from '../../support/mutants.ts';
import type { Step } from '../../formats/plan/plan.ts';
import { simulate } from '../sim-run.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';

/** Kills all nodes at once and slows the next election, so that client requests time out. */
const schedule = [1_000, 5_000, 9_000].flatMap((afterMs): Step[] => [
  { id: `kill-${afterMs}`, afterMs, forMs: 500, fault: { kind: 'kill', target: 'all' } },
  {
    id: `slow-${afterMs}`,
    afterMs,
    forMs: 2_000,
    fault: { kind: 'latency', target: 'all', latencyMs: 400, jitterMs: 0 },
  },
]);

/**
 * Removes `idempotency` from the features that the nodes advertise. Also delays their status responses, as an
 * overloaded machine would.
 */
function plain(cluster: SimCluster): void {
  const endpoint = cluster.endpoint.bind(cluster);
  cluster.endpoint = (node, via) => ({
    async send(request) {
      const response = await endpoint(node, via).send(request);
      if (request.path !== '/status') return response;
      await cluster.clock.sleep(300);
      return { ...response, body: response.body.replace('"idempotency",', '') };
    },
  });
}

test.each([2, 3, 4])(
  'a node without idempotency, which applies every retry again, passes after all nodes were killed (seed %i)',
  async (seed) => {
    const options = { seed, nodes: 3, durationMs: 13_000, rate: 100, blackBox: true, schedule };
    const { finding, history } = await simulate(options, mutantNamed('applies-twice'), plain);
    expect(finding).toBeUndefined();
    // Some writes must have an unknown outcome, or the lab would have had nothing to retry.
    expect(history.filter(({ type, f }) => type === 'info' && f === 'write')).not.toEqual([]);
  },
);
