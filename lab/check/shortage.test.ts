import { expect, test } from '@jest/globals';
import { RunBuilder } from './testdata/run-builder.ts';
import { judge } from './verdict.ts';

const shortage = { f: 'shortage', value: { message: 'the disk is full' } };

function resultOf(run: RunBuilder, property: string) {
  return judge(run.build()).properties.find(({ name }) => name === property);
}

test('a shortage makes a liveness failure inconclusive, and is its first reason', () => {
  const value = { reason: 'not-ready', message: 'late', output: '' };
  const run = new RunBuilder().observe(20_000, { f: 'start-failed', node: 'n1', value });
  expect(resultOf(run, 'alive')).toMatchObject({ outcome: 'failed', concern: 'liveness' });
  run.observe(15_000, shortage);
  expect(judge(run.build()).exitCode).toBe(3);
  expect(resultOf(run, 'alive')?.evidence[0]).toMatchObject({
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
  expect(resultOf(run, 'lab')).toMatchObject({
    outcome: 'inconclusive',
    cause: 'lab',
    evidence: [expect.anything()],
  });
});
