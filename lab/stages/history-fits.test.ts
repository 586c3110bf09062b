import { expect, test } from '@jest/globals';
import { generatePlan } from '../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { scenarioPlan } from '../formats/plan/scenario/scenario-file.ts';
import { messageOf } from '../support/lab-error.ts';
import { requireHistoryFits } from './history-fits.ts';

const heapBytes = 2 ** 32;
const planOf = (minutes: number, rate: number): Plan =>
  generatePlan({ seed: 1, nodes: 5, durationMs: minutes * 60_000, kinds: [], rate });

function refusalOf(plan: Plan, bytes = heapBytes): string | undefined {
  try {
    requireHistoryFits(plan, bytes);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

test('accepts half an hour, and a minute at a rate that the clients cannot reach', () => {
  expect([refusalOf(planOf(30, 400)), refusalOf(planOf(1, 100_000))]).toEqual([undefined, undefined]);
});

test.each([
  ['operations', planOf(180, 400)],
  ['statuses', planOf(1_440, 1)],
  ["a scenario's waits", scenarioPlan('rate 400\nwrite x\nsleep 10000s\n', 'long.scenario', planOf(1, 1))],
])('refuses a history that is too long because of %s, and names a heap that is enough', (_, plan) => {
  const mebibytes = Number(/--max-old-space-size=(\d+)/.exec(refusalOf(plan) ?? '')?.[1]);
  expect(mebibytes * 2 ** 20).toBeGreaterThan(heapBytes);
  expect(refusalOf(plan, mebibytes * 2 ** 20)).toBeUndefined();
});
