import { expect, test } from '@jest/globals';
import { registerKeys } from '@raft-lab/workloads';
import type { EpisodeLimits } from '../../../scenario/generate/limits.ts';
import { generatedKinds, planSchema, type Plan } from '../plan.ts';
import { plannedFaults } from '../scenario/plan-scenarios.ts';
import { episodePlan } from './episode-plan.ts';
import { allAbilities } from './scenarios/source.ts';

const ofStore: EpisodeLimits = {
  kinds: generatedKinds,
  abilities: { ...allAbilities, contract: false, capture: false, rejoin: false },
  changesJointly: false,
};

const plansOf = (limits: Partial<EpisodeLimits>, length: number): Plan[] =>
  Array.from({ length }, (_, seed) => planSchema.parse(episodePlan({ ...ofStore, ...limits }, seed)));

const textsOf = (plans: Plan[]) => plans.map(({ scenarios }) => scenarios?.[0]?.text ?? '');

test('a seed gives one episode', () => {
  expect(plansOf({}, 5)).toEqual(plansOf({}, 5));
  expect(new Set(textsOf(plansOf({}, 5))).size).toBe(5);
});

test('episodes have every size and kind of fault, but each has only some kinds', () => {
  const plans = plansOf({}, 200);
  const kinds = plans.map((plan) => new Set(plannedFaults(plan).map(({ kind }) => kind)));
  expect(new Set(plans.map(({ voters }) => voters.length))).toEqual(new Set([1, 2, 3, 4, 5]));
  expect(generatedKinds.filter((kind) => !kinds.some((some) => some.has(kind)))).toEqual([]);
  expect(Math.max(...kinds.map(({ size }) => size))).toBeLessThan(generatedKinds.length);
  for (const part of [
    /add-learner/,
    /remove .* keep-running/,
    /add .* once/,
    /of 16kB/,
    /isolate (\w+) by \S+\ntry promote \1\n/,
    /kill (\w+)\ntry transfer \1 /,
    /delay all by 0\.3/,
    /begins with states\//,
  ])
    expect(textsOf(plans)).toContainEqual(expect.stringMatching(part));
});

test('held requests can arrive just as their leader is cut off', () => {
  const texts = textsOf(plansOf({ kinds: ['partition', 'held-connection'] }, 60));
  expect(texts.join()).toMatch(/isolate leader\d+ by hold\ntry end fault/);
});

test.each(generatedKinds)('the alphabet can be limited to %s', (kind) => {
  const faults = plansOf({ kinds: [kind] }, 15).flatMap(plannedFaults);
  expect(new Set(faults.map((fault) => fault.kind))).toEqual(new Set([kind]));
});

test('a cluster of a fixed size gets no further node', () => {
  const abilities = { ...ofStore.abilities, spares: false, learners: false, rejoin: true };
  const plans = plansOf({ abilities, sizes: [3] }, 60);
  expect(new Set(plans.map(({ nodes }) => nodes.length))).toEqual(new Set([3]));
  expect(textsOf(plans).join()).not.toMatch(/add-learner|promote|demote/);
});

test('only a node that can change several voters at once gets such changes', () => {
  const joint = /(remove|demote) followers\d/;
  expect(textsOf(plansOf({ sizes: [5] }, 60)).join()).not.toMatch(joint);
  expect(textsOf(plansOf({ sizes: [5], abilities: allAbilities, changesJointly: true }, 60)).join()).toMatch(
    joint,
  );
});

test('an episode writes each of its keys once, and none of the workload', () => {
  const plans = plansOf({}, 60).filter(({ scenarios }) => !scenarios?.[0]?.text.includes('begins with'));
  const written = textsOf(plans).map((text) =>
    [...text.matchAll(/^try write (\S+)/gm)].map(([, key]) => key),
  );
  expect(written.flat()).not.toEqual([]);
  for (const [at, { workload }] of plans.entries()) {
    const keys = [...registerKeys(workload.keys), ...(written[at] ?? [])];
    expect([...new Set(keys)]).toEqual(keys);
  }
});
