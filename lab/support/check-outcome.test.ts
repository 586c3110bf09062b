import { expect, test } from '@jest/globals';
import { conclude, describeExamined, describeSkip } from './check-outcome.ts';

const skip = { reason: 'no message was captured', remedy: 'List the feature "rpc".' };

test.each([{}, { messages: 0 }, { messages: Number.NaN }, { messages: -1 }])(
  'the counts %j give a skip',
  (counts) => {
    expect(conclude(counts, skip)).toEqual({ skipped: skip });
  },
);

test('a pass keeps only the kinds with a positive count', () => {
  expect(conclude({ messages: 1_200, votes: 0 }, skip)).toEqual({ examined: { messages: 1_200 } });
});

test('each outcome is described on one line', () => {
  expect(describeExamined({ operations: 4_648, keys: 5 })).toBe('operations: 4,648, keys: 5');
  expect(describeSkip(skip)).toBe(`${skip.reason}. ${skip.remedy}`);
});
