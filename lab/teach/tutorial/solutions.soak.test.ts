/**
 * The solution of each step against every earlier checkpoint.
 * @background
 */
import { testCheckpoints, halfDone, testEarlierSearch } from './testdata/solutions-tests.ts';

testCheckpoints(() => true);

testEarlierSearch(halfDone);
