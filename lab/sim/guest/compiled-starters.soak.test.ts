/**
 * Each kind of bug in the other compiled languages.
 * @background
 */
import { describeStarters } from './testdata/compiled-starters-tests.ts';

describeStarters(['java', 'rust']);
