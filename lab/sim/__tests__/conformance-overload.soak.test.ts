/**
 * An overloaded machine, with fresh seeds.
 * @background
 */
import { freshSeeds } from '../../support/testing/fresh-seeds.ts';
import { testOverload } from '../testdata/conformance-overload-tests.ts';

testOverload(freshSeeds(20));
