/** The lines on which simulated episodes rely, on the reference node. */
import { expect, test } from '@jest/globals';
import { searchPlan, simulatedLimits, type PlanShape } from '../../formats/plan/generate/plan-shape.ts';
import { simulateReference, type SimOutcome } from '../sim-run.ts';
import { realConditions } from '../world/conditions.ts';

function run(lines: readonly string[], shape: PlanShape = {}): Promise<SimOutcome> {
  const base = searchPlan(simulatedLimits, 1, { nodes: 3, kinds: [], ...shape });
  const plan = { ...base, scenarios: [{ name: 'lines', text: lines.join('\n') }] };
  return simulateReference(undefined, { plan, usesRpc: true, conditions: realConditions });
}

test('a quiet phase ends the faults, needs the node that was behind, and watches the leader', async () => {
  const { verdict, judgement } = await run([
    'let a = follower',
    'isolate a',
    'write x',
    'sleep 200ms',
    'quiet majority for 2s',
  ]);
  const [partition, quiet] = judgement.facts.steps;
  const [fromNs = 0, , toNs = 0] = quiet?.times ?? [];
  expect(verdict).toBe('pass');
  expect(quiet?.nodes).toHaveLength(2);
  expect(quiet?.nodes).toContain(partition?.nodes[0]);
  expect(toNs - fromNs).toBeGreaterThan(2e9);
});

test('a key that was never written leaves no doubt about the final reads', async () => {
  expect(await run(['try read unwritten', 'write x'])).toMatchObject({ verdict: 'pass' });
});

test('no line writes if the clients may only read', async () => {
  const { history } = await run(['try write x', 'try converge', 'quiet all'], { readOnly: true });
  expect(history.filter(({ f }) => f === 'read')).not.toEqual([]);
  expect(history.filter(({ f }) => f === 'write')).toEqual([]);
});
