/**
 * Each bug in each language.
 * @background
 */
import { describeBugs } from './testdata/virtual-time-tests.ts';

describeBugs({});
