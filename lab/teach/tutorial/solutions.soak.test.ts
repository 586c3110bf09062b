/**
 * The solution of each step against every earlier checkpoint.
 * @background
 */
import { steps, testCheckpoints, halfDone, testEarlierSearch } from './testdata/solutions-tests.ts';

for (const language of ['typescript', 'python']) testCheckpoints(language, steps, { repeatsEarlier: true });

testEarlierSearch(halfDone);
