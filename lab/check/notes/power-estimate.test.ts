import { expect, test } from '@jest/globals';
import { features } from '../../formats/history/features.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { faultKinds } from '../../formats/plan/plan.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { chanceWithin } from './chance.ts';
import { expectedShown, measuredPower, powerEstimate, worthwhileRuns } from './power-estimate.ts';
import { expectWording, mentioning } from '../testdata/evidence.ts';

test('computes the probability that a sample of runs detects a bug', () => {
  expect(chanceWithin(1, 2, 4)).toBeCloseTo(1 / 2);
  // Five of the six possible pairs of runs include a run that detected the bug.
  expect(chanceWithin(2, 2, 4)).toBeCloseTo(5 / 6);
  expect(chanceWithin(3, 2, 4)).toBe(1);
  expect(chanceWithin(3, 0, 4)).toBe(0);
  expect(chanceWithin(9, 1, 4)).toBe(1);
});

test('more runs and longer runs detect more bugs', () => {
  expect(measuredPower.length).toBeGreaterThan(0);
  expect(expectedShown(1, 20)).toBeLessThan(expectedShown(1, 200));
  expect(expectedShown(1, 200)).toBeLessThan(expectedShown(2, 200));
  expect(worthwhileRuns()).toBeGreaterThanOrEqual(1);
});

const defaults = { seed: 4, nodes: 5, durationMs: 60_000, kinds: faultKinds, rate: 400 };
/** Builds a run whose fault phase lasts as planned, with `rate` responses per second. */
function runOf(
  options: Partial<typeof defaults>,
  listed: readonly string[] = features,
  rate = 150,
): RunBuilder {
  const run = new RunBuilder(generatePlan({ ...defaults, ...options }));
  const { durationMs } = run.plan;
  for (let ms = 100; ms < durationMs; ms += 1_000 / rate)
    run.read(null, { process: 0, from: ms, to: ms + 1 });
  return run
    .allUp(1)
    .status(10, 'n1', { features: [...listed] })
    .phase(100, 'faults')
    .phase(durationMs + 100, 'heal');
}
const estimateWith = (options: Partial<typeof defaults>, listed?: readonly string[]) =>
  powerEstimate(
    runOf({ durationMs: 5_000, ...options }, listed)
      .phase(12_000, 'stop')
      .build(),
  );

test('only a run with the default plan and all features gets an estimate', () => {
  const shown = Math.round(expectedShown(1, 12, 'uncaptured'));
  expect(estimateWith({})).toMatch(mentioning(measuredPower.length, shown));
  expect(estimateWith({ nodes: 3 })).toBeUndefined();
  expect(estimateWith({ kinds: ['kill'] })).toBeUndefined();
  expect(estimateWith({}, ['snapshot'])).toBeUndefined();
});

test('a run without captured messages does not count the bugs that only messages reveal', () => {
  const facts = runOf({}).phase(70_000, 'stop').build();
  const [captured, uncaptured] = (['captured', 'uncaptured'] as const).map((capture) =>
    Math.round(expectedShown(1, 70, capture)),
  );
  expect(uncaptured).toBeLessThan(Number(captured));
  const call = { time: 1, call: 1 } as unknown as MessageLine;
  const estimateOf = (messages: readonly MessageLine[]) =>
    Number(/about (\d+)/.exec(powerEstimate({ ...facts, messages }) ?? '')?.[1]);
  expect([[call], [], [call, { time: 2, unheard: 'a gap' }]].map(estimateOf)).toEqual([
    captured,
    uncaptured,
    uncaptured,
  ]);
});

test('a run whose faults lost their order, or that ended early, gets no number', () => {
  const bunched = runOf({});
  for (const { id, fault } of bunched.plan.schedule)
    bunched.stage(59_000, id, 'begins', fault, { nodes: [] });
  const cutShort = {
    ...runOf({}).build(),
    phases: new Map([['faults', { fromNs: 0, toNs: 5e10, index: 0 }]] as const),
  };
  expect(powerEstimate(bunched.build())).toMatch(/fewer bugs.*order/);
  expect(powerEstimate(cutShort)).toMatch(/fewer bugs.*ended/);
});

const short = { durationMs: 5_000 };

test('a slow shutdown does not raise the estimate', () => {
  expect(powerEstimate(runOf(short).phase(70_000, 'stop').build())).toMatch(
    mentioning(Math.round(expectedShown(1, 15))),
  );
});

test('a run with few responses, or without disk faults, gets a warning instead of a number', () => {
  const skippedDiskFaults = { reason: 'no root', remedy: 'Use sudo.', required: false };
  const weak = [
    runOf(short, features, 30),
    runOf(short).observe(2, { f: 'setup', value: { skippedDiskFaults } }),
  ];
  const notes = weak.map((run) => powerEstimate(run.build()));
  for (const note of notes) expect(note).not.toMatch(mentioning(measuredPower.length));
  expectWording('weak-runs', ...notes);
});
