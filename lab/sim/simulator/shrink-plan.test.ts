import { beforeAll, expect, jest, test } from '@jest/globals';
import { searchPlan } from '../../formats/plan/generate/plan-shape.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { referencePlanLimits, referenceSimulator } from './reference-simulator.ts';
import type { SimulatedRun } from './simulator.ts';
import { shrinkPlan, violationOf } from './shrink-plan.ts';

async function failedRun(mutant: string): Promise<SimulatedRun> {
  const program = { kind: 'reference', mutant } as const;
  for (let seed = 1; seed <= 50; seed += 1) {
    const run = await referenceSimulator(program).run({
      plan: searchPlan(referencePlanLimits(seed), seed),
      mode: { stalls: true },
    });
    if (run.judgement.verdict === 'fail') return run;
  }
  throw new Error(`No seed fails for ${mutant}.`);
}

let first: SimulatedRun;
beforeAll(async () => {
  first = await failedRun('commits-what-anyone-holds');
});

test('rejects a run with another violation, and stops at the limit', async () => {
  const properties = first.judgement.properties.map((each) => ({ ...each, name: 'other' }));
  const other = { ...first, judgement: { ...first.judgement, properties } };
  expect(violationOf(other.judgement)).toMatch(/^other/);
  const runPlan = jest.fn((_: Plan) => Promise.resolve(other));
  expect(await shrinkPlan(first, runPlan, { runsMax: 3 })).toBe(first);
  expect(runPlan).toHaveBeenCalledTimes(3);
});

test('keeps the best complete run when it is aborted', async () => {
  const stop = new AbortController();
  const runs: SimulatedRun[] = [];
  const runPlan = (plan: Plan): Promise<SimulatedRun | undefined> => {
    if (runs.push({ ...first, plan }) === 2) stop.abort();
    return Promise.resolve(runs.at(-1));
  };
  expect(await shrinkPlan(first, runPlan, { signal: stop.signal })).toBe(runs[0]);
  expect(runs).toHaveLength(2);
});
