import { expect, test } from '@jest/globals';
import { failureText } from './print-failure.ts';

test('the terminal keeps the step and its chapter below a long proof', () => {
  const steps = Array.from({ length: 30 }, (_, at) => ({ label: `${at} s`, text: 'event', isKey: true }));
  const links = [
    ['next step', '2.3', 'essential'],
    ['read', 'docs/learn/2-replication.md', 'essential'],
  ] as const;
  expect(failureText({ headline: 'x', steps, links, report: 'report.html' }, true)).toMatch(
    /next step +2\.3\n +read +\S*docs\/learn\/2-replication\.md$/,
  );
});
