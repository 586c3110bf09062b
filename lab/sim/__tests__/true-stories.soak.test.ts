/**
 * Compares the stories of fresh seeds with their histories.
 * @background
 */
import { freshSeeds } from '../../support/testing/fresh-seeds.ts';
import { testStories } from '../testdata/true-stories-tests.ts';

testStories(freshSeeds(72));
