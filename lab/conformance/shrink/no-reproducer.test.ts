import { test } from '@jest/globals';
import { expectGolden } from '../../support/testing/golden.ts';
import type { NotFound } from './find-reproducer.ts';
import { describeNoReproducer, type NoReproducer } from './no-reproducer.ts';

const stopped: NotFound = {
  wasStopped: true,
  tried: 12,
  unconfirmed: 0,
  overloadedReplays: 0,
  inconclusive: 0,
  otherViolations: [],
  skippedDiskFaults: undefined,
};
const exhausted: NotFound = {
  wasStopped: false,
  tried: 80,
  unconfirmed: 2,
  overloadedReplays: 4,
  inconclusive: 3,
  otherViolations: ['one-vote-a-term', 'runs-on'],
  skippedDiskFaults: { reason: 'disk faults need root', remedy: 'Run as root.' },
};

test('explains each reason why there is no reproducer', () => {
  const violations = ['log-remembered', 'answers'] as const;
  const outcomes: NoReproducer[] = [
    { reason: 'not-failed' },
    { reason: 'no-messages' },
    { reason: 'needs-cluster' },
    { reason: 'interrupted', violations, search: stopped },
    { reason: 'time-limit', violations, search: stopped },
    { reason: 'not-reproduced', violations, search: exhausted },
  ];
  const text = outcomes.map((outcome) => `${describeNoReproducer(outcome)}\n`).join('');
  expectGolden(text, new URL('testdata/no-reproducer.txt', import.meta.url));
});
