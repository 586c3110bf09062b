/**
 * Each kind of bug in the compiled languages.
 * @background
 */
import { describeStarters } from './testdata/compiled-starters-tests.ts';

describeStarters(['go', 'java', 'rust']);
