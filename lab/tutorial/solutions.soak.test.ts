/** @background The solution of each step against every earlier checkpoint. */
import { testCheckpoints, halfDone, testEarlierSearch } from './testdata/solutions-tests.ts';

testCheckpoints(() => true);

testEarlierSearch(halfDone);
