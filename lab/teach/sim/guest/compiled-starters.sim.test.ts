/** The starters in Go, Java and Rust in virtual time. Each planted bug needs a build, which Go does soonest. */
import { describeStarters } from './testdata/compiled-starters-tests.ts';
import { runsAll } from '../../../support/testing/sampled.ts';

describeStarters(runsAll ? ['go', 'java', 'rust'] : ['go']);
