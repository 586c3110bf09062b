import { expect, test } from '@jest/globals';
import { skippedCheck } from '../../check/check-result.ts';
import { resultOf } from '../../check/testdata/results.ts';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge } from '../../check/verdict.ts';
import { propertyToJson, skippedPropertyToJson, skipToJson } from './check-json.ts';

const run = new RunBuilder()
  .allUp(1)
  .write('a', { process: 0, from: 10, to: 20 })
  .read(null, { process: 1, from: 30, to: 40 })
  .observe(50, { f: 'lab-failure', value: { message: 'no disk' } });
const properties = judge(run.build()).properties.map(propertyToJson);
const propertyNamed = (wanted: string) => properties.find(({ name }) => name === wanted);

test.each([
  ['linearizable', 'fail', 'safety'],
  ['lab', 'fail', 'lab'],
  ['recovers', 'undecided', 'liveness'],
])('the property %s has the verdict %s, and only its documented fields', (name, verdict, concern) => {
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
  expect(propertyToJson({ ...resultOf('p', 'pass', 'safety'), skipped: parts }).skipped).toEqual([
    { name: 'p/a', ...skip },
  ]);
});

test.each([
  ['not-applicable', 'not-applicable'],
  ['no-evidence', 'not-checked'],
] as const)('a property that is skipped with the cause %s has the kind %s', (cause, kind) => {
  const skipped = skippedCheck('p', cause, skip);
  expect(skippedPropertyToJson(skipped)).toEqual({ name: 'p', ...skip, kind });
  expect(skipToJson(skipped)).toEqual({ name: 'p', ...skip });
});
