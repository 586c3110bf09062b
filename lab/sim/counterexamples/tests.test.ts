import { expect, test } from '@jest/globals';
import { raftRules } from '../../check/rules/rules.ts';
import { isAfter, topicOf, topics, isServiceTopic } from '../../scenario/topics.ts';
import { handwrittenScenarios } from './handwritten.ts';
import { scenarioOf, testNamed, generatedNames } from './tests.ts';
import { stallPoints } from '../../scenario/actions/clocks.ts';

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

test.each(topics)(
  'the episodes of %s repeat no seed of an opening, need no later topic, and have all sizes and stalls',
  (topic) => {
    const tests = generatedNames(topic, 'episode', 200).flatMap((name) => testNamed(name) ?? []);
    const episodes = tests.map(scenarioOf);
    expect(new Set(tests.map((each) => JSON.stringify({ ...each, name: '' }))).size).toBe(200);
    expect(episodes.filter((each) => isAfter(topicOf(each), topic))).toEqual([]);
    expect(new Set(episodes.map(({ nodes }) => nodes))).toEqual(
      new Set(isServiceTopic(topic) ? [3, 5] : [2, 3, 4, 5]),
    );
    const points = episodes.flatMap(({ actions }) =>
      actions.flatMap((each) => (each.kind === 'stall' ? each.point : [])),
    );
    expect(points).toEqual(expect.arrayContaining([...stallPoints]));
  },
);

test.each([
  'election/search-1',
  'reads/random-1',
  'election/random-0',
  'election/',
  'kv/search-1',
  'election/failover/0',
])('%s names no test', (name) => {
  expect(testNamed(name)).toBeUndefined();
});
