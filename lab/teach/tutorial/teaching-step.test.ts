import { expect, test } from '@jest/globals';
import { judge, propertyNames } from '../../check/verdict.ts';
import { formatCause } from '../../check/violation-formats.ts';
import { catalogue } from '../../conformance/api/catalogue.ts';
import { knownCases } from '../../conformance/cases/all-cases.ts';
import { smallRun, smallRunInfo } from '../../results/report/testdata/small-run.ts';
import { findingOfRun } from '../../stages/run-result.ts';
import { readSteps } from './steps.ts';
import { failureOf, teachingStep } from './teaching-step.ts';
import { raftRuleNames } from '../../check/rules/rules.ts';

const steps = await readSteps();

test('every API check, test case and property has a step', () => {
  const names = [...[...catalogue, ...knownCases].map(({ name }) => name), ...propertyNames];
  expect(names.filter((name) => teachingStep(steps, { name }) === undefined)).toEqual([]);
});

test('no rule links a check of a checkpoint to a later step', () => {
  const later = steps.flatMap(({ api, cases }, at) =>
    [...api, ...cases].flatMap(({ name }) =>
      raftRuleNames
        .map((rule) => ({ name, rule }))
        .filter((failure) => !new Set<unknown>(steps.slice(0, at + 1)).has(teachingStep(steps, failure))),
    ),
  );
  expect(later).toEqual([]);
});

test.each([
  ['starts', undefined, '1.1'],
  ['gap-refused', 'agrees-before-appending', '2.2'],
  ['gap-refused', 'elected-by-quorum', '1.1'],
  ['one-vote', 'votes-for-newer-logs', '1.2'],
  ['late-acknowledgement-commits-nothing', 'committed-on-quorum', '1.4'],
  ['late-acknowledgement-commits-nothing', 'answered-when-committed', '1.4'],
  ['followers-learned-anew', 'committed-on-quorum', '2.1'],
  ['linearizable', undefined, '4.3'],
  ['linearizable', 'commits-own-term', '2.5'],
  ['repeated-write', undefined, '5.1'],
])('a failure of %s under the rule %s links to step %s', (name, rule, id) => {
  expect(teachingStep(steps, { name, rule })?.id).toBe(id);
});

test.each([
  ['observed', '2.5', { node: 'n1', atNs: 0, says: '' }],
  ['only inferred', '4.3', undefined],
])('a stale read whose cause is %s links to step %s', (_, id, details) => {
  const judgement = { ...judge(smallRun({ stale: true })), cause: formatCause('commits-own-term', details) };
  const findings = [{ ...findingOfRun(judgement, smallRunInfo), screen: { headline: '', links: [] } }];
  const stage = {
    summary: '',
    checks: judgement.properties.map((check) =>
      check.name === 'linearizable' ? { ...check, findings } : check,
    ),
    evidence: undefined,
  };
  expect(teachingStep(steps, failureOf(stage))?.id).toBe(id);
});
