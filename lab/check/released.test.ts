import { expect, test } from '@jest/globals';
import { skippedCheck } from './check-result.ts';
import { releasedJudgement } from './released.ts';
import { resultOf } from './testdata/results.ts';
import { RunBuilder } from './testdata/run-builder.ts';
import { judge } from './verdict.ts';

const run = new RunBuilder()
  .allUp(1)
  .write('a', { process: 0, from: 10, to: 20 })
  .read(null, { process: 1, from: 30, to: 40 })
  .observe(50, { f: 'lab-failure', value: { message: 'no disk' } });
const judgement = judge(run.build());
const released = releasedJudgement({ ...judgement, remaining: judgement });
const propertyNamed = (wanted: string) => released.properties.find(({ name }) => name === wanted);

test.each([
  ['linearizable', 'fail', 'safety'],
  ['lab', 'fail', 'lab'],
  ['recovers', 'undecided', 'liveness'],
])('the property %s has the verdict %s, and only its released fields', (name, verdict, concern) => {
  expect(propertyNamed(name)).toStrictEqual({ name, verdict, concern, evidence: expect.any(Array) });
});

test('a pass lists what it examined', () => {
  expect(Object.keys(propertyNamed('alive') ?? {})).toEqual([
    'name',
    'verdict',
    'concern',
    'evidence',
    'examined',
  ]);
});

const skip = { reason: 'nothing happened', remedy: 'Run longer.' };

test('a property lists the sub-checks that it skipped', () => {
  const parts = [skippedCheck('p/a', 'no-evidence', skip)];
  const properties = [{ ...resultOf('p', 'pass', 'safety'), skipped: parts }];
  expect(releasedJudgement({ ...judgement, properties }).properties[0]?.skipped).toEqual([
    { name: 'p/a', ...skip },
  ]);
});

test.each([
  ['not-applicable', 'not-applicable'],
  ['no-evidence', 'not-checked'],
] as const)('a property that is skipped with the cause %s has the kind %s', (cause, kind) => {
  const skips = [skippedCheck('p', cause, skip)];
  const { notJudged, skipped } = releasedJudgement({ ...judgement, notJudged: skips, skipped: skips });
  expect(notJudged).toEqual([{ name: 'p', notJudged: skip.reason, remedy: skip.remedy, kind }]);
  expect(skipped).toEqual([{ name: 'p', ...skip }]);
});

test('the judgement without the expected failures has the released form too', () => {
  expect(released.remaining?.properties).toEqual(released.properties);
});
