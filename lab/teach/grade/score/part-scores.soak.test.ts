/**
 * Random failures under each built-in rubric, with fresh seeds.
 * @background
 */
import { freshSeeds } from '../../../support/testing/fresh-seeds.ts';
import { describeRubrics } from './testdata/part-scores-tests.ts';

describeRubrics(freshSeeds(4));
