/**
 * File damage beside other faults, with fresh seeds.
 * @background
 */
import { freshSeeds } from '../../support/testing/fresh-seeds.ts';
import { testSurvival } from '../testdata/damage-tests.ts';

testSurvival(freshSeeds(100));
