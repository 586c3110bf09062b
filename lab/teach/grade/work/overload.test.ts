/** An overloaded machine must not cost points. Both the nodes and the CPU waits are simulated. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { NodeStartError, type Cluster } from '../../../cluster/cluster.ts';
import { checksIn } from '../../../conformance/api/catalogue.ts';
import { FaultyCluster, type Fault } from '../../../conformance/api/testdata/faulty-cluster.ts';
import type { BuiltNode } from '../../../hosts/choose-cluster.ts';
import { apiStage } from '../../../conformance/api/api-stage.ts';
import { contractOutcome } from './contract-outcome.ts';
import { gradedCases } from '../testdata/graded-cases.ts';
import { testbedOf } from '../../../stages/testbed/testbed-of.ts';

const context = {
  out: mkdtempSync(join(tmpdir(), 'raft-lab-overload-')),
  signal: new AbortController().signal,
};
afterAll(() => rmSync(context.out, { recursive: true }));

function nodeWith(fault: Fault, isStarved: boolean): BuiltNode {
  const create = (): Promise<Cluster> => {
    const cluster = new FaultyCluster(fault);
    const processorWaitMs = (): number => (isStarved ? cluster.clock.nowNs() / 1e6 : 0);
    return Promise.resolve(Object.assign(cluster, { processorWaitMs }));
  };
  const program = { kind: 'command', argv: ['node'], directory: '.' } as const;
  const spec = { program, cluster: 'process', env: {} } as const;
  return { spec, program, kind: 'process', create, source: program, name: 'node' };
}

describe('a node that does not respond in the conformance tests', () => {
  const silent: Fault = {
    async reply(_request, _obeyed, node, cluster) {
      await cluster.clock.sleep(1_000);
      throw new NodeStartError(node, 'not-ready', 'It is not ready.', '');
    },
  };

  test.each([
    ['is not blamed on an overloaded machine', true, 'lab'],
    ['is blamed on an idle machine', false, 'earlier-failure'],
  ])('%s', async (_, isStarved, cause) => {
    const testbed = await testbedOf(nodeWith(silent, isStarved));
    expect(await gradedCases(testbed, context, { cases: ['one-vote'] })).toMatchObject([{ cause }]);
  });
});

describe('the doctor', () => {
  /** Returns a fault under which no node reports a leader for the first `ms`. */
  const leaderless = (ms: number): Fault => ({
    async reply({ path }, obeyed, _node, cluster) {
      const response = await obeyed();
      if (path !== '/status' || cluster.clock.nowNs() / 1e6 > ms) return response;
      const status = { ...(JSON.parse(response.body) as object), role: 'follower', leader: null };
      return { ...response, body: JSON.stringify(status) };
    },
  });

  test.each([
    ['waits longer for a leader on an overloaded machine', 30_000, true, 'pass'],
    ['does not wait longer on an idle machine', 30_000, false, 'fail'],
    ['fails a node that never becomes leader, even on an overloaded machine', Infinity, true, 'fail'],
  ])('%s', async (_, ms, isStarved, expected) => {
    const node = nodeWith(leaderless(ms), isStarved);
    const outcome = contractOutcome(
      await apiStage(await testbedOf(node), context, { checks: checksIn(['status']) }),
    );
    const checks = outcome.verdict === 'examined' ? outcome.checks : [];
    expect(checks.find(({ check }) => check === 'one-leader')?.outcome).toBe(expected);
  });
});

test.each([
  [true, 1],
  [false, 2],
])(
  'on an overloaded machine, a failed start with wasAsleep %s gets %i attempts',
  async (wasAsleep, expected) => {
    const node = nodeWith({}, true);
    let attempts = 0;
    const create: BuiltNode['create'] = async (options) => {
      attempts += 1;
      const cluster = await node.create(options);
      cluster.start = async (id) => {
        await cluster.clock.sleep(10_000);
        throw Object.assign(new NodeStartError(id, 'not-ready', 'It is not ready.', ''), { wasAsleep });
      };
      return cluster;
    };
    const { checks } = await apiStage(await testbedOf({ ...node, create }), context, {
      checks: checksIn(['readiness']),
    });
    expect(checks[0]).toMatchObject({ name: 'starts', outcome: 'failed' });
    expect(attempts).toBe(expected);
  },
);
