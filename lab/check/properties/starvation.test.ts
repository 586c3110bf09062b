import { expect, test } from '@jest/globals';
import { coverage } from './coverage.ts';
import { RunBuilder } from '../testdata/run-builder.ts';

/**
 * Builds a run with a 20-second fault phase. A read succeeds at each of the given times, and 200 more succeed
 * after the heal.
 */
function runWith(responsesMs: readonly number[], needed = 100): RunBuilder {
  const run = new RunBuilder({ durationMs: 20_000, coverage: [{ name: 'operations-ok', atLeast: needed }] });
  for (const ms of [...responsesMs, ...every(5, 21_000, 22_000)])
    run.read(null, { process: 0, from: ms, to: ms + 1 });
  return run.allUp(1).phase(10, 'faults').phase(20_000, 'heal');
}

function every(stepMs: number, fromMs: number, toMs: number): number[] {
  return Array.from({ length: Math.floor((toMs - fromMs) / stepMs) }, (_, at) => fromMs + at * stepMs);
}

function busy(run: RunBuilder): RunBuilder {
  for (const ms of every(1_000, 1_000, 21_000)) run.observe(ms, { f: 'processor-wait', value: { ms: 900 } });
  return run;
}

/** Takes two of the three nodes down from 2 s to 19 s. */
function slowRestart(run: RunBuilder): RunBuilder {
  for (const node of ['n1', 'n2']) run.life(2_000, node, 'down', 1).life(19_000, node, 'up', 2);
  return run;
}

const firstSecond = every(5, 100, 1_000);
const pauseAll = (run: RunBuilder) => run.step(1_000, 19_000, 's', { kind: 'pause', target: 'all' });

test.each([
  ['stops responding after a second', runWith(firstSecond), undefined],
  ['stops responding on an overloaded machine', busy(runWith(firstSecond)), true],
  ['restarts slowly on an overloaded machine', busy(slowRestart(runWith(firstSecond))), true],
  ['responds only occasionally', runWith(every(2_000, 100, 20_000)), undefined],
  ['responds only after the heal', runWith([], 1), undefined],
])('coverage is inconclusive if the cluster %s', (_, run, isOverloaded) => {
  const result = coverage(run.build());
  expect(result).toMatchObject({ outcome: 'inconclusive', concern: 'coverage' });
  expect('evidence' in result && result.evidence.map(({ overloaded }) => overloaded)).toEqual([isOverloaded]);
});

test.each([
  ['responds throughout on an overloaded machine', busy(runWith(every(100, 100, 20_000)))],
  ['is unavailable for a third of the time', runWith(every(100, 100, 13_000))],
  ['is blocked by a long fault of the plan', busy(pauseAll(runWith([], 1)))],
  ['restarts slowly on an idle machine', slowRestart(runWith(firstSecond))],
])('coverage passes if the cluster %s', (_, run) => {
  expect(coverage(run.build())).toMatchObject({ outcome: 'passed' });
});

test('one slow recovery does not make a short run inconclusive', () => {
  const run = new RunBuilder({ coverage: [{ name: 'operations-ok', atLeast: 30 }] })
    .allUp(1)
    .phase(10, 'faults');
  for (const ms of every(50, 100, 4_000)) run.read(null, { process: 0, from: ms, to: ms + 1 });
  expect(coverage(busy(run.phase(10_000, 'heal')).build())).toMatchObject({ outcome: 'passed' });
});
