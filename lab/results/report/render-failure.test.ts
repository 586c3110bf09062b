import { expect, test } from '@jest/globals';
import { numberedSteps, type Row } from './failure-screen.ts';
import { renderFailure, screenLines } from './render-failure.ts';

test('every finding gets a line before the first one gets more detail', () => {
  const names = Array.from({ length: 14 }, (_, at) => `case-${at}`);
  const text = renderFailure({
    headline: 'failed',
    steps: numberedSteps(names),
    output: names,
    faults: names,
    facts: names.map((name): Row => ['fact', name]),
    bugs: names.map((name) => ({ name, headline: '', severity: '', consequence: '' })),
    links: [],
  });
  expect(names.filter((name) => !text.includes(`(${name})`))).toEqual([]);
  expect(text.split('\n').length).toBeLessThanOrEqual(screenLines);
});
