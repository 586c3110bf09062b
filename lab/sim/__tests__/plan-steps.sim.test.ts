/** Tests the effect of individual plan steps on a simulated run. */
import { expect, test } from '@jest/globals';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { isClientEvent } from '../../formats/history/operations.ts';
import type { Fault, Step } from '../../formats/plan/plan.ts';
import { simulate } from '../sim-run.ts';

async function runWith(...faults: readonly Fault[]) {
  const schedule = faults.map((fault, i): Step => ({
    id: `s${i + 1}`,
    afterMs: 1_000 + i,
    forMs: 1_000,
    fault,
  }));
  const run = await simulate({ seed: 1, nodes: 3, durationMs: 3_000, rate: 200, blackBox: true, schedule });
  const injected = run.history.filter(
    (event) => event.process === 'nemesis' && event.value.stage === 'in-force',
  );
  const [fromNs, toNs] = [injected.at(-1)?.time ?? NaN, (injected.at(-1)?.time ?? NaN) + 900e6];
  const during = run.history.filter(({ time }) => time >= fromNs && time <= toNs);
  return {
    ...run,
    during,
    targets: injected.map((event) => (event.process === 'nemesis' ? event.value.nodes : [])),
  };
}

const invocations = (events: readonly HistoryEvent[], node?: string) =>
  events.filter(
    (event) => isClientEvent(event) && event.type === 'invoke' && (node ?? event.node) === event.node,
  );

test('a `rest` step keeps the workload away from its target, but a burst still reaches it', async () => {
  const { during, targets, verdict } = await runWith(
    { kind: 'rest', target: 'followers:1' },
    { kind: 'burst', target: 'like:s1', of: 'read', count: 7 },
  );
  expect(verdict).toBe('pass');
  expect(invocations(during).length).toBeGreaterThan(50);
  expect(invocations(during, targets[0]?.[0])).toHaveLength(7);
});

test('a burst sends several simultaneous requests to every target', async () => {
  const { history } = await runWith({ kind: 'burst', target: 'all', of: 'write', count: 7 });
  const written = history.filter(
    (event) =>
      isClientEvent(event) && event.type === 'invoke' && event.f === 'write' && event.value.startsWith('s1-'),
  );
  expect(written).toHaveLength(21);
  expect(new Set(written.map(({ time }) => time)).size).toBe(1);
});

test('a `rest` step on all nodes stops all client requests', async () => {
  const { during } = await runWith({ kind: 'rest', target: 'all' });
  expect(invocations(during)).toEqual([]);
});

test('inbound latency applies only to the links from the nodes in `others`', async () => {
  const { history } = await runWith({
    kind: 'latency',
    target: 'n1',
    latencyMs: 50,
    jitterMs: 0,
    direction: 'inbound',
    others: 'n2',
  });
  const rules = history.flatMap((event) => (event.process === 'nemesis' ? event.value.rules : []));
  expect(new Set(rules.map(({ flow }) => `${flow.from}>${flow.to}`))).toEqual(new Set(['n2>n1']));
});

test('a `quiet` step runs alone, keeps the leader in a smallest majority, and sends one write', async () => {
  const { history, targets, judgement } = await runWith(
    { kind: 'rest', target: 'leader' },
    { kind: 'quiet', target: 'majority' },
    { kind: 'kill', target: 'leader' },
  );
  const own = history.filter(({ f }) => f === 'quiet');
  const phase = history.slice(own[0]?.index, own.at(-1)?.index);
  expect(phase.filter(({ f }) => f === 'rest' || f === 'kill')).toEqual([]);
  expect(invocations(phase)).toMatchObject([{ f: 'write', node: targets[0]?.[0] }]);
  expect(targets[1]).toHaveLength(2);
  expect(judgement.properties).toContainEqual(
    expect.objectContaining({ name: 'converges', outcome: 'passed' }),
  );
});
