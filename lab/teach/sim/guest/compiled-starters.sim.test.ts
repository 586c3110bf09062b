/** The starters in Go, Java and Rust in virtual time. The planted bugs run only at night, because each needs a build. */
import { describeStarters } from './testdata/compiled-starters-tests.ts';

describeStarters([]);
