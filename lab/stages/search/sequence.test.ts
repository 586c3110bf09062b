import { expect, test } from '@jest/globals';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { coreOf } from '../../formats/plan/generate/core-plans.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { requireValidPlan } from '../../formats/plan/read-plan.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { clusterPlans } from './cluster-plans.ts';
import { nextInSequence, sequenceMax, sequencePlan } from './sequence.ts';

const base = generatePlan({ seed: 1, nodes: 3, durationMs: 1, kinds: [], rate: 1 });
const episodeOf = (text: string) => scenarioPlan(text, 'episode.scenario', base);

async function sequenceOf(episodes: readonly Plan[]) {
  const plan = sequencePlan(await clusterPlans(nodeSpec({})), 1);
  for (const episode of episodes) plan.scenarios?.push(...[nextInSequence(plan, episode) ?? []].flat());
  return plan;
}

test('each episode of a sequence has its own name and keys', async () => {
  const { scenarios = [] } = await sequenceOf([1, 2].map(() => episodeOf('write x\ntry read x at all')));
  expect(new Set(scenarios.map(({ name }) => name)).size).toBe(2);
  expect(scenarios.map(({ text }) => text.match(/\S*x\b/g))).toEqual([
    ['x', 'x'],
    ['e2x', 'e2x'],
  ]);
});

test('every scenario of the core can follow others', async () => {
  const { limits } = await clusterPlans(nodeSpec({}));
  const core = coreOf(limits)
    .map(({ planOf }) => planOf(1))
    .filter(({ voters, nodes }) => voters.length === 3 && nodes.length <= 5);
  for (let from = 0; from < core.length; from += sequenceMax) {
    const plan = await sequenceOf(core.slice(from, from + sequenceMax));
    expect(() => requireValidPlan(plan)).not.toThrow();
  }
});
