import { expect, test } from '@jest/globals';
import type { FaultKind } from '../plan.ts';
import type { PlannedScenario } from '../scenario/planned-scenario.ts';
import { generatePlan } from './generate-plan.ts';
import { withStorageFaults } from './storage-faults.ts';

function scenariosOf(kinds: FaultKind[], durationMs: number): Record<'before' | 'after', PlannedScenario[]> {
  const plan = generatePlan({ seed: 1, nodes: 3, durationMs, kinds, rate: 10 });
  return { before: plan.scenarios ?? [], after: withStorageFaults(plan, kinds).scenarios ?? [] };
}

test('the episodes fill only the time until the next kill, and keep their order', () => {
  const { before, after } = scenariosOf(['partition', 'maintenance-kill'], 45_000);
  const limits = after.map(({ name, fillsTime, untilMs }) => (fillsTime === true ? untilMs : name));
  expect([...new Set(limits)]).toEqual([
    7_500,
    'maintenance/kill-1',
    22_500,
    'maintenance/kill-2',
    37_500,
    'maintenance/kill-3',
    undefined,
  ]);
  expect(after.filter(({ fillsTime }) => fillsTime).map(({ name }) => name)).toEqual(
    before.map(({ name }) => name),
  );
});

test('without other faults, the clients run between the kills, and a short plan can repeat one', () => {
  const { after } = scenariosOf(['maintenance-kill'], 2_000);
  expect(after.map(({ name, text, untilMs }) => [/sleep .*/.exec(text)?.[0] ?? name, untilMs])).toEqual([
    ['sleep 500ms', undefined],
    ['maintenance/kill-1', undefined],
    ['sleep 1000ms', undefined],
    ['maintenance/kill-2', undefined],
    ['sleep 500ms', undefined],
    ['maintenance/kill-1-retry-1', 0],
  ]);
});
