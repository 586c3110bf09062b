import { expect, test } from '@jest/globals';
import type { Topic } from '../../scenario/topics.ts';
import type { Harm } from '../clocked/harm.ts';
import { realScenarios } from './handwritten.ts';
import { byArea, KnownBugs } from './known-bugs.ts';
import { topicIn } from './tests.ts';

const tests = realScenarios.map((each) => ({ kind: 'handwritten' as const, ...each }));
const named = (name: string) => ({
  kind: 'handwritten' as const,
  name,
  topic: topicIn(name) ?? 'election',
  rules: [],
});
const bug = (kind: Harm['kind'], needs: Topic) => ({ harm: { kind, seen: '' }, needs });

function knowing(kind: Harm['kind'], needs: Topic) {
  const bugs = new KnownBugs();
  bugs.add(bug(kind, needs));
  return bugs;
}

test.each([
  ['two-leaders', 'election', 'persistence/granted-vote', 'two-leaders', true],
  ['two-leaders', 'election', 'replication/figure-8', 'lost-write', false],
  ['lost-write', 'replication', 'persistence/granted-vote', 'two-leaders', false],
  ['lost-write', 'replication', 'persistence/overwritten-entry', 'different-commands', true],
  ['lost-write', 'replication', 'persistence/power-cut', 'lost-write', false],
  ['lost-write', 'replication', 'replication/read-at-new-leader', 'stale-read', true],
  ['lost-write', 'replication', 'replication/read-at-deposed-leader', 'stale-read', false],
  ['crash', 'replication', 'replication/figure-8', 'lost-write', false],
] as const)('after %s in %s, does that explain %s with %s? %s', (kind, needs, name, later, isExplained) => {
  const next = named(name);
  expect(knowing(kind, needs).explains(next, bug(later, next.topic))).toBe(isExplained);
});

test('only a bug that loses data ends the tests of its area', () => {
  const left = (bugs: KnownBugs) => byArea(tests).filter((each) => !bugs.settles(each));
  const replication = left(knowing('lost-write', 'replication')).filter(
    ({ topic }) => topic === 'replication',
  );
  expect(left(knowing('crash', 'replication'))).toHaveLength(tests.length);
  expect(replication).toHaveLength(5);
  expect(replication.every(({ name }) => name.includes('/read-'))).toBe(true);
});
