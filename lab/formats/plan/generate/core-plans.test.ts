import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { builtInText } from '../../../scenario/catalogue.ts';
import { labRoot } from '../../../support/lab-root.ts';
import { faultKinds } from '../plan.ts';
import { requireValidPlan } from '../read-plan.ts';
import { plannedFaults } from '../scenario/plan-scenarios.ts';
import { coreOf, kindsOfEpisodes, planWithFault } from './core-plans.ts';
import { allAbilities } from './scenarios/source.ts';

const limits = { abilities: allAbilities, changesJointly: true, kinds: faultKinds };

test('the core has each handwritten scenario once', () => {
  const files = readdirSync(join(labRoot, 'lab/scenario/catalogue'), { recursive: true, encoding: 'utf8' });
  const names = coreOf(limits).map(({ name }) => name);
  const missing = files
    .flatMap((file) => /^(.*)\.scenario$/.exec(file)?.[1] ?? [])
    .filter((name) => !/^clocks separate/m.test(builtInText(name)) && !names.includes(name));
  expect(missing).toEqual([]);
  expect(new Set(names).size).toBe(names.length);
});

test('the core of a store has only the faults and the size that the store allows', () => {
  const abilities = { ...allAbilities, contract: false, capture: false, spares: false };
  const kinds = ['partition', 'kill', 'pause', 'latency'] as const;
  const plans = coreOf({ abilities, changesJointly: false, kinds, sizes: [3] }).map(({ planOf }) =>
    planOf(1),
  );
  expect(plans.length).toBeGreaterThan(10);
  for (const plan of plans) {
    requireValidPlan(plan);
    expect(plan.nodes).toHaveLength(3);
    expect(plannedFaults(plan).filter(({ kind }) => kind === 'membership' || kind === 'power-cut')).toEqual(
      [],
    );
  }
});

test('each kind of fault that a search must cover has an episode that aims at it', () => {
  const unaimed = kindsOfEpisodes(limits, 3).filter(
    (kind) => planWithFault(kind, limits, 3, 1) === undefined,
  );
  expect(unaimed).toEqual([]);
});
