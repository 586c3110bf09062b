/** Runs the checkpoints on the solution of each step, in virtual time. */
import { steps, testCheckpoints, halfDone, testEarlierSearch } from './testdata/solutions-tests.ts';
import { sampled, runsAll } from '../../support/testing/sampled.ts';

testCheckpoints('typescript', steps, { repeatsEarlier: runsAll });
testCheckpoints(
  'python',
  sampled(steps, ({ endsLab }) => endsLab),
  { repeatsEarlier: runsAll },
);
testEarlierSearch(sampled(halfDone, ({ id }) => id === '2.1' || id === '5.2'));
