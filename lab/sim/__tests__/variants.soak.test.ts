/**
 * Fresh combinations of variants.
 * @background
 */
import { freshSeeds } from '../../support/testing/fresh-seeds.ts';
import { testCombinations } from '../testdata/variants-tests.ts';

testCombinations(freshSeeds(20), freshSeeds(12));
