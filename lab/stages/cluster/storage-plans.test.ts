import { expect, test } from '@jest/globals';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import { storageKinds, type FaultKind, type Plan } from '../../formats/plan/plan.ts';
import { contradictions } from '../../formats/plan/read-plan.ts';
import { plannedFaults } from '../../formats/plan/scenario/plan-scenarios.ts';
import { generatedRun } from './plan-run.ts';

async function planOf(adapter?: string, kinds?: FaultKind[], nodes = 5, seed = 1): Promise<Plan> {
  const program = { kind: 'command', argv: ['store'], directory: '.' } as const;
  const spec: NodeSpec = { program, cluster: 'process', env: {}, adapter };
  return (await generatedRun(spec, { durationMs: 60_000, nodes, seed, kinds })).plan;
}

test.each<[string | undefined, FaultKind[] | undefined, FaultKind[]]>([
  [undefined, undefined, []],
  ['etcd', undefined, ['maintenance-kill']],
  ['etcd', ['kill'], []],
  [undefined, ['corrupt'], ['corrupt']],
  ['etcd', ['corrupt', 'maintenance-kill', 'partition'], ['corrupt', 'maintenance-kill']],
])('the adapter %s with the kinds %j gets %j', async (adapter, kinds, expected) => {
  for (let seed = 1; seed <= 3; seed += 1) {
    const plan = await planOf(adapter, kinds, 5, seed);
    expect(contradictions(plan)).toEqual([]);
    expect(storageKinds.filter((kind) => plannedFaults(plan).some((fault) => fault.kind === kind))).toEqual(
      expected,
    );
    expect(storageKinds.filter((kind) => plan.coverage.some(({ name }) => name === `fault:${kind}`))).toEqual(
      expected,
    );
  }
});

test.each<[FaultKind[], number, RegExp]>([
  [['corrupt', 'membership'], 5, /configuration/],
  [['corrupt'], 2, /--nodes/],
  [['maintenance-kill'], 3, /maintain\b/],
])('%j with %i nodes is refused', async (kinds, nodes, cause) => {
  await expect(planOf(undefined, kinds, nodes)).rejects.toThrow(cause);
});
