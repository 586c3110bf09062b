import { expect, test } from '@jest/globals';
import { features } from '../../formats/plan/features.ts';
import { requestedPlan } from '../../formats/plan/generate/requested-plan.ts';
import { generatedKinds, planSchema } from '../../formats/plan/plan.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { powerEstimate } from './power-estimate.ts';
import { expectWording } from '../testdata/evidence.ts';

const defaults = { seed: 4, nodes: 5, durationMs: 60_000, kinds: generatedKinds, rate: 400 };
/** Builds a run whose fault phase lasts as planned, with `rate` responses per second. */
function runOf(
  options: Partial<typeof defaults>,
  listed: readonly string[] = features,
  rate = 150,
): RunBuilder {
  const { durationMs, kinds } = { ...defaults, ...options };
  const { plan } = requestedPlan({ ...defaults, kinds }, { hasNemesisOption: false, hasTimeOption: true });
  const run = new RunBuilder({ ...plan, durationMs });
  for (let ms = 100; ms < durationMs; ms += 1_000 / rate)
    run.read(null, { process: 0, from: ms, to: ms + 1 });
  return run
    .allUp(1)
    .status(10, 'n1', { features: [...listed] })
    .phase(100, 'faults')
    .phase(durationMs + 100, 'heal');
}

const short = { durationMs: 5_000 };

test('a run that went as planned gets no note, nor does a slow one with other faults or fewer features', () => {
  const runs = [
    runOf(short),
    runOf({ ...short, kinds: ['kill'] }, features, 30),
    runOf(short, ['snapshot'], 30),
  ];
  for (const run of runs) expect(powerEstimate(run.build())).toBeUndefined();
});

test('the plan of a default run is recognized after it was stored', () => {
  const { plan } = requestedPlan(defaults, { hasNemesisOption: false, hasTimeOption: false });
  const stored = planSchema.parse(JSON.parse(JSON.stringify(plan)));
  expect(powerEstimate({ ...runOf({}, features, 30).build(), plan: stored })).toMatch(/weaker/);
});

test('a run that ended early gets a warning', () => {
  const cutShort = {
    ...runOf({}).build(),
    phases: new Map([['faults', { fromNs: 0, toNs: 5e10, index: 0 }]] as const),
  };
  expect(powerEstimate(cutShort)).toMatch(/weaker.*ended/);
});

test('a run with few responses, or without disk faults, gets a warning', () => {
  const skippedDiskFaults = { reason: 'no root', remedy: 'Use sudo.', required: false };
  const weak = [
    runOf(short, features, 30),
    runOf(short).observe(2, { f: 'setup', value: { skippedDiskFaults } }),
  ];
  const notes = weak.map((run) => powerEstimate(run.build()));
  expectWording('weak-runs', ...notes);
});
