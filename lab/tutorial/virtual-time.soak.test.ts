/** @background Each bug in each language. */
import { describeBugs } from './testdata/virtual-time-tests.ts';

describeBugs({});
