/** Runs single rounds of the default plan on the simulated reference node and its mutants. */
import { expect, test } from '@jest/globals';
import { changedNode } from './reference/changed-node.ts';
import { generateSimRun, simDefaults } from './sim-plan.ts';
import { simulateReference } from './sim-run.ts';

function runRound(name: string, mutant?: string, usesRpc = true) {
  const setup = generateSimRun({ ...simDefaults, seed: 1, rate: 30, isDefaultRun: true });
  const schedule = setup.plan.schedule.filter(({ round }) => round === name);
  const plan = { ...setup.plan, schedule, durationMs: 1_000, coverage: [] };
  return simulateReference(changedNode({ mutant }), { ...setup, plan, usesRpc });
}

const catches = [
  ['restarted-voter', 'forgets-vote'],
  ['votes-of-several-terms', 'counts-old-votes'],
  ['change-before-commit', 'changes-too-early'],
  ['split-while-joint', 'elected-by-union'],
];

test.each(catches)('%s fails %s, and passes the reference node', async (round, mutant) => {
  expect((await runRound(round, mutant)).verdict).toBe('fail');
  expect((await runRound(round)).verdict).toBe('pass');
});

test('without captured messages, a round skips only its faults on single messages', async () => {
  const { verdict, judgement } = await runRound('votes-of-several-terms', undefined, false);
  const skipped = judgement.facts.steps.filter(({ last }) => last.value.stage === 'skipped');
  expect([verdict, new Set(skipped.map(({ fault }) => fault.kind))]).toEqual(['pass', new Set(['message'])]);
  expect((await runRound('isolated-leader', 'stale-reads', false)).finding?.property).toBe('linearizable');
});
