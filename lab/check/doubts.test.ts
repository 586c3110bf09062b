import { expect, test } from '@jest/globals';
import { applyDoubts, doubts } from './doubts.ts';
import type { Evidence } from './evidence.ts';
import type { Facts } from './facts/facts.ts';
import { resultOf } from './testdata/results.ts';
import { RunBuilder } from './testdata/run-builder.ts';
import { judge } from './verdict.ts';

const shortage = { f: 'shortage', value: { message: 'the disk is full' } };

function judged(run: RunBuilder, property: string) {
  return judge(run.build()).properties.find(({ name }) => name === property);
}

test('a shortage makes a liveness failure inconclusive, and is its first reason', () => {
  const value = { reason: 'not-ready', message: 'late', output: '' };
  const run = new RunBuilder().observe(20_000, { f: 'start-failed', node: 'n1', value });
  expect(judged(run, 'alive')).toMatchObject({ outcome: 'failed', concern: 'liveness' });
  run.observe(15_000, shortage);
  expect(judge(run.build()).exitCode).toBe(3);
  expect(judged(run, 'alive')?.evidence[0]).toMatchObject({
    events: [0],
    overloaded: true,
  });
});

test('a shortage excuses no stale read', () => {
  const run = new RunBuilder()
    .allUp(1)
    .observe(2, shortage)
    .write('a', { process: 0, from: 10, to: 20 })
    .read(null, { process: 1, from: 30, to: 40 })
    .observe(50, { f: 'lab-failure', value: shortage.value });
  expect(judge(run.build()).exitCode).toBe(1);
  expect(judged(run, 'lab')).toMatchObject({
    outcome: 'inconclusive',
    cause: 'lab',
    evidence: [expect.anything()],
  });
});

const failures = [
  resultOf('recovers', 'fail', 'liveness'),
  resultOf('alive', 'fail', 'safety'),
  resultOf('budget', 'fail', 'safety'),
  resultOf('linearizable', 'fail', 'safety'),
];
const doubted = (facts: Facts, bypass?: Evidence) =>
  failures.map((failure) => applyDoubts(doubts(facts, bypass), failure));
const outcomes = (facts: Facts, bypass?: Evidence) => doubted(facts, bypass).map(({ outcome }) => outcome);

test('a late client program makes an outage inconclusive, but excuses no safety violation', () => {
  const run = new RunBuilder().allUp(1);
  expect(doubted(run.build())).toEqual(failures);
  run.observe(2, { f: 'client-stall', node: 'n1', value: { message: 'late' } });
  expect(doubted(run.build())).toMatchObject([
    { outcome: 'inconclusive', evidence: [{ summary: 'late' }] },
    ...failures.slice(1),
  ]);
});

test('each doubt skips only the failures that it can have caused', () => {
  const facts = new RunBuilder().allUp(1).build();
  const timingSkipped = { reason: 'the links are slow', remedy: '' };
  expect(outcomes({ ...facts, timingSkipped })).toEqual(['failed', 'failed', 'skipped', 'failed']);
  const stoppedAt = { property: 'alive', until: 0 };
  expect(outcomes({ ...facts, stoppedAt })).toEqual(['skipped', 'failed', 'skipped', 'failed']);
  const simViolation = { invariant: 'core', node: 'n1', message: 'an assertion failed', atNs: 0 } as const;
  expect(outcomes({ ...facts, simViolation })).toEqual(['skipped', 'skipped', 'failed', 'failed']);
  expect(outcomes(facts, { summary: '', events: [] })).toEqual(['failed', 'failed', 'skipped', 'failed']);
  const limited = new RunBuilder().observe(2, {
    f: 'limit',
    node: 'n1',
    value: { kind: 'events', message: '' },
  });
  expect(outcomes(limited.build())).toEqual(['skipped', 'failed', 'failed', 'failed']);
});
