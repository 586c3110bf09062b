/** An overloaded machine costs no points. The nodes are simulated, and so are the waits for a processor. */
import { describe, expect, test } from '@jest/globals';
import { NodeStartError, type Cluster } from '../../cluster/cluster.ts';
import { FaultyCluster, type Fault } from '../../conformance/api/testdata/faulty-cluster.ts';
import { itemStanding } from '../score/item-standing.ts';
import { examined, progress } from '../testdata/small-class.ts';
import { askRules } from './ask-rules.ts';
import { examineContract } from './examine-contract.ts';
import type { NodeUnderTest } from './node-under-test.ts';
import { despiteOverload, type Load } from './overload.ts';

const asWorded = { factor: 1 };
const { signal } = new AbortController();

function nodeWith(fault: Fault, isStarved: boolean): NodeUnderTest {
  const create = (): Promise<Cluster> => {
    const cluster = new FaultyCluster(fault);
    const processorWaitMs = (): number => (isStarved ? cluster.clock.nowNs() / 1e6 : 0);
    return Promise.resolve(Object.assign(cluster, { processorWaitMs }));
  };
  const source = { kind: 'command', argv: ['node'] } as const;
  return {
    kind: 'process',
    create,
    source,
    name: 'node',
    reason: undefined,
    choice: { cluster: 'process' },
    env: {},
  };
}

describe('a node that does not answer the conformance cases', () => {
  const silent: Fault = {
    async reply(_request, _obeyed, node, cluster) {
      await cluster.clock.sleep(1_000);
      throw new NodeStartError(node, 'not-ready', 'It is not ready.', '');
    },
  };
  const item = {
    kind: 'rules',
    name: 'votes',
    points: 1,
    says: '',
    needs: [],
    questions: ['one-vote'],
  } as const;

  test.each([
    ['is not graded on a starved machine', true, 'not-graded'],
    ['loses the points on an idle one', false, 'lost'],
  ])('%s', async (_, isStarved, state) => {
    const rules = await askRules(nodeWith(silent, isStarved), item.questions, asWorded, signal);
    if (rules === undefined) throw new Error('nobody stopped it');
    expect(itemStanding('p', item, progress({ contract: examined({}, ['rpc']), rules }))).toMatchObject({
      state,
    });
  });
});

describe('the doctor', () => {
  /** No node reports a leader for this long. */
  const leaderless = (ms: number): Fault => ({
    async reply({ path }, obeyed, _node, cluster) {
      const answer = await obeyed();
      if (path !== '/status' || cluster.clock.nowNs() / 1e6 > ms) return answer;
      const status = { ...(JSON.parse(answer.body) as object), role: 'follower', leader: null };
      return { ...answer, body: JSON.stringify(status) };
    },
  });

  test.each([
    ['waits longer for a leader on a starved machine', 30_000, true, 'pass'],
    ['does not on an idle one', 30_000, false, 'fail'],
    ['fails a node that never leads on a starved machine too', Infinity, true, 'fail'],
  ])('%s', async (_, ms, isStarved, expected) => {
    const outcome = await examineContract(nodeWith(leaderless(ms), isStarved), asWorded, signal, ['status']);
    const checks = outcome?.verdict === 'examined' ? outcome.checks : [];
    expect(checks.find(({ check }) => check === 'one-leader')?.outcome).toBe(expected);
  });
});

const idle: Load = { ms: 1_000, cpuWaitMs: 0, stalledMs: 0 };
const busy = { ...idle, cpuWaitMs: 900 };
const stalled = { ...idle, stalledMs: 300 };

test.each([
  ['counts on an idle machine', [idle], 1],
  ['is repeated with longer limits on a busy one', [busy, busy], 3],
  ['decides nothing if the lab stalls again', [stalled, stalled], 'overloaded'],
])('a timeout %s', async (_, loads, expected) => {
  const result = await despiteOverload((factor) =>
    Promise.resolve({ result: factor, timeouts: loads.splice(0, 1) }),
  );
  expect(result).toBe(expected);
});
