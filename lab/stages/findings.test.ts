import { expect, test } from '@jest/globals';
import { concludeCheck, failedCheck } from '../check/check-result.ts';
import { asOneCheck, failedName, findingsIn, screenOf, withFindings } from './findings.ts';
import { inconclusiveStage, type Finding } from './result.ts';

function finding(name: string): Finding {
  return { name, severity: 'data', consequence: '', screen: { headline: `${name} failed.`, links: [] } };
}

const checks = [
  ...inconclusiveStage('slow', 'overload', 'Too slow.').checks,
  ...withFindings(
    [concludeCheck('b', { runs: 1 }), ...['a', 'b', 'b'].map((name) => failedCheck(name, 'safety', ''))],
    [finding('b'), finding('a')],
  ),
];

test.each([
  ['of several checks', checks],
  ['whose checks have become one', [asOneCheck('item', checks)]],
])('a stage %s has each finding once, and the worst gives its screen and its failed test', (_, own) => {
  const stage = { checks: own };
  expect(findingsIn(stage).map(({ name }) => name)).toEqual(['b', 'a']);
  expect(screenOf(stage)).toMatchObject({ headline: 'b failed.', bugs: [{ name: 'a' }] });
  expect(failedName(stage)).toBe('b');
});

test('without a finding, the check with the worst exit code explains the stage', () => {
  const open = (['overload', 'lab'] as const).flatMap((cause) => inconclusiveStage('', cause, cause).checks);
  expect(screenOf({ checks: open })).toMatchObject({ verdict: 'error', headline: 'lab' });
});
