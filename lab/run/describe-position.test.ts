import { expect, test } from '@jest/globals';
import { describeRound } from '../formats/plan/describe-round.ts';
import { generatePlan } from '../formats/plan/generate/generate-plan.ts';
import { generatedKinds as kinds } from '../formats/plan/plan.ts';
import { expectGolden } from '../support/testing/golden.ts';
import { describePosition } from './describe-position.ts';
import { Progress } from './progress.ts';

const plan = generatePlan({ seed: 1, nodes: 5, durationMs: 60_000, kinds, rate: 1, hasRounds: true });

test('every round of a default run has a description', () => {
  const rounds = plan.schedule.flatMap(({ round }) => round ?? []);
  expect(rounds).not.toEqual([]);
  expect(rounds.filter((name) => describeRound(name) === name)).toEqual([]);
});

test('a default run counts its rounds', () => {
  const progress = new Progress();
  progress.phase = 'faults';
  const positions = new Set([describePosition(plan, progress)]);
  for (const { id } of plan.schedule) {
    progress.steps.set(id, { stage: 'begins', what: '' });
    positions.add(describePosition(plan, progress));
  }
  expectGolden(`${[...positions].join('\n')}\n`, new URL('testdata/positions.golden.txt', import.meta.url));
});
