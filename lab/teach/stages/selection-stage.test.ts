import { expect, test } from '@jest/globals';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import type { SimTestbed } from '../../sim/stages/sim-testbed.ts';
import { selectionStage } from './selection-stage.ts';
import { selectionOf } from './selection.ts';

test('the plans and searches of a selection owe no progress during a pause', async () => {
  const stop = (_: unknown, given: unknown) => Promise.reject(new Error('stopped', { cause: given }));
  const host = { clock: 'virtual', whyNot: () => undefined, runPlan: stop, openSearch: stop };
  const testbed = { node: { spec: nodeSpec({}) }, real: host, virtual: host } as unknown as SimTestbed;
  const run = (given: Parameters<typeof selectionOf>[0]) =>
    selectionStage(testbed)({ out: '', signal: new AbortController().signal }, selectionOf(given), {
      name: '',
    });
  const plan = generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 1 });
  const excused = { excusesPauses: true };
  await expect(run({ plans: [{ plan, realPlan: plan }] })).rejects.toMatchObject({
    cause: { plan: excused, realPlan: excused },
  });
  await expect(run({ search: { shape: { nodes: 3 } } })).rejects.toMatchObject({
    cause: { shape: { nodes: 3, ...excused } },
  });
});
