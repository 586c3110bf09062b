/** Every scenario must reach its intended situation, narrate it correctly, and replay deterministically. */
import { existsSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { raftRules } from '../../../../check/rules/rules.ts';
import { Experiment } from '../experiment.ts';
import { openScenario, seedsMax, type ScenarioRun } from '../open-scenario.ts';
import { labs } from '../scenario.ts';
import { scenarios } from './scenarios.ts';

test('there are at least twenty scenarios, with unique names and texts in both languages', () => {
  expect(scenarios.length).toBeGreaterThanOrEqual(20);
  expect(new Set(scenarios.map(({ name }) => name)).size).toBe(scenarios.length);
  for (const { title, exercise, solution } of scenarios)
    for (const { en, zh } of [title, exercise, solution]) {
      expect(en).toMatch(/^[A-Z“].*[^ ]$/);
      expect(zh).toMatch(/\p{Script=Han}/u);
    }
});

test('every scenario that a failure report links to exists', () => {
  const names = scenarios.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(Object.values(raftRules).flatMap(({ tour }) => tour ?? [])));
});

test('every course lab that a scenario links to exists in both languages', () => {
  for (const lab of Object.values(labs))
    for (const folder of ['', 'zh/'])
      expect(existsSync(new URL(`../../../../../docs/${folder}learn/${lab}.md`, import.meta.url))).toBe(true);
});

test.each(scenarios)('$name', async (scenario) => {
  const run = await openScenario(scenario);
  expectAccurateNarration(run);
  const { experiment } = run;
  // Replaying the recorded actions at their recorded times, without the scenario's script, must reproduce the
  // run.
  const { nowNs, acts, digest, setup } = experiment;
  expect(setup.seed).toBeLessThan(seedsMax / 2);
  const replayed = new Experiment(setup, acts);
  await replayed.runTo(nowNs);
  expect(replayed.digest).toBe(digest);
  expect(scenario.isReproduced(replayed)).toBe(true);
  replayed.end();
  experiment.end();
});

/**
 * Checks that the narration steps have distinct times. Whenever a sentence says that a node leads a term,
 * also checks that the node really is the leader of that term at that time.
 */
function expectAccurateNarration({ experiment, steps }: ScenarioRun): void {
  const times = steps.map(({ atNs }) => atNs);
  expect(times.length).toBeGreaterThanOrEqual(3);
  expect(times).toEqual([...new Set(times)].toSorted((a, b) => a - b));
  for (const { atNs, sentence } of steps) {
    const { nodes } = experiment.moments.at(atNs);
    for (const { id, role, votes = [], voters } of nodes)
      if (role === 'leader' && votes.length > 0)
        expect({ id, hasMajority: votes.length > voters.length / 2 }).toEqual({ id, hasMajority: true });
    for (const [, node = '', term] of sentence.en.matchAll(/(n\d) leads term (\d+)/g))
      expect({ sentence: sentence.en, ...pick(nodes.find(({ id }) => id === node)) }).toEqual({
        sentence: sentence.en,
        role: 'leader',
        term: Number(term),
      });
  }
}

function pick(node: { readonly role: string; readonly term: number } | undefined): object {
  return { role: node?.role, term: node?.term };
}
