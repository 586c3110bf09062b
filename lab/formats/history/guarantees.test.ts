import { expect, test } from '@jest/globals';
import {
  contractGuarantees,
  raftGuarantees,
  recordedGuarantees,
  recordGuarantees,
  type Guarantees,
} from './guarantees.ts';

const flags = Object.keys(raftGuarantees).filter((name) => name !== 'localReads');

test.each(flags)('a history records %s apart from the other guarantees', (name) => {
  const declarations: Guarantees[] = [
    { ...raftGuarantees, [name]: true, localReads: 'followers' },
    { ...contractGuarantees, [name]: false },
  ];
  for (const declared of declarations)
    expect(recordedGuarantees(recordGuarantees(declared))).toEqual(declared);
});

test('the contract needs no field, so the digests of simulated runs do not depend on its guarantees', () => {
  expect(recordGuarantees(contractGuarantees)).toEqual({});
});
