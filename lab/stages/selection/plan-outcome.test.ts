import { expect, test } from '@jest/globals';
import { skippedCheck } from '../../check/check-result.ts';
import { resultOf } from '../../check/testdata/results.ts';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge, overall, propertyNames } from '../../check/verdict.ts';
import { planResult } from './plan-outcome.ts';

test.each([
  ['all properties', 'passed', propertyNames],
  ['some properties', 'skipped', ['alive', 'messages']],
  ['some properties, including lab', 'skipped', ['alive', 'messages', 'lab']],
])('if judgedBy lists %s, a plan that could not check one of them is %s', (_, outcome, judgedBy) => {
  const properties = [resultOf('alive', 'pass', 'safety')];
  const notJudged = [skippedCheck('messages', 'no-evidence', { reason: 'none was captured', remedy: '' })];
  const judgement = judge(new RunBuilder({ judgedBy }).build());
  expect(planResult({ ...judgement, ...overall(properties), properties, notJudged }).outcome).toBe(outcome);
});
