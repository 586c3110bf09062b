/**
 * The one sweep of all test cases over every mutant and variant.
 * @background
 */
import { mutantImplementations } from '../../../sim/reference/mutant-implementations.ts';
import { variants } from '../../../support/variants.ts';
import { testGrades } from './testdata/detection-tests.ts';

testGrades([...mutantImplementations.keys()], variants);
