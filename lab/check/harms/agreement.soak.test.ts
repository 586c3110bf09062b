import { freshSeeds } from '../../support/testing/fresh-seeds.ts';
import { testAgreement } from './testdata/agreement-tests.ts';

testAgreement(freshSeeds(100_000));
