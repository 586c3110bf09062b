/** Runs the checkpoints on the solution of each step, in virtual time. */
import { steps, testCheckpoints, halfDone, testEarlierSearch } from './testdata/solutions-tests.ts';

testCheckpoints((at, language) => language === 'typescript' && steps[at]?.endsLab === true);

testEarlierSearch(halfDone.filter(({ id }) => id === '2.1' || id === '5.2'));
