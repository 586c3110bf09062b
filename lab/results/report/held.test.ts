import { expect, test } from '@jest/globals';
import { property } from '../../check/property.ts';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { propertyNames, workloadPropertyNames } from '../../check/verdict.ts';
import { conclude } from '../../support/check-outcome.ts';
import { titleOfCheck } from './check-titles.ts';
import { heldGroups } from './held.ts';

const skip = { reason: 'nothing happened', remedy: 'Run longer.' };

function sentence(name: string, counts: Record<string, number>, ...skipped: string[]): string | undefined {
  const result = property(name, 'safety', () => ({
    ...conclude(counts, skip),
    skippedChecks: skipped.map((part) => ({ name: part, ...skip })),
  }))(new RunBuilder().build());
  return heldGroups(result.outcome === 'skipped' ? [] : [result])[0]?.checks[0]?.sentence;
}

test.each([
  ['quorum', 'changes', 'writes', /write/],
  ['answers', 'responses', 'statuses', /status/],
  ['status-promises', 'status pairs', 'leaderships', /leader/],
  ['status-promises', 'leaderships', 'hashes', /hash/],
  ['compaction', 'disks', 'logs', /log/],
  ['compaction', 'logs', 'catch-ups', /caught up/],
  ['available', 'read intervals', 'write intervals', /write/],
  ['membership', 'refusals', 'changes', /completed/],
  ['membership', 'non-members', 'new voters', /caught up/],
])('%s counts its %s, and claims nothing about %s unless it examined some', (name, seen, other, claim) => {
  expect(sentence(name, { [seen]: 1_234 })).toContain('1,234');
  expect(sentence(name, { [seen]: 1_234 })).not.toMatch(claim);
  expect(sentence(name, { [seen]: 1_234, [other]: 2 })).toMatch(claim);
});

test('a majority is claimed only if nothing was committed on half of the voters', () => {
  expect(sentence('quorum', { writes: 9 })).toMatch(/majority/);
  expect(sentence('quorum', { writes: 9, 'commits on half': 2 })).toMatch(/^2 .* half/);
  expect(sentence('quorum', { writes: 9, 'commits on half': 2 })).not.toMatch(/majority/);
});

test('a stable leader is claimed only if it was checked', () => {
  expect(sentence('converges', { 'quiet phases': 1 })).toMatch(/leader/);
  expect(sentence('converges', { 'quiet phases': 1 }, 'leader')).not.toMatch(/leader/);
});

test('every property has a title that ends with its name', () => {
  const names = [...propertyNames, ...workloadPropertyNames];
  expect(names.filter((name) => !titleOfCheck(name).endsWith(` (${name})`))).toEqual([]);
});
