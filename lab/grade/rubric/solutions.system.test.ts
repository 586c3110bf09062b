/** The solution of labs 1 to N passes the parts that docs/learn/terminal.md promises, and all its reports show that. */
import { testFullPoints } from './testdata/solutions-tests.ts';

testFullPoints(['1.4']);
