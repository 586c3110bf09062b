import { expect, test } from '@jest/globals';
import { raftRules } from '../../check/rules/rules.ts';
import { isAfter, topicOf, topics } from '../../scenario/topics.ts';
import { randomScenario } from './random-scenario.ts';
import { handwrittenScenarios } from './handwritten.ts';
import { scenarioOf, testNamed } from './tests.ts';

test('each rule of the four topics that can lose data has a scenario', () => {
  const covered: string[] = handwrittenScenarios.flatMap(({ rules }) => rules);
  const required = Object.entries(raftRules).filter(
    ([, { part, impact }]) => topics.some((topic) => topic === part) && impact.severity === 'data',
  );
  expect(required.map(([name]) => name).filter((name) => !covered.includes(name))).toEqual([]);
});

test('a handwritten scenario needs its own topic, and no later one', () => {
  expect(
    handwrittenScenarios.filter(
      (each) => topicOf(scenarioOf({ kind: 'handwritten', ...each })) !== each.topic,
    ),
  ).toEqual([]);
});

test.each(topics)('a random scenario of %s needs no later topic', (topic) => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const scenario = randomScenario(topic, seed);
    expect(isAfter(topicOf(scenario), topic)).toBe(false);
  }
});

test.each(['election/search-1', 'reads/random-1', 'election/random-0', 'election/'])(
  '%s names no test',
  (name) => {
    expect(testNamed(name)).toBeUndefined();
  },
);
