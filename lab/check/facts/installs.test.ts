import { expect, test } from '@jest/globals';
import { RunBuilder } from '../testdata/run-builder.ts';
import { installsIn } from './installs.ts';

test('a node that has no counter yet installs nothing while it is in term 0', () => {
  const facts = new RunBuilder()
    .allUp(1)
    .status(500, 'n3', { term: 0 })
    .status(900, 'n3', { term: 2, snapshotsInstalled: 1 })
    .build();
  expect(installsIn(facts).map(({ node, atNs }) => [node, atNs > 400e6])).toEqual([['n3', true]]);
});
