import { expect, test } from '@jest/globals';
import { raftRules } from '../../check/rules/rules.ts';
import { isAfter, topicOf, topics, isServiceTopic } from '../../scenario/topics.ts';
import { allScenarios, handwrittenScenarios } from './handwritten.ts';
import { builtInText } from '../../scenario/catalogue.ts';
import { listNeighbours } from '../../scenario/generate/separate-clocks/list-neighbours.ts';
import { scenarioOf, testNamed, generatedNames, scenarioNames } from './tests.ts';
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

test.each(topics)('the neighbours of %s have names of their own, and need no later topic', (topic) => {
  for (const { name } of allScenarios.filter((each) => each.topic === topic)) {
    const all = listNeighbours(topic, { name, text: builtInText(name) });
    expect(new Set(all.map((each) => each.name)).size).toBe(all.length);
    const ofEachMove = [...new Map(all.map((each) => [each.move, each.scenario])).values()];
    expect(ofEachMove.filter((scenario) => isAfter(topicOf(scenario()), topic))).toEqual([]);
  }
});

function linesOf(name: string): string[] {
  return [testNamed(name) ?? []]
    .flat()
    .flatMap((each) => scenarioOf(each).actions.map(({ text }) => text.replace('try ', '')));
}

test.each([
  ['without-call-3', ['converge'], 'call c1 again at n1'],
  [
    'late-request-3',
    ['call c1 again at n1', 'call c1 again at n1', 'release', 'converge'],
    'call c1 append x at n1, hold requests',
  ],
  [
    'stall-3-n2-lock-2',
    ['call c1 append x at n1', 'call c1 again at n1', 'resume', 'converge'],
    'stall n2 at lock 2',
  ],
])('the name kv/retry-before-commit/%s says what changes', (move, later, first) => {
  const lines = linesOf(`kv/retry-before-commit/${move}`);
  // The final check follows.
  expect(lines.slice(2, lines.lastIndexOf('converge') + 1)).toEqual([first, ...later]);
});

test('a second step joins a node with those that have received least', () => {
  expect(linesOf('replication/late-refusal/decides-8-n2-links').slice(-5)).toEqual([
    'release',
    'elect n4 with n2 n5',
    'send 1 write to n4',
    'run n4 with n2 n5 until commits',
    'converge',
  ]);
});

test('with neighbours, each scenario and episode of a service also gets the final check, and no released test does', () => {
  const checked = (neighbours: number): string[] =>
    scenarioNames('kv', 2, false, neighbours).filter((name) => {
      const named = testNamed(name);
      if (named === undefined || named.kind === 'neighbours') return false;
      return scenarioOf(named).actions.some(({ kind }) => kind === 'converge-at');
    });
  expect(checked(0)).toEqual([]);
  expect(checked(1)).toEqual(scenarioNames('kv', 2, false).map((name) => `${name}/final`));
});

test.each([
  'election/search-1',
  'reads/episode-1',
  'election/episode-0',
  'election/',
  'kv/search-1',
  'election/failover/0',
  'election/failover/final',
  'kv/one-clerk/final/final',
  'election/failover/without-99',
  'election/failover/bystander-1',
  'kv/neighbours-0',
])('%s names no test', (name) => {
  expect(testNamed(name)).toBeUndefined();
});
