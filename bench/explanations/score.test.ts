import { expect, test } from '@jest/globals';
import { describeRule } from '../../lab/check/rules/rules.ts';
import { readScreen } from './explanation.ts';
import { parseLabels, totalsOf } from './score.ts';

test('a rule counts if the screen states it, and is right if the label lists it', () => {
  const labels = parseLabels('a\tsteps-down,terms-grow\tignored\nb\t-\n');
  const trial = (mutant: string, row: string) => ({
    mutant,
    rightRules: labels.get(mutant),
    outcome: {
      check: '',
      seconds: 0,
      ...readScreen({ headline: '', facts: [[row, describeRule('terms-grow')]], links: [] }),
    },
  });
  const trials = [trial('a', 'rule'), trial('a', 'test'), trial('b', 'rule'), trial('c', 'rule')];
  expect(totalsOf(trials)).toMatchObject({
    failures: 4,
    rightRule: 1,
    noRule: 1,
    wrongRule: 1,
    unlabelledRule: 1,
  });
});

test('a label with an unknown rule is an error', () => {
  expect(() => parseLabels('a\tharmful')).toThrow('names of rules');
});
