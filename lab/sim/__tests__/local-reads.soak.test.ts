import { freshSeeds } from '../../support/testing/fresh-seeds.ts';
import { testLocalReaders } from '../testdata/local-reads-tests.ts';

testLocalReaders(freshSeeds(500));
