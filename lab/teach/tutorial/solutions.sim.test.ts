/** Runs the checkpoints on the solution of each step, in virtual time. */
import { steps, testCheckpoints, halfDone, testEarlierSearch } from './testdata/solutions-tests.ts';

testCheckpoints('typescript', steps);
testCheckpoints(
  'python',
  steps.filter(({ endsLab }) => endsLab),
);

testEarlierSearch(halfDone.filter(({ id }) => id === '2.1' || id === '5.2'));
